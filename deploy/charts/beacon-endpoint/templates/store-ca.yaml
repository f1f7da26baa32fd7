{{- with (.Values.bridge.identity.store).ca }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "endpoint.name" $ }}-store
  labels:
    {{- include "endpoint.labels" $ | nindent 4 }}
data:
  ca.crt: |
    {{- . | trim | nindent 4 }}
{{- end }}
