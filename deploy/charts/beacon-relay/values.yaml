# Values of the chart beacon-relay. All have a default that works, except image.repository.

beacon:
  # Set it to false to install nothing, if this chart is a part of another one.
  enabled: true

  # Number of relays, at most 10. They act as one: it does not matter which of them a bridge or a
  # broker reaches. For an autoscaler, see the README.
  replicas: 3

  # Name of an existing secret with tls.crt, tls.key and ca.crt, with which replicas trust each other.
  # By default, the chart creates it: with cert-manager if your cluster has that. For Argo CD, see the README.
  clusterSecret: ""

  ingress:
    # Name under which bridges and brokers reach the relay, such as relay.example.com.
    host: ""

    # Certificate of the relay. By default, the chart creates a self-signed one when you install it,
    # and keeps it during upgrades. Endpoints pin its SHA-256. Tools that render charts without a
    # cluster, such as Argo CD, would replace it each time: see the README.
    tls:
      # Name of a cert-manager issuer. Needs ingress.host. With Let's Encrypt, it must use DNS-01: the
      # relay answers no HTTP.
      issuer: ""
      # ClusterIssuer or Issuer.
      issuerKind: ClusterIssuer
      # Name of an existing secret with tls.crt and tls.key.
      secret: ""

  # Accept only these info_hashes (see `beacon info-hash`), as a list. With false, the relay accepts all.
  # An entry can have the fields of a team, each optional. The limits hold for each replica:
  #   - {hash: 80b41200…4e85, name: shop, byteRate: 20MiB, maxLinks: 2000}
  # A rate can also be written as 20MB, 1.5GiB/s or 100 Mbps. Only `off` lifts a limit.
  allowedHashes: false

  # After a pod is told to stop: how many seconds its open pairs may continue.
  drainSeconds: 30

  # Any other option of `beacon relay` by its name, without the dashes. For example:
  #   max-links-per-address: 20000
  #   proxy-protocol-from: 10.0.7.0/24    # if the load balancer sends the PROXY protocol
  #   tls: off                            # if the load balancer has the certificate
  options: {}

service:
  # LoadBalancer, NodePort, ClusterIP, or HostPort. With NodePort and HostPort, only the nodes that
  # run a relay answer. HostPort needs a namespace whose pod security is privileged.
  type: LoadBalancer
  port: 443
  # Port of the nodes if the type is NodePort. 0 lets Kubernetes choose.
  nodePort: 0
  # Only for the type LoadBalancer: which implementation provides it, and the networks that it admits,
  # such as [192.0.2.0/24]. Default: the cluster's implementation, and all networks.
  loadBalancerClass: ""
  loadBalancerSourceRanges: false
  # SingleStack, PreferDualStack or RequireDualStack. Default: the cluster's policy.
  ipFamilyPolicy: ""
  # For the load balancer of your cloud: type, idle timeout (more than 30 s), PROXY protocol.
  annotations: {}

monitoring:
  # Only pods of this namespace can reach the admin port.
  namespace: monitoring
  # Create a PodMonitor, alert rules and a Grafana dashboard. Needs the Prometheus operator. Without
  # this, the admin port is on loopback, unless you set beacon.options.admin to 0.0.0.0:9443.
  enabled: false
  # Labels for these, if your Prometheus selects by label, such as `release: prometheus`.
  labels: {}

networkPolicy:
  # Without it, every pod of the cluster can reach an admin port that is not on loopback.
  enabled: true
  # Further rules, as in a NetworkPolicy. The README has those for Istio.
  extraIngress: []
  extraEgress: []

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

# By default, pods use the service account `default`. Beacon itself needs no permission.
serviceAccount:
  create: false
  # Default if it is created: the name of the release. Or name an existing one.
  name: ""
  annotations: {}

resources:
  requests:
    cpu: 100m
    memory: 128Mi
  limits:
    memory: 512Mi

# Such as system-cluster-critical, so that a busy node keeps these pods.
priorityClassName: ""
nodeSelector: {}
affinity: {}
tolerations: []
# Replaces the default, which spreads the pods over zones and nodes where it can. A constraint without
# labelSelector selects the pods of this release.
topologySpreadConstraints: []
# Settings of the pod's network, as beacon plan prints them: { net.ipv4.tcp_wmem: "4096 16384 33554432" }
sysctls: {}
