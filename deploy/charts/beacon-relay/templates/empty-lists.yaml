{{- /* Kubernetes and the relay take an empty list as no limit. Somebody who removes the last entry does not mean that. */ -}}
{{- /*
Takes a list: the name of a part of a NetworkPolicy, and its value. Nothing in it may be null or empty, except a selector
that is written as {}, and the values of an operator that takes none. A peer or selector may have no unknown key,
which the API server can drop.
*/ -}}
{{- define "relay.checkEntries" -}}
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
{{- include "relay.checkEntries" (list (printf (ternary "%s.%v" "%s[%v]" $isMap) $name $key) $entry) }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.beacon.enabled }}
{{- /*
The lists have the default false, because some versions of Helm drop a key without entries unless it has a default.
An upgrade is compared with what is installed. Its values do not tell: --reuse-values brings the empty
defaults of earlier charts, and --reset-then-reuse-values drops a key without entries.
*/}}
{{- $name := include "relay.name" . }}
{{- if not .Values.beacon.allowedHashes }}
{{- $nobody := printf "Add an info_hash, or write [\"%s\"] to accept none" (repeat 64 "0") }}
{{- if not .Release.IsUpgrade }}
{{- if not (kindIs "bool" .Values.beacon.allowedHashes) }}
{{- fail (printf "beacon.allowedHashes is empty, so the relay would accept every CA. %s. To accept all, remove the key" $nobody) }}
{{- end }}
{{- else if lookup "v1" "ConfigMap" .Release.Namespace (print $name "-hashes") }}
{{- fail (printf "beacon.allowedHashes is empty or missing now, so the relay would accept every CA. %s. To accept all, first run: kubectl --namespace %s delete configmap %s-hashes" $nobody .Release.Namespace $name) }}
{{- end }}
{{- end }}
{{- if and (eq .Values.service.type "LoadBalancer") (not .Values.service.loadBalancerSourceRanges) }}
{{- if not .Release.IsUpgrade }}
{{- if not (kindIs "bool" .Values.service.loadBalancerSourceRanges) }}
{{- fail "service.loadBalancerSourceRanges is empty, so the load balancer would admit every address. Add a network. To admit all, remove the key" }}
{{- end }}
{{- else if lookup "v1" "Service" .Release.Namespace $name | dig "spec" "loadBalancerSourceRanges" list }}
{{- fail "service.loadBalancerSourceRanges is empty or missing now, so the load balancer would admit every address. Add a network. To admit all, write [0.0.0.0/0]" }}
{{- end }}
{{- end }}
{{- $options := .Values.beacon.options | default dict }}
{{- $isWanted := hasKey $options "allow-from" }}
{{- if and .Release.IsUpgrade (not $isWanted) (not (contains "BEACON_ALLOW_FROM" (toJson .Values.extraEnv))) }}
{{- range lookup "apps/v1" "Deployment" .Release.Namespace $name | dig "spec" "template" "spec" "containers" list }}
{{- range .env }}
{{- if and (eq .name "BEACON_ALLOW_FROM") .value (ne .value "off") }}
{{- $isWanted = true }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $isWanted (not (get $options "allow-from" | join "" | trim)) }}
{{- fail "beacon.options.allow-from is empty or missing now, so the relay would accept every address. Add a network. To accept all, write off" }}
{{- end }}
{{- range $name, $rules := pick (.Values.networkPolicy | default dict) "extraIngress" "extraEgress" }}
{{- range $index, $rule := $rules }}
{{- range $field, $entries := pick $rule "from" "to" "ports" }}
{{- if not $entries }}
{{- fail (printf "networkPolicy.%s has a rule with an empty '%s', which allows everything: add an entry, or remove the rule. To allow everything, remove only '%s'" $name $field $field) }}
{{- end }}
{{- include "relay.checkEntries" (list (printf "networkPolicy.%s[%d].%s" $name $index $field) $entries) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
