image:
  # Where you have pushed the image that installer/package.sh builds.
  repository: localhost/waystation
  # If empty, the chart's version.
  tag: ""
  pullSecrets: []

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# A Secret with the keys admin-password, cluster-secret, client-secret-key and metrics-token.
# If empty, the chart generates one, which it keeps through upgrades and an uninstallation.
existingSecret: ""

# These three values apply when the cluster is first set up. Change them later in the console.
accessKey: application
failureDetectionMs: 2000
# The networks of the load balancer's pods. If set, it passes on each client's address.
trustedProxies: ""

tls:
  # permissive also accepts plaintext clients.
  mode: enforcing
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. If empty, the cluster's own CA issues the certificates.
  secretName: ""

storage:
  size: 100Gi
  # If empty, the default class.
  className: ""

resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# If false, several nodes may share a machine, whose loss the cluster then does not survive.
separateMachines: true
nodeSelector: {}
tolerations: []

# Further variables of the nodes, such as WAYSTATION_BROKER_DEFAULT_QUEUES: "8".
env: {}

# Two HAProxy pods that follow the master, so that RocketMQ's clients need no new route after a failover.
loadBalancer:
  enabled: true
  image: haproxy:2.6

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
