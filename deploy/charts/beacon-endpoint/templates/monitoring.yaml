{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "endpoint.name" . }}
  labels:
    {{- merge (dict) .Values.monitoring.labels (include "endpoint.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "endpoint.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      {{- if .Values.nameOverride }}
      # The alert rules still need this name.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: beacon-endpoint
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "endpoint.name" . }}
  labels:
    {{- merge (dict) .Values.monitoring.labels (include "endpoint.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
