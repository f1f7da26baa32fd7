{{- if and .Values.beacon.enabled .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "relay.name" . }}
  labels:
    {{- merge (dict) .Values.monitoring.labels (include "relay.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  # The alert rules expect the job name beacon-relay.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "relay.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      {{- if .Values.nameOverride }}
      # The alert rules still need this name.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: beacon-relay
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "relay.name" . }}
  labels:
    {{- merge (dict) .Values.monitoring.labels (include "relay.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "relay.name" . }}-dashboard
  labels:
    {{- merge (dict "grafana_dashboard" "1") .Values.monitoring.labels (include "relay.labels" . | fromYaml) | toYaml | nindent 4 }}
data:
  beacon-relay.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
