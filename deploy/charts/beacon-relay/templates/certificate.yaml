{{- if and .Values.beacon.enabled (include "relay.secret" .) (not .Values.beacon.ingress.tls.secret) }}
{{- $host := .Values.beacon.ingress.host }}
{{- if .Values.beacon.ingress.tls.issuer }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "relay.name" . }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  secretName: {{ include "relay.secret" . }}
  {{- if le (len $host) 64 }}
  # Java refuses a self-signed certificate without it.
  commonName: {{ $host }}
  {{- end }}
  dnsNames:
    - {{ $host }}
  usages:
    - digital signature
    - server auth
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    group: cert-manager.io
    kind: {{ .Values.beacon.ingress.tls.issuerKind }}
    name: {{ .Values.beacon.ingress.tls.issuer }}
{{- else }}
{{- $kept := dict }}
{{- if .Release.IsUpgrade }}
{{- $kept = lookup "v1" "Secret" .Release.Namespace (include "relay.secret" .) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "relay.secret" . }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
type: kubernetes.io/tls
data:
  {{- if $kept }}
  {{- toYaml $kept.data | nindent 2 }}
  {{- else }}
  {{- with include "relay.formerName" . }}
  {{- if lookup "v1" "Secret" $.Release.Namespace (printf "%s-self-signed" .) }}
  {{- fail (printf "a new name would replace the key that endpoints pin. Undo the change of nameOverride or fullnameOverride, or copy the secret %s-self-signed and set beacon.ingress.tls.secret" .) }}
  {{- end }}
  {{- end }}
  {{- $name := $host | default (include "relay.name" .) }}
  {{- $made := genSelfSignedCertWithKey $name (list) (list $name) 3650 (genPrivateKey "ecdsa") }}
  tls.crt: {{ $made.Cert | b64enc }}
  tls.key: {{ $made.Key | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
