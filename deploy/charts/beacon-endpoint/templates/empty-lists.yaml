{{- /* Kubernetes takes an empty list as no limit. Somebody who removes the last entry does not mean that. */ -}}
{{- /*
Takes a list: the name of a part of a NetworkPolicy, and its value. Nothing in it may be null or empty, except a selector
that is written as {}, and the values of an operator that takes none. A peer or selector may have no unknown key,
which the API server can drop.
*/ -}}
{{- define "endpoint.checkEntries" -}}
{{- $name := first . }}
{{- $value := last . }}
{{- $isMap := kindIs "map" $value }}
{{- $isList := kindIs "slice" $value }}
{{- $mayBeEmpty := or (and $isMap (regexMatch `\]\.(pod|namespace)Selector$` $name)) (and $isList (hasSuffix "].values" $name)) }}
{{- if or (kindIs "invalid" $value) (and (or $isMap $isList) (not $value) (not $mayBeEmpty)) }}
{{- fail (printf "%s is empty, which Kubernetes can take as no limit: fill it in. If you mean no limit, remove it, or write a whole selector as {}" $name) }}
{{- else if or $isMap $isList }}
{{- $known := list }}
{{- if regexMatch `\]\.(pod|namespace)Selector$` $name }}
{{- $known = list "matchLabels" "matchExpressions" }}
{{- else if regexMatch `\.(clients|from|to)\[\d+\]$` $name }}
{{- $known = list "podSelector" "namespaceSelector" "ipBlock" }}
{{- end }}
{{- range $key, $entry := $value }}
{{- if and $known (not (has $key $known)) }}
{{- fail (printf "%s has the unknown key %v, which Kubernetes can drop, and then admit more pods. Use only: %s" $name $key (join ", " $known)) }}
{{- end }}
{{- include "endpoint.checkEntries" (list (printf (ternary "%s.%v" "%s[%v]" $isMap) $name $key) $entry) }}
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
{{- include "endpoint.checkEntries" (list "operator.broker.clients" .Values.operator.broker.clients) }}
{{- end }}
{{- range $name, $rules := pick (.Values.networkPolicy | default dict) "extraIngress" }}
{{- range $index, $rule := $rules }}
{{- range $field, $entries := pick $rule "from" "ports" }}
{{- if not $entries }}
{{- fail (printf "networkPolicy.%s has a rule with an empty '%s', which allows everything: add an entry, or remove the rule. To allow everything, remove only '%s'" $name $field $field) }}
{{- end }}
{{- include "endpoint.checkEntries" (list (printf "networkPolicy.%s[%d].%s" $name $index $field) $entries) }}
{{- end }}
{{- end }}
{{- end }}
