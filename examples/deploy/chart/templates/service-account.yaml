{{- if (.Values.serviceAccount).create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "conclave.serviceAccount" . | quote }}
  {{- include "conclave.metadata" (list . dict .Values.serviceAccount.annotations) | nindent 2 }}
{{- end }}
