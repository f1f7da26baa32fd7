apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "endpoint.name" . }}
  labels:
    {{- include "endpoint.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # Otherwise pods that are not ready would keep their node from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "endpoint.selector" . | nindent 6 }}
