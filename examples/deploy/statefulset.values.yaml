# Only for a cluster that was created from the statefulset.yaml of 2.0.0 or earlier. These values keep its addresses and volumes.
# It has no TLS, users or backups: every pod can read and write all keys, and it starts empty if all volumes are lost.
image: { repository: conclave, tag: local }
# A Job cannot be applied again with another image, and many users may not create Roles.
setupJob: false
readinessDelaySeconds: 0
resources:
  requests: { cpu: 100m, memory: 512Mi }
  limits: null
spread: { nodes: preferred }
tls: { source: none }
auth: { enabled: false }
compactionRetention: ""
backups: { enabled: false }
# Without certificates, only this keeps other pods from acting as members.
networkPolicy: { enabled: true }
