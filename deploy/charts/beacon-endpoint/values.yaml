# Values of the chart beacon-endpoint. Set bridge.beacon.address to install a bridge, or
# operator.broker.join or operator.broker.invitation to install a broker.

# A bridge runs beside a service, and makes it available to brokers.
bridge:
  beacon:
    # Address of the relay, such as relay.example.com:443. Separate several with commas.
    address: ""
    # How to recognise the relay: the SHA-256 of its certificate (pin), or the certificate of a
    # private CA that has issued it (ca, PEM). By default, the relay needs one of a public CA.
    pin: ""
    ca: ""
  # Addresses of the services: NAME=HOST:PORT. One can be only HOST:PORT, for listeners that name
  # no service. Leave that one without a name when you add others.
  services: []
  # The volume with the bridge CA and the list of invited brokers. Back it up: without it, every
  # broker needs a new invitation. It stays when you uninstall the chart.
  identity:
    # With ReadWriteMany, several replicas can use it.
    accessMode: ReadWriteOnce
    # Some providers have a minimum, such as 1Gi. 1GiB and 1 GB work too.
    size: 10Mi
    # Default: the cluster's default class.
    storageClass: ""
    # Name of an existing PersistentVolumeClaim to use instead of a new one.
    existingClaim: ""
    # Keeps the identity in OpenBao or Vault instead. The bridges then need no volume.
    store:
      # Such as https://openbao-active.openbao:8200. It needs TLS, except on loopback.
      address: ""
      # The certificate of a private CA that has issued the store's (PEM). Default: public CAs.
      ca: ""
      # The name in the store's certificate, if it is not that in the address.
      serverName: ""
      # The namespace in the store, the mount of a KV engine (version 2) that no application can read,
      # and the path in it. Default: no namespace, `beacon` and `identity`.
      namespace: ""
      mount: ""
      path: ""
      # The role that the pods log in with. They show the token of their own serviceAccount.
      role: ""
      # The mount of the Kubernetes or JWT login. Default: `kubernetes`.
      login: ""
      # The audience that the role expects in the token. Default: the API server of the cluster.
      audience: ""
      # Instead of a role: name of an existing secret with a token of the store in the key `token`.
      tokenSecret: ""
      # Still mounts the volume, so that `beacon store import` can copy the identity from it.
      importVolume: false
  # Name of an existing secret with tls.crt and tls.key, for a store or a health check that requires a
  # client certificate. A renewed secret needs no restart.
  storeClientSecret: ""
  # Writes to the log of the pods which broker has reached which service, and who was refused.
  accessLog: false

# A broker runs beside the clients, and gives the service a name and a port in this cluster.
operator:
  broker:
    # Lets each pod join with a token of its own serviceAccount, so that it needs no secret.
    join:
      # The output of `beacon invite --login`. It says where the relay is. It opens nothing without
      # a token, but keep it out of public repositories.
      invitation: ""
      # The audience that the same command has named: beacon:INFO_HASH.
      audience: ""
    # Or name of a secret with a reusable invitation in the key `invitation`.
    invitation: ""
    # As for a bridge. Not needed with an invitation.
    beacon:
      address: ""
      pin: ""
      ca: ""
    # Ports of the Kubernetes Service, and the service of the bridge behind each:
    #   - port: 8200
    #     service: vault    # leave it out for the bridge's unnamed service
    listeners: []
    # Who can connect, as the peers of a NetworkPolicy. Default: all pods of this namespace.
    clients:
      - podSelector: {}

# The Kubernetes Service of a broker.
service:
  # SingleStack, PreferDualStack or RequireDualStack. Default: the cluster's policy.
  ipFamilyPolicy: ""
  annotations: {}

# Instead of invitations: a certificate that your own bridge CA has issued. Bridge and brokers need the
# same CA.
certificate:
  # Name of an existing secret with tls.crt, tls.key, and ca.crt, which is the bridge CA.
  secret: ""
  # Or name of a cert-manager issuer of type CA, whose CA is the bridge CA.
  issuer: ""
  # Issuer or ClusterIssuer.
  issuerKind: Issuer

# The HTTP proxy on the way to the relay. Its URL can contain a password, so it comes from a secret.
proxy:
  # Name of an existing secret with the URL, such as http://user:password@proxy.example.com:3128.
  secret: ""
  # The key that has it.
  key: url

# A bridge that keeps its identity in a volume with ReadWriteOnce has only one.
replicas: 2

# After a pod is told to stop: how many seconds its open connections may continue.
drainSeconds: 30

# Any other option of `beacon bridge` or `beacon broker` by its name, without the dashes:
#   max-connections: 1000
# Give a repeatable one as a list of strings, such as ["1000", "db=20"] at a bridge.
options: {}

monitoring:
  # Only pods of this namespace can reach the admin port.
  namespace: monitoring
  # Create a PodMonitor and alert rules. Needs the Prometheus operator. Without this, the admin port
  # of a bridge is on loopback, unless you set options.admin to 0.0.0.0:9443.
  enabled: false
  # Labels for these, if your Prometheus selects by label, such as `release: prometheus`.
  labels: {}

networkPolicy:
  # Without it, every pod of the cluster can reach a broker's listeners, and an admin port that is
  # not on loopback.
  enabled: true
  # Further rules, as in a NetworkPolicy. The README has those for Istio.
  extraIngress: []

image:
  # Where you keep the image of Beacon, such as registry.example.com/beacon.
  repository: localhost/beacon
  # Default: the version of the chart.
  tag: ""
  # Takes precedence over the tag, such as sha256:0123….
  digest: ""
  # Always, IfNotPresent or Never. Default: Kubernetes chooses.
  pullPolicy: ""
  # Names of secrets for the registry.
  pullSecrets: []

# Choose these two before you install. Names are cut to 50 characters.
# Replaces the name of the chart in the names of objects, and in the label app.kubernetes.io/name.
nameOverride: ""
# Replaces the whole name of objects, apart from suffixes such as -tls.
fullnameOverride: ""

# Labels of all objects and pods. They cannot replace those of the chart.
commonLabels: {}

# Annotations and labels of the pods, for example for a service mesh.
podAnnotations: {}
podLabels: {}

# Further environment variables, as in a container: a list of `name` with `value` or `valueFrom`.
extraEnv: []

# Further volumes, as in a pod, and their mounts, as in a container.
extraVolumes: []
extraVolumeMounts: []

# The security contexts of pod and container. Your fields are merged into the defaults below. null
# removes a field, but not in the values.yaml of a parent chart. `enabled: false` removes all.
# podSecurityContext:
#   runAsNonRoot: true
#   fsGroup: 65532    # lets Beacon read its key; not on OpenShift, which sets its own
#   seccompProfile: {type: RuntimeDefault}
# securityContext:
#   allowPrivilegeEscalation: false
#   readOnlyRootFilesystem: true
#   capabilities: {drop: [ALL]}    # a list of your own keeps ALL

podDisruptionBudget:
  enabled: true
  # Set one of these two, as a number or a percentage. By default, one pod may be unavailable.
  # minAvailable: 50%
  # maxUnavailable: 1
  # Or IfHealthyBudget.
  unhealthyPodEvictionPolicy: AlwaysAllow
  # Default: the name of the Deployment.
  nameOverride: ""

# By default, pods use the service account `default`. Beacon itself needs no permission. A broker that
# joins with a token, and a bridge that logs in to the store with a role, need an account of their own.
serviceAccount:
  create: false
  # Default if it is created: the name of the release. Or name an existing one.
  name: ""
  annotations: {}

resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 384Mi

# Such as system-cluster-critical, so that a busy node keeps these pods.
priorityClassName: ""
nodeSelector: {}
affinity: {}
tolerations: []
# Replaces the default, which spreads the pods over zones and nodes where it can. A constraint without
# labelSelector selects the pods of this release.
topologySpreadConstraints: []
# Settings of the pod's network, as beacon plan prints them: { net.ipv4.ip_local_port_range: "10000 65535" }
sysctls: {}
