{{- /* Mistakes that the schema cannot describe in a sentence. */ -}}
{{- $bridge := .Values.bridge }}
{{- $broker := .Values.operator.broker }}
{{- $join := $broker.join | default dict }}
{{- $hasOwnAccount := not (has (include "endpoint.serviceAccount" .) (list "" "default")) }}
{{- if and $bridge.beacon.address $broker.beacon.address }}
{{- fail "bridge.beacon.address and operator.broker.beacon.address are both set: install the chart once for each" }}
{{- else if $bridge.beacon.address }}
{{- if not $bridge.services }}
{{- fail "bridge.services is missing: name the service that brokers can reach, such as openbao.openbao:8200" }}
{{- end }}
{{- else if or $broker.beacon.address $broker.invitation $join.invitation $join.audience }}
{{- if not $broker.listeners }}
{{- fail "operator.broker.listeners is missing: name the port for clients, such as port: 8200" }}
{{- end }}
{{- else }}
{{- fail "nothing to install: set bridge.beacon.address for a bridge, or operator.broker.join or operator.broker.invitation for a broker" }}
{{- end }}
{{- range compact (list $bridge.beacon.address $broker.beacon.address) }}
{{- if not (regexMatch ":[0-9]+$" .) }}
{{- fail (printf "the address of the relay is %s: add its port, as in relay.example.com:443" .) }}
{{- end }}
{{- end }}
{{- range list $bridge.beacon $broker.beacon }}
{{- if and .pin .ca }}
{{- fail "beacon has a pin and a ca: remove one of them" }}
{{- end }}
{{- end }}
{{- $unnamed := list }}
{{- range $bridge.services }}
{{- if not (contains "=" .) }}
{{- $unnamed = append $unnamed . }}
{{- end }}
{{- if not (regexMatch ":[0-9]+$" .) }}
{{- fail (printf "bridge.services has %s: add the port, as in openbao.openbao:8200" .) }}
{{- end }}
{{- end }}
{{- if gt (len $unnamed) 1 }}
{{- fail (printf "bridge.services has %s without a name, and only one can have none: write NAME=HOST:PORT for those that you add" (join " and " $unnamed)) }}
{{- end }}
{{- $podPorts := dict }}
{{- range $broker.listeners }}
{{- $podPort := include "endpoint.podPort" . }}
{{- if hasKey $podPorts $podPort }}
{{- fail (printf "two of operator.broker.listeners need the port %s in the pod: choose another one" $podPort) }}
{{- end }}
{{- $_ := set $podPorts $podPort true }}
{{- end }}
{{- if regexMatch "beacon(join)?1_" ($broker.invitation | default "") }}
{{- fail "operator.broker.invitation is an invitation, but must be the name of a secret with one. For one from `beacon invite --login`, set operator.broker.join.invitation" }}
{{- end }}
{{- if or $join.invitation $join.audience }}
{{- if $bridge.beacon.address }}
{{- fail "operator.broker.join is set for a bridge: remove it" }}
{{- else if or $broker.invitation .Values.certificate.secret .Values.certificate.issuer }}
{{- fail "operator.broker.join replaces operator.broker.invitation and certificate: set only one of them" }}
{{- else if regexMatch "beacon1_" ($join.invitation | default "") }}
{{- fail "operator.broker.join.invitation gives access without a token, so it must not be a value. Create one with `beacon invite --login`" }}
{{- else if ne 1 (regexFindAll "beaconjoin1_" ($join.invitation | default "") 2 | len) }}
{{- fail "operator.broker.join.invitation must be one line that `beacon invite --login` has printed. For a file in UTF-8, use --set-file" }}
{{- else if not (regexMatch "^beacon:[0-9a-f]{64}$" ($join.audience | default "" | trim)) }}
{{- fail "operator.broker.join.audience must be what `beacon invite --login` has named: beacon: and 64 hexadecimal digits" }}
{{- else if not $hasOwnAccount }}
{{- fail "operator.broker.join needs serviceAccount.create or serviceAccount.name: with the account default, other pods could join too" }}
{{- end }}
{{- end }}
{{- with .Values.certificate }}
{{- if and .secret .issuer }}
{{- fail "certificate has a secret and an issuer: remove one of them" }}
{{- else if and $broker.invitation (or .secret .issuer) }}
{{- fail "operator.broker.invitation and certificate are both set: remove one of them" }}
{{- else if and $broker.beacon.address (not (or .secret .issuer $broker.invitation $join.invitation)) }}
{{- fail "the invitation is missing: set operator.broker.join, operator.broker.invitation, certificate.secret or certificate.issuer" }}
{{- end }}
{{- end }}
{{- if and $bridge.storeClientSecret (not $bridge.beacon.address) }}
{{- fail "bridge.storeClientSecret is set for a broker: remove it" }}
{{- end }}
{{- $store := $bridge.identity.store | default dict }}
{{- if not $store.address }}
{{- if compact (values $store) }}
{{- fail "bridge.identity.store.address is missing: name the store, such as https://openbao-active.openbao:8200" }}
{{- end }}
{{- else if not $bridge.beacon.address }}
{{- fail "bridge.identity.store is set for a broker: remove it" }}
{{- else if or .Values.certificate.secret .Values.certificate.issuer }}
{{- fail "bridge.identity.store and certificate are both set: remove one of them" }}
{{- else if eq (empty $store.role) (empty $store.tokenSecret) }}
{{- fail "bridge.identity.store needs either a role or a tokenSecret" }}
{{- else if and $store.tokenSecret (or $store.login $store.audience) }}
{{- fail "bridge.identity.store has a tokenSecret: remove login and audience, which are for a role" }}
{{- else if and $store.role (not $hasOwnAccount) }}
{{- fail "bridge.identity.store.role needs serviceAccount.create or serviceAccount.name: with the account default, other pods could read the key of the bridge CA" }}
{{- else if hasPrefix "http://" ($store.address | trim | lower) }}
{{- if not (regexMatch `^http://(localhost|127(\.[0-9]{1,3}){3}|\[::1\])(:[0-9]+)?(/v1)?/?$` ($store.address | trim | lower)) }}
{{- fail "bridge.identity.store.address would send the key of the bridge CA in plain text: use https, or a loopback address. The chart of OpenBao has no TLS by default" }}
{{- else if or $store.ca $store.serverName }}
{{- fail "bridge.identity.store has an address with http://: remove ca and serverName, which are for TLS" }}
{{- end }}
{{- else if not (hasPrefix "https://" ($store.address | trim | lower)) }}
{{- fail "bridge.identity.store.address must begin with https://" }}
{{- end }}
{{- if and (.Values.proxy).secret (hasKey .Values.options "proxy") }}
{{- fail "proxy.secret and options.proxy are both set: remove one of them" }}
{{- end }}
{{- if eq (toString .Values.options.admin) "false" }}
{{- fail "options.admin cannot be off: Kubernetes checks the endpoint at this port" }}
{{- end }}
{{- $instead := dict "relay" "beacon.address" "relay-pin" "beacon.pin" "relay-ca" "beacon.ca" "service" "bridge.services" "ca" "certificate" "cert" "certificate" "key" "certificate" "invite" "operator.broker.invitation" "token-file" "operator.broker.join" "identity" "bridge.identity" "identity-store" "bridge.identity.store" "drain-timeout" "drainSeconds" }}
{{- range $option, $value := $instead }}
{{- if hasKey $.Values.options $option }}
{{- fail (printf "options.%s does not work here: set %s instead" $option $value) }}
{{- end }}
{{- end }}
{{- range list "fsGroup" "fsGroupChangePolicy" "supplementalGroups" "sysctls" }}
{{- if hasKey ($.Values.securityContext | default dict) . }}
{{- fail (printf "securityContext is that of the container: move %s to podSecurityContext" .) }}
{{- end }}
{{- end }}
{{- /* Helm would change Service and NetworkPolicy before it fails on the Deployment. They would then select no pod. */}}
{{- if .Release.IsUpgrade }}
{{- $installed := lookup "apps/v1" "Deployment" .Release.Namespace (include "endpoint.name" .) | dig "spec" "selector" "matchLabels" "app.kubernetes.io/name" "" }}
{{- if and $installed (ne $installed (include "endpoint.application" .)) }}
{{- fail (printf "the Deployment selects its pods by the name %s, and Kubernetes cannot change that: undo the change of nameOverride" $installed) }}
{{- end }}
{{- end }}
