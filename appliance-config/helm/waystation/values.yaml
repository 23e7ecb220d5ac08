# Unused here. A parent chart can make it the condition of its dependency.
enabled: true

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

# The client user that the installation creates. Create others in the console.
accessKey: application
# How long a master may be silent.
failureDetectionMs: 2000
# The networks of the load balancer's pods. If set, it passes on each client's address.
trustedProxies: ""

tls:
  # permissive also accepts plaintext clients.
  mode: enforcing
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. If empty, the cluster's own CA issues the certificates.
  secretName: ""
  # Whether nodes require each other's certificates to be from ca.crt. It is false while you change secretName.
  verifyNodes: true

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

# These four values apply to the nodes and the load balancer.
podAnnotations: {}
# An existing service account. Its token is not mounted.
serviceAccountName: ""
priorityClassName: ""
# If false, the pods name no user and group ids, so that OpenShift can assign them.
fixedUserIds: true

# How long a node may delay its stop while the cluster needs it.
stopWaitSeconds: 86400

# Confirms that the last upgrade was finalized. 'helm upgrade' asks for this if it cannot tell.
finalized: false

# Further variables of the nodes, such as WAYSTATION_BROKER_DEFAULT_QUEUES: "8". They replace the chart's own.
env: {}

# Two HAProxy pods that follow the master, so that RocketMQ's clients need no new route after a failover.
loadBalancer:
  enabled: true
  image: haproxy:2.6
  resources:
    requests: {cpu: 100m, memory: 128Mi}

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
