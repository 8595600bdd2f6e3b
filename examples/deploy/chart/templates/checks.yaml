{{- /* The rules that values.schema.json cannot explain well. */ -}}
{{- $name := include "conclave.name" . }}
{{- $image := .Values.image }}
{{- $tls := .Values.tls }}
{{- if not $image.repository }}
{{- fail "image.repository is required. No image is published: run `docker build -f examples/deploy/Dockerfile -t REPOSITORY:TAG .`, push the image, and set image.repository and image.tag" }}
{{- end }}
{{- if and (not $image.digest) (has $image.tag (list "" "latest")) }}
{{- fail "set image.digest, or an image.tag other than latest, so that all members run the same version" }}
{{- end }}
{{- if eq $tls.source "existing" }}
{{- if or (not $tls.peerSecret) (not $tls.serverSecret) (eq $tls.peerSecret $tls.serverSecret) }}
{{- fail "tls.source=existing requires two different Secrets: tls.peerSecret and tls.serverSecret" }}
{{- end }}
{{- else if or $tls.peerSecret $tls.serverSecret }}
{{- fail "tls.peerSecret and tls.serverSecret require tls.source=existing" }}
{{- end }}
{{- if and $tls.issuerRef (or (ne $tls.source "cert-manager") (not $tls.issuerRef.name)) }}
{{- fail "tls.issuerRef requires a name and tls.source=cert-manager" }}
{{- end }}
{{- if and $tls.requireClientCertificates (eq $tls.source "none") }}
{{- fail "tls.requireClientCertificates requires TLS, but tls.source is none" }}
{{- end }}
{{- if eq .Values.auth.username "root" }}
{{- fail "auth.username names the application's user, and cannot be root" }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if lt (int64 $.Values.replicas) (int64 .spec.replicas) }}
{{- fail (printf "replicas=%v would stop some of the %v members, and could lose their majority. First remove the last member with `conclave member remove` and `kubectl scale`, and repeat that as needed" $.Values.replicas .spec.replicas) }}
{{- end }}
{{- if not (contains (print "--listen-peer-urls=" (include "conclave.scheme" $) ":") (toJson .spec.template)) }}
{{- fail "tls.source cannot be changed to or from none, because the members have stored their URLs. Install a new release, and restore a backup into it" }}
{{- end }}
{{- end }}
