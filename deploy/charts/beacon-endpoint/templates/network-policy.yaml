{{- $policy := .Values.networkPolicy | default dict }}
{{- if ne (toString $policy.enabled) "false" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "endpoint.name" . }}
  labels:
    {{- include "endpoint.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "endpoint.selector" . | nindent 6 }}
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: admin
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ required "monitoring.namespace is empty: name the namespace that may reach the admin port" .Values.monitoring.namespace | quote }}
    {{- if eq (include "endpoint.role" .) "broker" }}
    - ports:
        {{- range .Values.operator.broker.listeners }}
        - port: port-{{ .port }}
        {{- end }}
      from:
        {{- toYaml .Values.operator.broker.clients | nindent 8 }}
    {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
