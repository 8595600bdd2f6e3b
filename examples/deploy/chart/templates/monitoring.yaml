{{- if .Values.monitoring.enabled }}
{{- $name := include "conclave.name" . }}
{{- $job := printf "conclave/%s/%s" .Release.Namespace $name }}
{{- $metadata := include "conclave.metadata" (list . .Values.monitoring.labels) -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  {{- $metadata | nindent 2 }}
spec:
  selector:
    # Not app.kubernetes.io/instance, which Argo CD may overwrite.
    matchLabels: { app: {{ $name }}, app.kubernetes.io/component: members }
  endpoints:
    - port: metrics
      {{- with .Values.monitoring.credentialsSecret }}
      basicAuth:
        username: { name: {{ quote . }}, key: username }
        password: { name: {{ quote . }}, key: password }
      {{- end }}
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ $job }} }
        # A pod's address changes at each start.
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
# The rules select only this release, so that other releases and the cluster's etcd do not trigger them.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- $metadata | nindent 2 }}
spec: {{- .Files.Get "files/alerts.yaml" | replace `job=~".*(conclave|etcd).*"` (printf "job=%q" $job) | fromYaml | toYaml | nindent 2 }}
{{- end }}
