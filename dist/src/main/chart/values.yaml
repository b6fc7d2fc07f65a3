# The image, with the registry to get it from. Default: lockstep:VERSION
image: ""
imagePullSecrets: []

# How many members run. A running cluster is grown and shrunk member by member: see docs/operate/install.md.
replicas: 3
# How many members bootstrapped the cluster; never changes. Default: the replicas of the first installation. Tools that only render
# the chart (helm template, Argo CD) can't know that number: set it before you change the replicas.
founders: null

# Settings of a node by their names in docs/operate/settings.md. For a new cluster, we suggest {auto-compaction-retention: 72h}.
# That is no default, since an upgrade would then discard history.
settings: {}
# Options of its JVM, such as -Xmx1g: raise the memory below as well.
jvmOptions: ""

storage:
  # To change it later, see docs/operate/install.md.
  size: 20Gi
  # Default: that of the Kubernetes cluster.
  className: null

# Who runs the members. auto: the image's user, but on OpenShift the one that it assigns. platform: always the latter, for tools
# that only render the chart. Or a number, for both user and group.
user: auto

# A member sizes itself by its memory limit, from 512Mi on: see docs/operate/sizing.md. Kubernetes reserves as much as the limit.
# No limit for the CPU: a member that is throttled answers more slowly.
resources:
  requests: {cpu: 500m}
  limits: {memory: 1536Mi}

# The namespaces whose pods may reach the client port and the ports of listen-metrics-urls, in addition to the release's own: those of
# applications, and that of Prometheus.
# ["*"] admits everybody, also from outside the Kubernetes cluster. Default: none. But an installed release that admits
# everybody keeps doing so until you set this. Tools that only render the chart can't know that: set it before you upgrade.
clientNamespaces: null

# Names of secrets with tls.crt, tls.key and ca.crt, as cert-manager makes them.
tls:
  # For the client port. Clients log in by password or without: Kubernetes has no certificate to show when it asks for the health.
  client: ""
  # For the peer port: set it at the first installation or never, since the members' URLs stay. Without it only the chart's network policy
  # protects the data, if the network plugin enforces policies. With it a member that has lost its disk is replaced automatically,
  # unless the settings have replace-lost-members: false.
  peer: ""
# More secrets, each a folder /etc/lockstep/NAME: for the keys of auth-token, for example.
secrets: []
# A secret whose entries become variables of the members: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the setting archive.
variablesFrom: ""
# The members' service account, if that gives them a role with access to the archive.
serviceAccountName: ""

# true: a member waits until there is a machine for it alone, so that no machine takes the majority with it. false: if possible.
oneMemberPerNode: true
nodeSelector: {}
tolerations: []
