{{- /* Mistakes that the schema cannot describe in a sentence. */ -}}
{{- with .Values.beacon }}
{{- if and .enabled (gt (int .replicas) 10) }}
{{- fail (printf "beacon.replicas is %d, but a group has at most 10: install the chart once for each group" (int .replicas)) }}
{{- end }}
{{- if regexMatch "[:/]" .ingress.host }}
{{- fail (printf "beacon.ingress.host is %s: write the name alone, such as relay.example.com" .ingress.host) }}
{{- end }}
{{- if and .ingress.tls.issuer .ingress.tls.secret }}
{{- fail "beacon.ingress.tls has an issuer and a secret: remove one of them" }}
{{- end }}
{{- if and .ingress.tls.issuer (not .ingress.host) }}
{{- fail "beacon.ingress.host is missing: the issuer needs the name for the certificate, such as relay.example.com" }}
{{- end }}
{{- if and (hasKey .options "tls") (or .ingress.tls.issuer .ingress.tls.secret) }}
{{- fail "beacon.options.tls cannot be combined with an issuer or a secret in beacon.ingress.tls: remove one of them" }}
{{- end }}
{{- if eq (toString .options.admin) "false" }}
{{- fail "beacon.options.admin cannot be off: Kubernetes checks the relay at this port" }}
{{- end }}
{{- range $option, $value := dict "drain-timeout" "drainSeconds" "tls-cert" "ingress.tls.secret" "tls-key" "ingress.tls.secret" "allow-hash-file" "allowedHashes" }}
{{- if hasKey $.Values.beacon.options $option }}
{{- fail (printf "beacon.options.%s does not work here: set beacon.%s instead" $option $value) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.beacon.enabled .Values.service.loadBalancerSourceRanges (ne .Values.service.type "LoadBalancer") }}
{{- fail "service.loadBalancerSourceRanges needs the type LoadBalancer: set beacon.options.allow-from instead" }}
{{- end }}
{{- range list "fsGroup" "fsGroupChangePolicy" "supplementalGroups" "sysctls" }}
{{- if hasKey ($.Values.securityContext | default dict) . }}
{{- fail (printf "securityContext is that of the container: move %s to podSecurityContext" .) }}
{{- end }}
{{- end }}
{{- /* When an upgrade removes the number from a Deployment, Kubernetes sets it to 1. */}}
{{- if and .Values.beacon.enabled .Release.IsUpgrade (kindIs "invalid" .Values.beacon.replicas) }}
{{- $name := include "relay.name" . }}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace $name | dig "spec" "replicas" 0 | int }}
{{- if gt $running 1 }}
{{- $hasAutoscaler := false }}
{{- range (lookup "autoscaling/v2" "HorizontalPodAutoscaler" .Release.Namespace "").items }}
{{- if and (eq .spec.scaleTargetRef.kind "Deployment") (eq .spec.scaleTargetRef.name $name) }}
{{- $hasAutoscaler = true }}
{{- end }}
{{- end }}
{{- if not $hasAutoscaler }}
{{- fail (printf "beacon.replicas is null, and the Deployment %s has no HorizontalPodAutoscaler, so Kubernetes could stop all but one of the %d relays: set beacon.replicas to %d" $name $running $running) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Helm would change Service and NetworkPolicy before it fails on the Deployment. They would then select no pod. */}}
{{- if and .Values.beacon.enabled .Release.IsUpgrade }}
{{- $installed := lookup "apps/v1" "Deployment" .Release.Namespace (include "relay.name" .) | dig "spec" "selector" "matchLabels" "app.kubernetes.io/name" "" }}
{{- if and $installed (ne $installed (include "relay.application" .)) }}
{{- fail (printf "the Deployment selects its pods by the name %s, and Kubernetes cannot change that: undo the change of nameOverride" $installed) }}
{{- end }}
{{- end }}
