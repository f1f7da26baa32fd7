{{- $budget := .Values.podDisruptionBudget | default dict }}
{{- if and .Values.beacon.enabled (ne (toString $budget.enabled) "false") }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $budget.nameOverride | default (include "relay.name" .) }}
  labels:
    {{- include "relay.labels" . | nindent 4 }}
spec:
  {{- if kindIs "invalid" $budget.minAvailable }}
  maxUnavailable: {{ ternary 1 $budget.maxUnavailable (kindIs "invalid" $budget.maxUnavailable) }}
  {{- else if kindIs "invalid" $budget.maxUnavailable }}
  minAvailable: {{ $budget.minAvailable }}
  {{- else }}
  {{- fail "podDisruptionBudget has minAvailable and maxUnavailable: remove one of them" }}
  {{- end }}
  # With IfHealthyBudget, pods that are not ready can keep their node from being drained.
  unhealthyPodEvictionPolicy: {{ $budget.unhealthyPodEvictionPolicy | default "AlwaysAllow" }}
  selector:
    matchLabels:
      {{- include "relay.selector" . | nindent 6 }}
{{- end }}
