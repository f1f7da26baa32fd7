# Values of the broker, in the cluster with the application. The command adds operator.broker.join.
operator:
  broker:
    listeners:
      - port: 8200
serviceAccount:
  create: true
image:
  repository: registry.example.com/beacon
