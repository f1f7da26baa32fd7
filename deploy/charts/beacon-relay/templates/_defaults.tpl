{{- /* Defaults that values can change. They are not in values.yaml, which `helm upgrade --reuse-values` ignores. */ -}}

{{- /* Takes a list: the default, and the value that changes it. */ -}}
{{- define "relay.context" -}}
{{- $value := last . | default dict -}}
{{- $context := mergeOverwrite (first .) (omit $value "enabled") -}}
{{- range $field, $content := $value -}}
{{- if kindIs "invalid" $content -}}
{{- $_ := unset $context $field -}}
{{- end -}}
{{- end -}}
{{- ternary dict $context (eq (toString $value.enabled) "false") | toYaml -}}
{{- end }}

{{- define "relay.podSecurityContext" -}}
{{- $default := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- /* The group lets Beacon read its key. OpenShift chooses one by itself. */ -}}
{{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") -}}
{{- $_ := set $default "fsGroup" 65532 -}}
{{- end -}}
{{- $context := include "relay.context" (list $default .Values.podSecurityContext) | fromYaml -}}
{{- range $name, $value := .Values.sysctls -}}
{{- $_ := set $context "sysctls" (append ($context.sysctls | default list) (dict "name" $name "value" $value)) -}}
{{- end -}}
{{- toYaml $context -}}
{{- end }}

{{- define "relay.securityContext" -}}
{{- $default := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- $context := include "relay.context" (list $default .Values.securityContext) | fromYaml -}}
{{- /* A list replaces the default, so dropping one capability would bring back all the others. */ -}}
{{- with $context.capabilities -}}
{{- if kindIs "slice" .drop -}}
{{- $_ := set . "drop" (prepend .drop "ALL" | uniq) -}}
{{- end -}}
{{- end -}}
{{- toYaml $context -}}
{{- end }}

{{- define "relay.topologySpreadConstraints" -}}
{{- $defaults := list -}}
{{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" -}}
{{- $defaults = append $defaults (dict "topologyKey" . "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway" "matchLabelKeys" (list "pod-template-hash")) -}}
{{- end -}}
{{- $constraints := .Values.topologySpreadConstraints | default $defaults | deepCopy -}}
{{- range $constraints -}}
{{- $_ := set . "labelSelector" (.labelSelector | default (dict "matchLabels" (include "relay.selector" $ | fromYaml))) -}}
{{- end -}}
{{- toYaml $constraints -}}
{{- end }}
