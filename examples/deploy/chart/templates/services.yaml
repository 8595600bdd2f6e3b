{{- $name := include "conclave.name" . -}}
# One address in front of the ready members, for clients that cannot use several.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "conclave.metadata" (list . dict (.Values.service).annotations) | nindent 2 }}
spec:
  {{- with (.Values.service).type }}
  type: {{ . }}
  {{- end }}
  selector: { app: {{ $name }} }
  ports:
    - { name: client, port: 2379 }
---
# Resolves to every member, which lets the SDK fail over. The members need each other's names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  {{- include "conclave.metadata" (list . (dict "app" $name "app.kubernetes.io/component" "members")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
    - { name: metrics, port: 2381 }
