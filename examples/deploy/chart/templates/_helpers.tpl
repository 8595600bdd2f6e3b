{{/* Valid for a Service, and at most 46 characters: a CronJob's name may have 52, with its suffix. A hash keeps shortened names distinct. */}}
{{- define "conclave.name" -}}
{{- $name := .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-conclave") (contains "conclave" .Release.Name)) -}}
{{- if regexMatch "^[a-z][a-z0-9-]{0,45}$" $name -}}
{{ $name }}
{{- else -}}
conclave-{{ .Release.Name | replace "." "-" | trunc 28 | trimAll "-" }}-{{ sha256sum .Release.Name | trunc 8 }}
{{- end -}}
{{- end }}

{{- define "conclave.labels" -}}
app.kubernetes.io/name: conclave
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes the root, and optionally an object's own labels and annotations. The chart's labels take precedence, because selectors use them. */}}
{{- define "conclave.metadata" -}}
{{- $root := first . }}
{{- $own := concat (rest .) (list dict dict) -}}
labels: {{- merge (include "conclave.labels" $root | fromYaml) (index $own 0 | default dict) ($root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with merge dict (index $own 1 | default dict) ($root.Values.commonAnnotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Takes the root and a value, which may contain templates. */}}
{{- define "conclave.render" -}}
{{- $value := last . -}}
{{ tpl (kindIs "string" $value | ternary $value (toYaml $value)) (first .) }}
{{- end }}

{{- define "conclave.serviceAccount" -}}
{{- with .Values.serviceAccount }}{{ .name | default (ternary (include "conclave.name" $) "" (not (not .create))) }}{{ end }}
{{- end }}

{{- define "conclave.scheme" -}}
{{ ternary "http" "https" (eq .Values.tls.source "none") }}
{{- end }}

{{- define "conclave.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ with .tag }}:{{ . }}{{ end }}{{ with .digest }}@{{ . }}{{ end }}
{{- end -}}
{{- end }}

{{- define "conclave.peerSecret" -}}
{{ .Values.tls.peerSecret | default (print (include "conclave.name" .) "-peer-tls") }}
{{- end }}

{{- define "conclave.serverSecret" -}}
{{ .Values.tls.serverSecret | default (print (include "conclave.name" .) "-server-tls") }}
{{- end }}

{{- define "conclave.rootSecret" -}}
{{ .Values.auth.rootSecret | default (print (include "conclave.name" .) "-root") }}
{{- end }}

{{- define "conclave.appSecret" -}}
{{ .Values.auth.appSecret | default (print (include "conclave.name" .) "-app") }}
{{- end }}

{{/* The certificates of each CA. They name seven members, so that growing needs no new ones. */}}
{{- define "conclave.certificates" -}}
{{- $name := include "conclave.name" . -}}
{{- $domain := print .Release.Namespace ".svc" -}}
{{ $name }}-peer-ca:
  - secret: {{ $name }}-peer-tls
    commonName: member
    hosts:
      {{- range until 7 }}
      - {{ $name }}-{{ . }}.{{ $name }}-members
      {{- end }}
{{ $name }}-server-ca:
  - secret: {{ $name }}-server-tls
    commonName: server
    hosts:
      {{- range list $name (print $name "-members") }}
      - {{ . }}
      - {{ . }}.{{ $.Release.Namespace }}
      - {{ . }}.{{ $domain }}
      - {{ . }}.{{ $domain }}.cluster.local
      {{- end }}
      {{- range until 7 }}
      - {{ $name }}-{{ . }}.{{ $name }}-members.{{ $domain }}
      {{- end }}
  {{- if .Values.tls.requireClientCertificates }}
  - secret: {{ $name }}-client-tls
    commonName: client
    hosts: []
  {{- end }}
{{- end }}

{{/* The settings that members and setup pods share. */}}
{{- define "conclave.podSettings" -}}
enableServiceLinks: false
{{- $context := .Values.podSecurityContext }}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
securityContext: {{- toYaml $context | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ $key }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "conclave.containerSettings" -}}
image: {{ include "conclave.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- $context := dict "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) }}
{{- range $key, $value := .Values.containerSecurityContext }}{{ $_ := set $context $key $value }}{{ end }}
securityContext: {{- toYaml $context | nindent 2 }}
{{- end }}

{{- define "conclave.path" -}}
/opt/scripts:/opt/conclave/node_modules/.bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
{{- end }}

{{- define "conclave.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: { storage: {{ .size }} }
{{- end }}
