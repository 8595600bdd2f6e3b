{{- /* Secrets are created in the cluster, because Helm's `lookup` finds nothing when a GitOps tool renders the chart. */}}
{{- $name := include "conclave.name" . }}
{{- $passwords := list }}
{{- if .Values.auth.enabled }}
{{- if not .Values.auth.rootSecret }}{{ $passwords = append $passwords (include "conclave.rootSecret" .) }}{{ end }}
{{- if not .Values.auth.appSecret }}{{ $passwords = append $passwords (include "conclave.appSecret" .) }}{{ end }}
{{- end }}
{{- $authorities := ternary (include "conclave.certificates" . | fromYaml) dict (eq .Values.tls.source "generated") }}
{{- $secrets := $passwords }}
{{- $suffixes := list }}
{{- range .Values.tls.authorities | default (list 1) }}{{ $suffixes = append $suffixes (ternary "" (print "-" (int .)) (eq (int .) 1)) }}{{ end }}
{{- range $authority, $certificates := $authorities }}
{{- range $suffixes }}{{ $secrets = append $secrets (print $authority .) }}{{ end }}
{{- range $certificates }}{{ $secrets = append $secrets .secret }}{{ end }}
{{- end }}
{{- $plan := dict "name" $name "passwords" $passwords "authorities" $authorities "suffixes" $suffixes }}
{{- $job := include "conclave.setupJob" (dict "root" . "plan" $plan) -}}

{{- define "conclave.setupJob" -}}
backoffLimit: 20
template:
  metadata:
    {{- include "conclave.metadata" (list .root) | nindent 4 }}
  spec:
    {{- include "conclave.podSettings" .root | nindent 4 }}
    serviceAccountName: {{ .plan.name }}-setup
    restartPolicy: OnFailure
    containers:
      - name: setup
        {{- include "conclave.containerSettings" .root | nindent 8 }}
        resources:
          requests: { cpu: 50m, memory: 128Mi }
          limits: { memory: 256Mi }
        env:
          - name: PATH
            value: {{ include "conclave.path" .root }}
          - name: NODE_EXTRA_CA_CERTS
            value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        command: [node, /opt/scripts/setup.mjs]
        args:
          - {{ toJson .plan | squote }}
        volumeMounts:
          - { name: scripts, mountPath: /opt/scripts }
          - { name: tmp, mountPath: /tmp }
    volumes:
      - name: scripts
        configMap: { name: {{ .plan.name }}-scripts }
      - name: tmp
        emptyDir: { medium: Memory }
{{- end }}

{{- if .Values.setupJob }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-setup
  {{- include "conclave.metadata" (list .) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-setup
  {{- include "conclave.metadata" (list .) | nindent 2 }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-scripts], verbs: [get] }
  # Some clusters, such as OpenShift, require `delete` for a change of an object's owners.
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-state], verbs: [get, update, delete] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list] }
  - { apiGroups: [""], resources: [configmaps], verbs: [create] }
  {{- with $secrets }}
  - { apiGroups: [""], resources: [secrets], resourceNames: {{ toJson . }}, verbs: [get, update] }
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-setup
  {{- include "conclave.metadata" (list .) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-setup }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-setup }
---
# A Job cannot be changed, so its name contains a hash of its specification.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-setup-{{ sha256sum $job | trunc 8 }}
  {{- include "conclave.metadata" (list .) | nindent 2 }}
spec: {{- $job | nindent 2 }}
{{- if $authorities }}
---
# The certificates are valid for a year. Members load the new ones without a restart.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-renew
  {{- include "conclave.metadata" (list .) | nindent 2 }}
spec:
  schedule: "0 3 1 * *"
  concurrencyPolicy: Replace
  jobTemplate:
    spec: {{- $job | nindent 6 }}
{{- end }}
{{- else if $secrets }}
{{- fail (printf "setupJob=false, but the Job would create these Secrets: %s" (join ", " $secrets)) }}
{{- else if ne (int .Values.replicas) 3 }}
{{- fail "setupJob=false requires replicas=3, because added members could form a second cluster. Add members with `kubectl scale`" }}
{{- end }}
