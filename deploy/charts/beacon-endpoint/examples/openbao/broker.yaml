# Values of the broker, in the cluster with the application. docs/production.md has the command, which adds
# operator.broker.join and the image.
operator:
  broker:
    listeners:
      - port: 8200
serviceAccount:
  create: true
