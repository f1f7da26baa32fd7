{{- with (.Values.operator.broker.join).invitation }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "endpoint.name" $ }}-join
  labels:
    {{- include "endpoint.labels" $ | nindent 4 }}
data:
  invitation: {{ . | trim | quote }}
{{- end }}
