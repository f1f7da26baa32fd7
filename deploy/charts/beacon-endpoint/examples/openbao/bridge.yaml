# Values of the bridge, in the cluster with OpenBao. docs/production.md has the command, which adds the relay and the image.
bridge:
  services:
    - openbao-active.openbao:8200 # the Service openbao includes sealed pods
  identity:
    store:
      address: https://openbao-active.openbao:8200
      role: beacon-bridge
      audience: openbao
  accessLog: true
serviceAccount:
  create: true
options:
  certificate-lifetime: 24h # how long a thief with invitation and token has access
