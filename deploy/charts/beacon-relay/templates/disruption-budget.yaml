{{- if .Values.beacon.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "relay.name" . }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # Otherwise pods that are not ready would keep their node from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "relay.selector" . | nindent 6 }}
{{- end }}
