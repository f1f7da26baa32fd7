{{- $single := include "endpoint.isSingle" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "endpoint.name" . }}
  labels:
    {{- include "endpoint.labels" . | nindent 4 }}
spec:
  {{- if not (kindIs "invalid" .Values.replicas) }}
  replicas: {{ if $single }}{{ min 1 .Values.replicas }}{{ else }}{{ .Values.replicas }}{{ end }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "endpoint.selector" . | nindent 6 }}
  strategy:
    rollingUpdate:
      maxSurge: 1
      # With ReadWriteOncePod, a new pod gets the volume only when the old pod has stopped.
      maxUnavailable: {{ ternary 1 0 (and (not (empty $single)) (eq .Values.bridge.identity.accessMode "ReadWriteOncePod")) }}
  template:
    metadata:
      labels:
        {{- include "endpoint.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "endpoint.pod" . | trim | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 15 }}
      topologySpreadConstraints:
        {{- include "endpoint.topologySpreadConstraints" . | nindent 8 }}
      {{- with include "endpoint.affinity" . | fromYaml }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: {{ include "endpoint.role" . }}
          {{- include "endpoint.container" . | trim | nindent 10 }}
          args:
            - {{ include "endpoint.role" . }}
          ports:
            - name: admin
              containerPort: 9443
            {{- if eq (include "endpoint.role" .) "broker" }}
            {{- range .Values.operator.broker.listeners }}
            - name: port-{{ .port }}
              containerPort: {{ include "endpoint.podPort" . }}
            {{- end }}
            {{- end }}
          lifecycle:
            preStop:
              # Kubernetes still sends it new connections for a moment.
              sleep:
                seconds: 5
          startupProbe:
            {{- include "endpoint.probe" (list . "/livez") | nindent 12 }}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            {{- include "endpoint.probe" (list . "/livez") | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
            # A restart resets all connections, which would outlast a pause of 45 s.
            failureThreshold: 6
          readinessProbe:
            {{- include "endpoint.probe" (list . "/readyz") | nindent 12 }}
            periodSeconds: 5
            timeoutSeconds: 5
