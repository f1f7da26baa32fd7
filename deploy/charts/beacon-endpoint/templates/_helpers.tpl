{{- define "endpoint.application" -}}
{{ .Values.nameOverride | default .Chart.Name | trunc 50 | trimSuffix "-" }}
{{- end }}

{{- /* The start of each object's name. It leaves room for a suffix. */ -}}
{{- define "endpoint.name" -}}
{{- $isTelling := contains (.Values.nameOverride | default "beacon") .Release.Name -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name (include "endpoint.application" .)) $isTelling -}}
{{- .Values.fullnameOverride | default $name | trunc 50 | trimSuffix "-" -}}
{{- end }}

{{- /* Empty unless this upgrade renames the objects of the release. */ -}}
{{- define "endpoint.formerName" -}}
{{- if and .Release.IsUpgrade (not (lookup "apps/v1" "Deployment" .Release.Namespace (include "endpoint.name" .))) -}}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items -}}
{{- $labels := .metadata.labels | default dict -}}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (regexMatch (printf `^%s-[0-9]+\.` $.Chart.Name) (get $labels "helm.sh/chart")) -}}
{{ .metadata.name }}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- define "endpoint.role" -}}
{{ ternary "bridge" "broker" (not (empty .Values.bridge.beacon.address)) }}
{{- end }}

{{- /* Where the relay is, and how to recognise it. */ -}}
{{- define "endpoint.beacon" -}}
{{- ternary .Values.bridge.beacon .Values.operator.broker.beacon (eq (include "endpoint.role" .) "bridge") | toYaml -}}
{{- end }}

{{- define "endpoint.selector" -}}
app.kubernetes.io/name: {{ include "endpoint.application" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* A version can have a plus: Flux appends +DIGEST. A label cannot, and must end with a letter or digit. */ -}}
{{- define "endpoint.labelValue" -}}
{{ . | replace "+" "_" | trunc 63 | trimAll "-_." | quote }}
{{- end }}

{{- define "endpoint.ownLabels" -}}
{{ include "endpoint.selector" . }}
app.kubernetes.io/component: {{ include "endpoint.role" . }}
app.kubernetes.io/version: {{ include "endpoint.labelValue" .Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ include "endpoint.labelValue" (print .Chart.Name "-" .Chart.Version) }}
{{- end }}

{{- /* In a merge, the first value of a label holds. So no value can break a selector. */ -}}
{{- define "endpoint.labels" -}}
{{ merge (include "endpoint.ownLabels" . | fromYaml) (.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{- define "endpoint.podLabels" -}}
{{ merge (include "endpoint.ownLabels" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{- /* The source of the endpoint's identity: certificate, join, invitation, or a store or volume that keeps it. */ -}}
{{- define "endpoint.identity" -}}
{{- if or .Values.certificate.secret .Values.certificate.issuer -}}
certificate
{{- else if (.Values.operator.broker.join).invitation -}}
join
{{- else if eq (include "endpoint.role" .) "broker" -}}
invitation
{{- else if (.Values.bridge.identity.store).address -}}
store
{{- else -}}
volume
{{- end -}}
{{- end }}

{{- define "endpoint.hasVolume" -}}
{{- $identity := include "endpoint.identity" . -}}
{{- if or (eq $identity "volume") (and (eq $identity "store") .Values.bridge.identity.store.importVolume) -}}
true
{{- end -}}
{{- end }}

{{- /* Whether only one pod can use the volume. */ -}}
{{- define "endpoint.isSingle" -}}
{{- if and (include "endpoint.hasVolume" .) (ne .Values.bridge.identity.accessMode "ReadWriteMany") -}}
true
{{- end -}}
{{- end }}

{{- /* The affinity from the values. If only one node can use the volume, it also puts the new pod of an upgrade on the old pod's node, where both can have the volume. */ -}}
{{- define "endpoint.affinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) -}}
{{- if and (include "endpoint.isSingle" .) (eq .Values.bridge.identity.accessMode "ReadWriteOnce") -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "endpoint.selector" . | fromYaml)) -}}
{{- $pods := $affinity.podAffinity | default dict -}}
{{- $_ := set $pods "requiredDuringSchedulingIgnoredDuringExecution" (append ($pods.requiredDuringSchedulingIgnoredDuringExecution | default list) $term) -}}
{{- $_ := set $affinity "podAffinity" $pods -}}
{{- end -}}
{{- toYaml $affinity -}}
{{- end }}

{{- /* Where a pod listens for a port of the Service: it has no privileges, and 9443 is its admin port. */ -}}
{{- define "endpoint.podPort" -}}
{{ add .port (ternary 20000 0 (or (lt (int .port) 1024) (eq (int .port) 9443))) }}
{{- end }}

{{- define "endpoint.secret" -}}
{{ .Values.certificate.secret | default (printf "%s-tls" (include "endpoint.name" .)) }}
{{- end }}

{{- /* The options as environment variables. YAML reads on and off as booleans, and large numbers as floats. */ -}}
{{- define "endpoint.options" -}}
{{- $beacon := include "endpoint.beacon" . | fromYaml -}}
{{- $admin := ternary "0.0.0.0:9443" "127.0.0.1:9443" (empty (include "endpoint.hasLocalAdmin" .)) -}}
{{- $options := dict "admin" $admin "drain-timeout" (printf "%ds" (int .Values.drainSeconds)) -}}
{{- if $beacon.address -}}
{{- $_ := set $options "relay" $beacon.address -}}
{{- end -}}
{{- $identity := include "endpoint.identity" . -}}
{{- if eq $identity "certificate" -}}
{{- range $option, $file := dict "ca" "ca.crt" "cert" "tls.crt" "key" "tls.key" -}}
{{- $_ := set $options $option (printf "/etc/beacon/tls/%s" $file) -}}
{{- end -}}
{{- else if eq $identity "join" -}}
{{- $_ := set $options "invite" "@/etc/beacon/join/invitation" -}}
{{- $_ := set $options "token-file" "/etc/beacon/join/token" -}}
{{- else if eq $identity "invitation" -}}
{{- $_ := set $options "invite" "@/etc/beacon/invitation/invitation" -}}
{{- else if eq $identity "store" -}}
{{- $store := .Values.bridge.identity.store -}}
{{- range $option, $value := dict "identity-store" $store.address "store-server-name" $store.serverName "store-namespace" $store.namespace "store-mount" $store.mount "store-path" $store.path "store-role" $store.role "store-login" $store.login -}}
{{- if $value -}}
{{- $_ := set $options $option $value -}}
{{- end -}}
{{- end -}}
{{- $_ := set $options (ternary "store-token-file" "store-jwt-file" (empty $store.role)) "/etc/beacon/store-login/token" -}}
{{- if $store.ca -}}
{{- $_ := set $options "store-ca" "/etc/beacon/store/ca.crt" -}}
{{- end -}}
{{- else -}}
{{- $_ := set $options "identity" "/var/lib/beacon/identity" -}}
{{- end -}}
{{- if $beacon.pin -}}
{{- $_ := set $options "relay-pin" $beacon.pin -}}
{{- end -}}
{{- if $beacon.ca -}}
{{- $_ := set $options "relay-ca" "/etc/beacon/relay/ca.crt" -}}
{{- end -}}
{{- if eq (include "endpoint.role" .) "bridge" -}}
{{- $_ := set $options "service" .Values.bridge.services -}}
{{- if .Values.bridge.storeClientSecret -}}
{{- $_ := set $options "store-client-cert" "/etc/beacon/store-client/tls.crt" -}}
{{- $_ := set $options "store-client-key" "/etc/beacon/store-client/tls.key" -}}
{{- end -}}
{{- if .Values.bridge.accessLog -}}
{{- $_ := set $options "access-log" "stdout" -}}
{{- end -}}
{{- else -}}
{{- $listeners := list -}}
{{- range $listener := .Values.operator.broker.listeners -}}
{{- range list "0.0.0.0" "[::]" -}}
{{- $listeners = append $listeners (printf "%s:%d%s" . (int (include "endpoint.podPort" $listener)) (ternary (printf "=%s" $listener.service) "" (not (empty $listener.service)))) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $options "listen" $listeners -}}
{{- end -}}
{{- range $name, $value := .Values.options -}}
{{- $_ := set $options $name $value -}}
{{- end -}}
{{- range $name, $value := $options }}
- name: BEACON_{{ $name | upper | replace "-" "_" }}
  {{- if kindIs "bool" $value }}
  value: {{ ternary "on" "off" $value | quote }}
  {{- else if kindIs "float64" $value }}
  value: {{ int64 $value | quote }}
  {{- else if kindIs "slice" $value }}
  value: {{ join "," $value | quote }}
  {{- else }}
  value: {{ $value | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Empty for the one that each namespace has. */ -}}
{{- define "endpoint.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- $account.name | default (ternary (include "endpoint.name" .) "" (not (empty $account.create))) -}}
{{- end }}

{{- /* The metrics of a bridge name its brokers, and not every cluster enforces the NetworkPolicy. */ -}}
{{- define "endpoint.hasLocalAdmin" -}}
{{- if and (eq (include "endpoint.role" .) "bridge") (not .Values.monitoring.enabled) (not (hasKey .Values.options "admin")) -}}
true
{{- end -}}
{{- end }}

{{- /* Takes a list: the root, and a path of the admin port. */ -}}
{{- define "endpoint.probe" -}}
{{- if include "endpoint.hasLocalAdmin" (first .) -}}
exec:
  command: [/usr/lib/beacon/bin/probe, "9443", {{ last . }}]
{{- else -}}
httpGet:
  path: {{ last . }}
  port: admin
{{- end -}}
{{- end }}
