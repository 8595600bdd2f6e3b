apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "conclave.name" . }}-scripts
  {{- include "conclave.metadata" (list .) | nindent 2 }}
data:
  {{- (.Files.Glob (ternary "scripts/*" "scripts/{start-member,restore-backup,check-others.mjs,p*.mjs}" .Values.setupJob)).AsConfig | nindent 2 }}
  {{- with .Values.auth }}
  {{- if .enabled }}
  users: |
    root,password-file=/etc/conclave/passwords/root
    {{ .username }},prefix={{ .prefix }},password-file=/etc/conclave/passwords/app
  {{- end }}
  {{- end }}
