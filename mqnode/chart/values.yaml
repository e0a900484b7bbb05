# The number of nodes of a new cluster. Upgrades keep the current size; mqctl cluster scale changes it.
initialNodes: 3

# Whether the pods start a new cluster if all their volumes are empty. They never do once mqctl cluster up has seen the
# cluster. Without mqctl, set this to false after the first start.
allowNewCluster: true

# The name of the cluster, and the prefix of all objects. Default: the name of the release.
clusterName: ""

# Default: localhost/mqnode:VERSION, the name in the tar file that mvn -Pimage package writes.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The volume of each node. Kubernetes does not let an upgrade change these.
storage:
  size: 10Gi
  # Default: the cluster's default class.
  className: null

# The heap is 70% of the memory limit, which should be at least 512Mi.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

# Names of your own Secrets. The chart generates those that are not named, once.
existingSecrets:
  # Keys: cluster-secret, admin-token.
  cluster: ""
  # Keys: tls.crt, tls.key, ca.crt, as cert-manager writes them.
  tls: ""
  # Key: users.yaml.
  users: ""

# Further names and IP addresses by which clients call the cluster. A generated certificate includes those given at the installation.
hostNames: []

# Fields of each node's CONFIG.json: timing, limits, snapshots, fail_fast. Set forward: true for clients that reach only the Service.
config: {}
# Further options of mqnode, and further environment variables such as MQ_JAVA_OPTS.
extraArgs: []
extraEnv: []

# Lets holders of the admin token inject faults. mqctl cluster up sets it.
allowFaults: false

# Set by mqctl cluster up, which recognizes its own installation by it. Leave it empty.
installId: ""

# Replaces the default, which is user and group 10001, or on OpenShift those that it assigns.
podSecurityContext: {}

# required: never two nodes on one host. preferred: only if there are too few hosts.
spread: preferred
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# How long a pod that is deleted waits until the others have a quorum without it.
terminationGracePeriodSeconds: 600

service:
  type: ClusterIP
  annotations: {}

# Needs the Prometheus Operator. The metrics port asks for no credentials, so it has the series of single topics only with
# --metrics-public-topics in extraArgs.
podMonitor:
  enabled: false
  labels: {}

clusterDomain: cluster.local
