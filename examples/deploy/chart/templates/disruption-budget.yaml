# A node drain evicts one member at a time, and waits until it is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "conclave.name" . }}
  labels: {{- include "conclave.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ include "conclave.name" . }} }
