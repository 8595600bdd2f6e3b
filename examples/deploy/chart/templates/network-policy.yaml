{{- if (.Values.networkPolicy).enabled }}
{{- $name := include "conclave.name" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  {{- include "conclave.metadata" (list .) | nindent 2 }}
spec:
  podSelector:
    matchLabels: { app: {{ $name }} }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: {{ $name }} }
    - ports: [{ port: 2381 }]
    - ports: [{ port: 2379 }]
      {{- if eq (toString .Values.networkPolicy.allowExternal) "false" }}
      from:
        - podSelector:
            matchLabels: { {{ $name }}-client: "true" }
      {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- include "conclave.render" (list $ .) | nindent 4 }}
    {{- end }}
{{- end }}
