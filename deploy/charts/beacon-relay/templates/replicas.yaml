{{- if .Values.beacon.enabled }}
# Resolves to the addresses of all replicas, so that they find each other.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "relay.name" . }}-replicas
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "relay.selector" . | nindent 4 }}
  ports:
    - name: cluster
      port: 7800
      targetPort: cluster
      appProtocol: tcp
{{- if not .Values.beacon.clusterSecret }}
---
{{- if include "relay.hasClusterIssuer" . }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ include "relay.name" . }}-cluster
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
# All replicas have the same certificate, and trust only this one. Replicas read a renewed one at
# different times. They still trust each other then, because it is a CA that keeps its name and key.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "relay.name" . }}-cluster
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  secretName: {{ include "relay.clusterSecret" . }}
  duration: 87600h # 10 years
  renewBefore: 840h # 35 days: Beacon warns 30 days before a certificate expires
  isCA: true
  commonName: {{ include "relay.name" . }}-replicas # Java refuses a self-signed certificate without it
  dnsNames:
    - {{ include "relay.name" . }}-replicas
  usages:
    - digital signature
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: {{ include "relay.name" . }}-cluster
{{- else }}
{{- $kept := dict }}
{{- if .Release.IsUpgrade }}
{{- $kept = lookup "v1" "Secret" .Release.Namespace (include "relay.clusterSecret" .) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "relay.clusterSecret" . }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
type: kubernetes.io/tls
data:
  {{- if $kept }}
  {{- toYaml $kept.data | nindent 2 }}
  {{- else }}
  {{- $name := printf "%s-replicas" (include "relay.name" .) }}
  {{- $made := genSelfSignedCertWithKey $name (list) (list $name) 3650 (genPrivateKey "ecdsa") }}
  ca.crt: {{ $made.Cert | b64enc }}
  tls.crt: {{ $made.Cert | b64enc }}
  tls.key: {{ $made.Key | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
