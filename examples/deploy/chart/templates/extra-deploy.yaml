{{- range .Values.extraDeploy }}
---
{{ include "conclave.render" (list $ .) }}
{{- end }}
