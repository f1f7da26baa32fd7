# Reads one secret from OpenBao, through the Service of the broker. It logs in with a token that Kubernetes issues for
# this pod, so no secret of the cluster contains one.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: read-secret
automountServiceAccountToken: false
---
apiVersion: batch/v1
kind: Job
metadata:
  name: read-secret
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: read-secret
      securityContext: # as the profile `restricted` of Pod Security demands
        runAsNonRoot: true
        runAsUser: 100
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: application
          image: docker.io/openbao/openbao:2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          command:
            - sh
            - -ec
            - |
              BAO_TOKEN=$(bao write -field=token auth/shop/login role=read-secret jwt=@/run/openbao/token)
              export BAO_TOKEN
              bao kv get -field=password secret/demo
          env:
            - name: BAO_ADDR
              value: https://beacon-broker:8200
            - name: BAO_TLS_SERVER_NAME
              value: openbao-active.openbao
            - name: BAO_CACERT
              value: /run/openbao/ca.crt
          volumeMounts:
            - name: login
              mountPath: /run/openbao
              readOnly: true
      volumes:
        - name: login
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  audience: openbao # so the API of the cluster does not accept it
                  expirationSeconds: 600 # the minimum
              - configMap:
                  name: openbao-ca
