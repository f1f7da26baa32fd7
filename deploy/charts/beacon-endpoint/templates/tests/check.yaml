{{- if eq (include "endpoint.role" .) "broker" }}
{{- /* With another name, no selector of this chart matches: the Service sends it nothing, and it counts as no replica. */}}
{{- $labels := dict "app.kubernetes.io/name" (printf "%s-check" (include "endpoint.application" .)) "app.kubernetes.io/component" "check" }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "endpoint.name" . }}-check
  labels:
    {{- merge $labels (include "endpoint.podLabels" . | fromYaml) | toYaml | nindent 4 }}
  annotations:
    {{- /* The pod stays until the next test, so that its log can be read. */}}
    {{- merge (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation") (.Values.podAnnotations | default dict) | toYaml | nindent 4 }}
spec:
  restartPolicy: Never
  {{- include "endpoint.pod" . | trim | nindent 2 }}
  {{- /* Not the rules about other pods: one that keeps brokers apart could leave no node for this pod. */}}
  {{- with (.Values.affinity).nodeAffinity }}
  affinity:
    nodeAffinity:
      {{- toYaml . | nindent 6 }}
  {{- end }}
  containers:
    - name: check
      {{- include "endpoint.container" . | trim | nindent 6 }}
      args:
        - check
        - --admin=off # no broker runs in this pod
{{- end }}
