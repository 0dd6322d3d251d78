# docs/kubernetes.md explains these values.

# The image of the operator, and of every cluster that names none.
image:
  repository: localhost/engram
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The image's CPU, amd64 or arm64, or "any" for a multi-platform image. Set it if the nodes
  # differ. Default: the chart's pods run anywhere, and clusters follow the operator's CPU.
  architecture: ""

# The namespaces whose clusters the operator manages. Empty: all.
watchNamespaces: []

clusterDomain: cluster.local

rbac:
  create: true
  # Lets the operator list nodes to find their zones. Without it, name the zones in each cluster.
  listNodes: true

operator:
  # One is active; further ones take over when it fails.
  replicas: 1
  # Default: RELEASE-operator, or engram-operator without rbac.create.
  leaseName: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

# For the chart's own pods. A cluster's pods take these settings from its spec.
pod:
  labels: {}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  # Names of Secrets. Clusters listed below use them too, unless they name their own.
  imagePullSecrets: []
  javaOptions: ""
  # Fixed runs as user 10001. Platform omits the ids. New clusters follow this value.
  # Default: Platform on OpenShift, else Fixed.
  userIds: ""

# Clusters to create in the release's namespace: a name, and the spec of an EngramCluster.
#   shop: {shards: 2, size: {memory: 4Gi}}
#   cart: {shards: 1, autoscaling: {maxShards: 8}}
clusters: {}

# The MemoryDB API and the web console, for clusters in the release's namespace.
# docs/control-plane.md explains these values.
controlPlane:
  enabled: false
  # Required: s3://BUCKET/PREFIX.
  backupStore: ""
  # A Secret with AWS_* variables, for the control plane and its clusters.
  credentialsSecret: ""
  # For workload identity. The clusters then need clusterTemplate.pod.serviceAccountName.
  serviceAccountAnnotations: {}
  region: us-east-1
  # Services other than Amazon's.
  s3Endpoint: ""
  snsEndpoint: ""
  # A Secret with tls.crt and tls.key, for HTTPS.
  tlsSecret: ""
  # Single sign-on for the console, with OpenID Connect. An issuer turns it on.
  oidc:
    issuer: ""
    # Where browsers open the console, such as https://engram.example.com.
    publicUrl: ""
    clientId: ""
    # A Secret with the key client-secret. A public client has none.
    clientSecretName: ""
    adminGroups: []
    readOnlyGroups: []
    groupsClaim: groups
    nameClaim: email
    scopes: []
    # A ConfigMap with ca.crt, if the provider has a private certificate authority.
    caConfigMap: ""
  # The volume for its state and for uploaded RDB files.
  storage: 10Gi
  storageClass: ""
  resources:
    requests: {cpu: 100m, memory: 768Mi}
    limits: {memory: 768Mi}
  # Replaces the table of node types, in the format of node-types.conf.
  nodeTypes: ""
  # Fields for the spec of new clusters.
  #   size: {cpu: 2, storageClass: fast}
  clusterTemplate: {}
