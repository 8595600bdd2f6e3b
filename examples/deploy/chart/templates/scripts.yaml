apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "conclave.name" . }}-scripts
  labels: {{- include "conclave.labels" . | nindent 4 }}
data:
  {{- (.Files.Glob (ternary "scripts/*" "scripts/start-member" .Values.setupJob)).AsConfig | nindent 2 }}
  {{- with .Values.auth }}
  {{- if .enabled }}
  users: |
    root,password-file=/etc/conclave/passwords/root
    {{ .username }},prefix={{ .prefix }},password-file=/etc/conclave/passwords/app
  {{- end }}
  {{- end }}
