# Values of OpenBao's own chart, for a release openbao in the namespace openbao. The secret openbao-tls has
# tls.crt, tls.key and ca.crt, with the name openbao-active.openbao in the certificate.
global:
  tlsDisable: false
server:
  volumes:
    - name: tls
      secret:
        secretName: openbao-tls
  volumeMounts:
    - name: tls
      mountPath: /openbao/tls
      readOnly: true
  extraEnvironmentVars: # for `bao` in the pods
    BAO_CACERT: /openbao/tls/ca.crt
    BAO_TLS_SERVER_NAME: openbao-active.openbao
  ha:
    enabled: true # creates the Service openbao-active
    raft:
      enabled: true
      config: |
        disable_standby_reads = true # else a standby that has lost its cluster serves old secrets
        listener "tcp" {
          address = "[::]:8200"
          cluster_address = "[::]:8201"
          tls_cert_file = "/openbao/tls/tls.crt"
          tls_key_file = "/openbao/tls/tls.key"
        }
        storage "raft" {
          path = "/openbao/data"
          retry_join {
            leader_api_addr = "https://openbao-active.openbao:8200"
            leader_ca_cert_file = "/openbao/tls/ca.crt"
          }
        }
        service_registration "kubernetes" {}
