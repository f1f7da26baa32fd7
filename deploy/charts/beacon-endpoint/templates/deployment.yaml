{{- $beacon := include "endpoint.beacon" . | fromYaml }}
{{- $identity := include "endpoint.identity" . }}
{{- $store := .Values.bridge.identity.store | default dict }}
{{- $single := include "endpoint.isSingle" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "endpoint.name" . }}
  labels:
    {{- include "endpoint.labels" . | nindent 4 }}
spec:
  replicas: {{ if $single }}{{ min 1 .Values.replicas }}{{ else }}{{ .Values.replicas }}{{ end }}
  selector:
    matchLabels:
      {{- include "endpoint.selector" . | nindent 6 }}
  strategy:
    rollingUpdate:
      maxSurge: 1
      # With ReadWriteOncePod, a new pod gets the volume only when the old pod has stopped.
      maxUnavailable: {{ ternary 1 0 (and (not (empty $single)) (eq .Values.bridge.identity.accessMode "ReadWriteOncePod")) }}
  template:
    metadata:
      labels:
        {{- merge (include "endpoint.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- with include "endpoint.serviceAccount" . }}
      serviceAccountName: {{ . }}
      {{- end }}
      automountServiceAccountToken: false
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 15 }}
      securityContext:
        runAsNonRoot: true
        {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        # Lets the endpoint read its key. OpenShift chooses a group by itself.
        fsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "endpoint.selector" $ | nindent 14 }}
          matchLabelKeys:
            - pod-template-hash
        {{- end }}
      {{- with include "endpoint.affinity" . | fromYaml }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: {{ include "endpoint.role" . }}
          {{- with .Values.image }}
          image: {{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
          {{- end }}
          args:
            - {{ include "endpoint.role" . }}
          env:
            {{- include "endpoint.options" . | trim | nindent 12 }}
            {{- with (.Values.proxy).secret }}
            - name: BEACON_PROXY
              valueFrom:
                secretKeyRef:
                  name: {{ . | quote }}
                  key: {{ $.Values.proxy.key | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: admin
              containerPort: 9443
            {{- if eq (include "endpoint.role" .) "broker" }}
            {{- range .Values.operator.broker.listeners }}
            - name: port-{{ .port }}
              containerPort: {{ include "endpoint.podPort" . }}
            {{- end }}
            {{- end }}
          lifecycle:
            preStop:
              # Kubernetes still sends it new connections for a moment.
              sleep:
                seconds: 5
          startupProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            {{- if eq $identity "certificate" }}
            - name: tls
              mountPath: /etc/beacon/tls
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
            {{- if include "endpoint.hasVolume" . }}
            - name: identity
              mountPath: /var/lib/beacon
            {{- end }}
            {{- if $beacon.ca }}
            - name: relay
              mountPath: /etc/beacon/relay
              readOnly: true
            {{- end }}
      volumes:
        {{- if eq $identity "certificate" }}
        - name: tls
          secret:
            secretName: {{ include "endpoint.secret" . }}
            defaultMode: 0440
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
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
