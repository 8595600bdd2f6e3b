# A node drain evicts one member at a time, and waits until it is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "conclave.name" . }}
  {{- include "conclave.metadata" (list .) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ include "conclave.name" . }} }
