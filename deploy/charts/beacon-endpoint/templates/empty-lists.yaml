{{- /* Kubernetes takes an empty list as no limit. Somebody who removes the last entry does not mean that. */ -}}
{{- /* Takes a list: the name of a value, and the peers of a NetworkPolicy in it. */ -}}
{{- define "endpoint.checkPeers" -}}
{{- $name := first . }}
{{- range last . }}
{{- range $kind, $selector := pick . "podSelector" "namespaceSelector" }}
{{- if and $selector (not (compact (values $selector))) }}
{{- fail (printf "%s has a %s without entries, which selects everything: add a label, or write %s: {} if you mean that" $name $kind $kind) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if and (eq (include "endpoint.role" .) "broker") (ne (toString (.Values.networkPolicy).enabled) "false") }}
{{- if not .Values.operator.broker.clients }}
{{- fail "operator.broker.clients is empty, so every source could connect. Add a peer, such as [{podSelector: {}}] for all pods of this namespace" }}
{{- end }}
{{- /* --reset-then-reuse-values takes the default for a key without entries. The second rule has the installed clients. */}}
{{- $all := dict "podSelector" dict }}
{{- if and .Release.IsUpgrade (deepEqual .Values.operator.broker.clients (list $all)) }}
{{- with lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace (include "endpoint.name" .) | dig "spec" "ingress" list | rest }}
{{- if not (has $all ((first .).from | default (list $all))) }}
{{- fail (printf "operator.broker.clients is missing or has its default now, so all pods of this namespace could connect. Add a peer. To admit them all, write [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}}]" $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}
{{- include "endpoint.checkPeers" (list "operator.broker.clients" .Values.operator.broker.clients) }}
{{- end }}
{{- range $name, $rules := pick (.Values.networkPolicy | default dict) "extraIngress" }}
{{- range $rules }}
{{- range $field, $entries := pick . "from" "ports" }}
{{- if not $entries }}
{{- fail (printf "networkPolicy.%s has a rule with an empty '%s', which allows everything: add an entry, or remove the rule. To allow everything, remove only '%s'" $name $field $field) }}
{{- else if ne $field "ports" }}
{{- include "endpoint.checkPeers" (list (print "networkPolicy." $name) $entries) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
