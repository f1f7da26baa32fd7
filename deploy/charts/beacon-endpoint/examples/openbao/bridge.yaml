# Values of the bridge, in the cluster with OpenBao.
bridge:
  beacon:
    address: relay.example.com:443
    pin: "0000000000000000000000000000000000000000000000000000000000000000" # see the notes of beacon-relay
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
  certificate-lifetime: 24h # how long a stolen token gives access
image:
  repository: registry.example.com/beacon
