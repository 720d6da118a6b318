# Number of nodes: 1, or an odd number from 3. New pods join by themselves. Before you decrease it, read
# docs/kubernetes.md#scale.
replicas: 3

image:
  repository: nacre # where the nodes pull the image, such as registry.example.com/nacre
  tag: "" # default: appVersion of the chart
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Further settings of the server, by the names in docs/reference/settings.md, such as history-retention: 60.
settings: {}
# Variables of the container. Use them for passwords, such as
# - {name: NACRE_SMTP_PASSWORD, valueFrom: {secretKeyRef: {name: smtp, key: password}}}
extraEnv: []
extraEnvFrom: []
# Files for settings such as tls-cert-file and ldap-ca-file
extraVolumes: []
extraVolumeMounts: []

cluster:
  # Secret with the cluster key under the name "key". Without it, the chart creates a key and keeps it,
  # also when you uninstall. Required with "helm template" and GitOps tools, which can't read the existing key.
  existingSecret: ""
  # Confirms that only this many members are left, if you lower replicas by half or more.
  shrunkTo: 0
  # Lets this revision of the release restart pods while others are down, although writes pause. The refusal names the number.
  forceRevision: 0

admin:
  # Secret with the first password of the user nacos under the name "password". Without it, the log of the first
  # start has a link to set the password.
  existingSecret: ""

mysql:
  # Store everything in MySQL instead of the volumes.
  enabled: false
  # Secret with the data source under the name "dsn": user:password@tcp(host:3306)/database
  existingSecret: ""

postgres:
  # Store everything in PostgreSQL instead of the volumes.
  enabled: false
  # Secret with the URL under the name secretKey: postgres://user:password@host:5432/database
  existingSecret: ""
  secretKey: url

persistence:
  size: 10Gi # to raise it later, see docs/kubernetes.md#enlarge-a-volume
  storageClass: "" # default: that of the cluster

# A separate volume for scheduled backups, mounted at /backups. Without one, they are lost with the data's volume.
backups:
  # Gives each pod a second volume of this size, such as 10Gi. To add it later, see docs/kubernetes.md#backup-volume
  size: ""
  storageClass: ""
  # Or a claim that all pods share. Pods on several machines need the access mode ReadWriteMany.
  existingClaim: ""

service:
  type: ClusterIP
  # Port of HTTP on the machines. gRPC gets the one 1000 above, as SDKs expect. Default for the type NodePort: 30848.
  nodePort: 0
  # Keeps applications away, for example until an empty cluster is restored.
  paused: false
  annotations: {}

ingress:
  enabled: false
  className: ""
  # ingress-nginx refuses imports and restores above 1 MB, unless you set nginx.ingress.kubernetes.io/proxy-body-size: "0".
  annotations: {}
  host: nacre.example.com
  tlsSecret: "" # Secret with the certificate; empty for no TLS
  # Set this to the networks of the ingress controller's pods, such as [10.244.0.0/16]. They may name the user's address.
  trustedProxies: []

# The memory limit also limits the garbage collector.
resources:
  requests: {cpu: 250m, memory: 512Mi}
  limits: {memory: 2Gi}

# These two need the Prometheus Operator. Set the labels that your Prometheus selects, such as {release: prometheus}.
podMonitor:
  enabled: false
  # Secret with an API token under the name "token": see docs/kubernetes.md#monitor
  existingSecret: ""
  labels: {}
  tlsConfig: {} # scrapes over HTTPS, which the setting tls-only requires
prometheusRule:
  # The alert rules cover all Nacre servers that a Prometheus scrapes, so enable them in one release only.
  enabled: false
  labels: {}

# An existing service account. Nacre doesn't use the Kubernetes API, so the token isn't mounted.
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
# Default: runAsUser, runAsGroup and fsGroup 65532. With {runAsNonRoot: true}, the platform chooses them, as OpenShift requires.
podSecurityContext: {}
nodeSelector: {}
tolerations: []
# Default: nodes on different machines if possible
affinity: {}
# Without a labelSelector, a constraint applies to this release's pods. For example:
# - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}
topologySpreadConstraints: []
