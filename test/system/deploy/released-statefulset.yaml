# Three members on Kubernetes: kubectl apply -f statefulset.yaml
# Clients in the cluster connect to http://conclave:2379.
apiVersion: v1
kind: Service
metadata:
  name: conclave
spec:
  selector: { app: conclave }
  ports:
    - { name: client, port: 2379 }
---
# The members resolve each other's names before they are ready. The names are stable, but the addresses change at each start.
apiVersion: v1
kind: Service
metadata:
  name: conclave-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: conclave }
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
---
# A node drain evicts one member at a time, and waits until it is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: conclave
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: conclave }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: conclave
spec:
  serviceName: conclave-members
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: conclave }
  template:
    metadata:
      labels: { app: conclave }
    spec:
      # On SIGTERM a member transfers the leadership first, and stops in about a second.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: conclave }
      containers:
        - name: conclave
          image: conclave
          env:
            - name: NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
          args:
            - serve
            - --name=$(NAME)
            - --data-dir=/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(NAME).conclave-members:2379
            # HTTP requests may use these names, besides the advertised one and IP addresses.
            - --host-whitelist=conclave,conclave.$(NAMESPACE),conclave.$(NAMESPACE).svc,conclave.$(NAMESPACE).svc.cluster.local,$(NAME).conclave-members.$(NAMESPACE).svc.cluster.local
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(NAME).conclave-members:2380
            # A member whose volume was lost rejoins automatically as a new member.
            - --rejoin-without-data
            - --initial-cluster=conclave-0=http://conclave-0.conclave-members:2380,conclave-1=http://conclave-1.conclave-members:2380,conclave-2=http://conclave-2.conclave-members:2380
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
          startupProbe:
            httpGet: { path: /livez, port: client }
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /livez, port: client }
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: client }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
