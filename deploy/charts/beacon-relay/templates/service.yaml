{{- if .Values.beacon.enabled }}
{{- $type := ternary "ClusterIP" .Values.service.type (eq .Values.service.type "HostPort") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "relay.name" . }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- if eq $type "LoadBalancer" }}
  {{- with .Values.service.loadBalancerClass }}
  loadBalancerClass: {{ . | quote }}
  {{- end }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  {{- if ne $type "ClusterIP" }}
  # Keeps the source address of links, which limits and access lists need.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "relay.selector" . | nindent 4 }}
  ports:
    - name: links
      port: {{ .Values.service.port }}
      targetPort: links
      appProtocol: tcp
      {{- if and (eq $type "NodePort") .Values.service.nodePort }}
      nodePort: {{ .Values.service.nodePort }}
      {{- end }}
{{- end }}
