{{- if eq .Values.tls.source "cert-manager" }}
{{- $name := include "conclave.name" . -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  {{- include "conclave.metadata" (list .) | nindent 2 }}
spec:
  selfSigned: {}
{{- range $authority, $certificates := include "conclave.certificates" . | fromYaml }}
{{- $issuer := dict "name" $authority }}
{{- if and $.Values.tls.issuerRef (hasSuffix "-server-ca" $authority) }}
{{- $issuer = $.Values.tls.issuerRef }}
{{- else }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $authority }}
  {{- include "conclave.metadata" (list $) | nindent 2 }}
spec:
  secretName: {{ $authority }}
  commonName: {{ $authority }}
  isCA: true
  duration: 87600h
  # With the same key, a renewed CA certificate is compatible with the old one.
  privateKey: { algorithm: ECDSA, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $authority }}
  {{- include "conclave.metadata" (list $) | nindent 2 }}
spec:
  ca: { secretName: {{ $authority }} }
{{- end }}
{{- range $certificates }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .secret }}
  {{- include "conclave.metadata" (list $) | nindent 2 }}
spec:
  secretName: {{ .secret }}
  commonName: {{ .commonName }}
  {{- with .hosts }}
  dnsNames: {{- toYaml . | nindent 4 }}
  {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA }
  issuerRef: {{ toJson $issuer }}
{{- end }}
{{- end }}
{{- end }}
