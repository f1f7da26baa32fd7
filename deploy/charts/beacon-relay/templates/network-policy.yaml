{{- $policy := .Values.networkPolicy | default dict }}
{{- if and .Values.beacon.enabled (ne (toString $policy.enabled) "false") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "relay.name" . }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "relay.selector" . | nindent 6 }}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - ports:
        - port: links
    - ports:
        - port: admin
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ required "monitoring.namespace is empty: name the namespace that may reach the admin port" .Values.monitoring.namespace | quote }}
    - ports:
        - port: cluster
        - port: hops
      from:
        - podSelector:
            matchLabels:
              {{- include "relay.selector" . | nindent 14 }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  # A relay connects only to other replicas, whose addresses it looks up.
  egress:
    - ports:
        - port: cluster
        - port: hops
      to:
        - podSelector:
            matchLabels:
              {{- include "relay.selector" . | nindent 14 }}
    # Ports of DNS pods: most clusters, OpenShift, Gardener.
    - ports:
        {{- range list 53 5353 8053 }}
        - port: {{ . }}
          protocol: UDP
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    {{- with $policy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
