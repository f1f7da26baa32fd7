{{- /* The settings that the pods of the Deployment and the pod of `helm test` share. */ -}}

{{- define "endpoint.pod" -}}
{{- $beacon := include "endpoint.beacon" . | fromYaml }}
{{- $identity := include "endpoint.identity" . }}
{{- $store := .Values.bridge.identity.store | default dict }}
{{- with include "endpoint.serviceAccount" . }}
serviceAccountName: {{ . }}
{{- end }}
automountServiceAccountToken: false
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
enableServiceLinks: false
securityContext:
  {{- include "endpoint.podSecurityContext" . | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
volumes:
  {{- if eq $identity "certificate" }}
  - name: tls
    secret:
      secretName: {{ include "endpoint.secret" . }}
      defaultMode: 0440
  {{- else if eq $identity "join" }}
  - name: join
    projected:
      defaultMode: 0440
      sources:
        - configMap:
            name: {{ include "endpoint.name" . }}-join
        - serviceAccountToken:
            path: token
            expirationSeconds: 600
            audience: {{ .Values.operator.broker.join.audience | trim | quote }}
  {{- else if eq $identity "invitation" }}
  - name: invitation
    secret:
      secretName: {{ .Values.operator.broker.invitation }}
      defaultMode: 0440
  {{- else if eq $identity "store" }}
  - name: store-login
    {{- if $store.role }}
    projected:
      defaultMode: 0440
      sources:
        - serviceAccountToken:
            path: token
            expirationSeconds: 600
            {{- with $store.audience }}
            audience: {{ . | quote }}
            {{- end }}
    {{- else }}
    secret:
      secretName: {{ $store.tokenSecret | quote }}
      defaultMode: 0440
    {{- end }}
  {{- if $store.ca }}
  - name: store
    configMap:
      name: {{ include "endpoint.name" . }}-store
  {{- end }}
  {{- end }}
  {{- with .Values.bridge.storeClientSecret }}
  - name: store-client
    secret:
      secretName: {{ . | quote }}
      defaultMode: 0440
  {{- end }}
  {{- if include "endpoint.hasVolume" . }}
  - name: identity
    persistentVolumeClaim:
      claimName: {{ .Values.bridge.identity.existingClaim | default (printf "%s-identity" (include "endpoint.name" .)) }}
  {{- end }}
  {{- if $beacon.ca }}
  - name: relay
    configMap:
      name: {{ include "endpoint.name" . }}-relay
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "endpoint.container" -}}
{{- $beacon := include "endpoint.beacon" . | fromYaml }}
{{- $identity := include "endpoint.identity" . }}
{{- $store := .Values.bridge.identity.store | default dict }}
{{- with .Values.image }}
image: {{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default ($.Chart.AppVersion | replace "+" "_") }}{{ end }}
{{- with .pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end }}
env:
  {{- include "endpoint.options" . | trim | nindent 2 }}
  {{- with (.Values.proxy).secret }}
  - name: BEACON_PROXY
    valueFrom:
      secretKeyRef:
        name: {{ . | quote }}
        key: {{ $.Values.proxy.key | quote }}
  {{- end }}
  {{- with .Values.extraEnv }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  {{- include "endpoint.securityContext" . | nindent 2 }}
volumeMounts:
  {{- if eq $identity "certificate" }}
  - name: tls
    mountPath: /etc/beacon/tls
    readOnly: true
  {{- else if eq $identity "join" }}
  - name: join
    mountPath: /etc/beacon/join
    readOnly: true
  {{- else if eq $identity "invitation" }}
  - name: invitation
    mountPath: /etc/beacon/invitation
    readOnly: true
  {{- else if eq $identity "store" }}
  - name: store-login
    mountPath: /etc/beacon/store-login
    readOnly: true
  {{- if $store.ca }}
  - name: store
    mountPath: /etc/beacon/store
    readOnly: true
  {{- end }}
  {{- end }}
  {{- if .Values.bridge.storeClientSecret }}
  - name: store-client
    mountPath: /etc/beacon/store-client
    readOnly: true
  {{- end }}
  {{- if include "endpoint.hasVolume" . }}
  - name: identity
    mountPath: /var/lib/beacon
  {{- end }}
  {{- if $beacon.ca }}
  - name: relay
    mountPath: /etc/beacon/relay
    readOnly: true
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
