# Settings marked "fixed" cannot be changed after the installation. docs/operate/kubernetes.md has the procedures.

# No image is published. Build examples/deploy/Dockerfile, push it, and set the repository and a tag or digest. A digest takes precedence.
image:
  repository: ""
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Fixed. The name of the objects, NAME below. Default: the release name, followed by "-conclave" unless it contains that word.
fullnameOverride: ""

# 1, 3, 5 or 7. New members join automatically.
replicas: 3

# A restarted pod has a new address. Upgrades and node drains wait this long before the next pod, so that DNS caches have expired.
readinessDelaySeconds: 30

# A member stops within seconds, but its pod is replaced only when sidecars and debug containers
# have ended too. They are killed after this time.
terminationGracePeriodSeconds: 30

# A hook refuses an upgrade that would stop a second member. It needs a Role. Default: the value of setupJob.
upgradeCheck: null

# Listen on IPv6. Set this if IPv6 is the cluster's only or first address family.
ipv6: false

# A Job creates the passwords and CAs, and keeps members with empty volumes from forming a second cluster. It needs a Role.
setupJob: true

# A member sizes its buffers by the memory limit. A CPU limit would delay heartbeats.
resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 1Gi }

# Fixed. An empty class selects the default class.
storage:
  size: 10Gi
  className: ""
  # Only for one member. More members use the claims data-NAME-0, data-NAME-1 and so on if they exist.
  existingClaim: ""

# Whether the members must run on different nodes and in different zones: required or preferred.
spread:
  nodes: required
  zones: preferred

tls:
  # generated: two CAs are created for ten years, and the certificates that they issue are renewed monthly.
  # cert-manager: cert-manager issues and renews the certificates.
  # existing: peerSecret and serverSecret.
  # none: no TLS. A cluster cannot be changed to or from none.
  source: generated
  # generated: the numbers of the trusted CAs. The first issues the certificates. Change them only as the manual describes.
  authorities: [1]
  # cert-manager: the issuer of the certificate that clients see, as { name, kind }. Default: a new CA. Members always have their own CA.
  issuerRef: {}
  # existing: Secrets with tls.crt, tls.key and ca.crt, from two different CAs, for server and client authentication. The peer certificate
  # must name each NAME-N.NAME-members. The server certificate must name NAME-members, NAME-members.NAMESPACE.svc and each
  # NAME-N.NAME-members.NAMESPACE.svc.
  peerSecret: ""
  serverSecret: ""
  # Clients must also present a certificate from the server's CA. Unless the source is existing, the Secret NAME-client-tls has one.
  requireClientCertificates: false

# The users are created once, before the first request. Manage them with `conclave user` afterwards.
auth:
  enabled: true
  # The application's user, and the keys that it may read and write.
  username: app
  prefix: app/
  # Your own Secrets with the key "password". Default: NAME-root and NAME-app are created with random passwords.
  rootSecret: ""
  appSecret: ""

# How long the history of the keys is kept. Empty: as long as space permits.
compactionRetention: 1h

# Each member writes backups to a second volume. `enabled` and `storage` are fixed.
backups:
  enabled: true
  fullInterval: 24h
  incrementalInterval: 15m
  keep: 7
  storage:
    size: 20Gi
    className: ""
    # One claim that all members share. With several nodes, it must be ReadWriteMany.
    existingClaim: ""
  # An rclone destination outside the cluster, such as ":s3:BUCKET/PATH". Put rclone's variables into extraEnvVarsSecret.
  copyTo: ""

# A ServiceMonitor and a PrometheusRule for the Prometheus Operator, with the labels that your Prometheus selects.
monitoring:
  enabled: false
  labels: {}
  # A Secret with the keys `username` and `password`, with which Prometheus signs in. The metrics name only the services that this user may read.
  # The metrics port has no TLS, so do not use a user that may write.
  credentialsSecret: ""

# Further flags of `conclave serve`.
extraArgs: []

# On OpenShift, the user and group IDs are omitted, because it assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Gives the group access to all files at each start, so that the user ID can change.
  fsGroupChangePolicy: Always
  seccompProfile: { type: RuntimeDefault }
# Merged into a context with a read-only root and no privileges.
containerSecurityContext: {}

# For all objects, except the volume claims and the Secrets that the Job creates.
commonLabels: {}
commonAnnotations: {}
# For the members' pods.
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""

# The members' service account. Default: that of the namespace, or NAME if it is created. Only --auth-jwks needs its token.
serviceAccount:
  create: false
  name: ""
  annotations: {}
automountServiceAccountToken: false

# The Service NAME, which has one address. An empty type is ClusterIP.
service:
  type: ""
  annotations: {}

# Only members reach the peer port, and all pods reach the metrics port.
networkPolicy:
  enabled: false
  # If false, only pods of this namespace with the label NAME-client: "true" reach the client port.
  allowExternal: true
  extraIngress: []

# These values have Kubernetes' formats, and may contain templates.
# A podAntiAffinity replaces spread.nodes, and constraints replace spread.zones.
affinity: {}
topologySpreadConstraints: []
extraEnvVars: []
# The names of a ConfigMap and a Secret whose keys become variables.
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []
initContainers: []
# Sidecars share the process namespace of the member, and should exit on SIGTERM.
sidecars: []
# Further objects.
extraDeploy: []
