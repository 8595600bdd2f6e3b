# Generated from the chart and statefulset.values.yaml by generate.mjs.
# Three members without TLS, users or backups. Replace the image, then run: kubectl apply -f statefulset.yaml
# Clients in the namespace connect to http://conclave-members:2379. For production, install the chart instead.
---
# A node drain evicts one member at a time, and waits until it is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: conclave
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: conclave }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: conclave-scripts
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
data:
  start-member: |
    #!/bin/sh
    # Runs `conclave` with the arguments. If the cluster exists, a member without data first waits until it can join, or a backup is restored.
    set -eu
    trap 'exit 0' TERM
    can_join() {
      # Unlike the list, a read needs a majority.
      conclave get health >/dev/null || return 1
      members=$(conclave member list) || return 1
      case $members in
        *"$PEER_URL"*) ;;
        *) conclave member add "$NAME" --peer-urls="$PEER_URL" >/dev/null ;;
      esac
    }
    # An operator requests this after the majority is lost. It is refused while another member is running.
    if [ -e /data/member/recover ]; then
      conclave recover --data-dir=/data || echo "$NAME was not recovered, and starts as before." >&2
      rm /data/member/recover
    fi
    # `kubectl scale` adds pods without changing the list.
    case ,$ETCD_INITIAL_CLUSTER in
      *",$NAME="*) ;;
      *) export ETCD_INITIAL_CLUSTER="$ETCD_INITIAL_CLUSTER,$NAME=$PEER_URL" ETCD_INITIAL_CLUSTER_STATE=existing ;;
    esac
    if [ "${ETCD_INITIAL_CLUSTER_STATE:-new}" = existing ]; then
      until [ -e /data/member/identity ] || can_join; do
        echo "$NAME has no data and cannot join the other members yet. If their majority is lost, recover one of them, or restore a backup." >&2
        sleep 2
      done
    fi
    exec conclave "$@"
---
# One address in front of the ready members, for clients that cannot use several.
apiVersion: v1
kind: Service
metadata:
  name: conclave
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
spec:
  selector: { app: conclave }
  ports:
    - { name: client, port: 2379 }
---
# Resolves to every member, which lets the SDK fail over. The members need each other's names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: conclave-members
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
    app: conclave
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: conclave }
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
    - { name: metrics, port: 2381 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: conclave
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
spec:
  serviceName: conclave-members
  replicas: 3
  # No member is ready until a majority is running.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: conclave }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: conclave
        app.kubernetes.io/instance: "conclave"
        app: conclave
    spec:
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      automountServiceAccountToken: false
      # On SIGTERM a member transfers the leadership first, and stops in about a second.
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: conclave }
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: conclave }
      containers:
        - name: conclave
          image: "conclave:local"
          imagePullPolicy: IfNotPresent
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
          env:
            - name: PATH
              value: /opt/scripts:/opt/conclave/node_modules/.bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            - name: NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: PEER_URL
              value: http://$(NAME).conclave-members:2380
            - name: ETCD_INITIAL_CLUSTER
              value: conclave-0=http://conclave-0.conclave-members:2380,conclave-1=http://conclave-1.conclave-members:2380,conclave-2=http://conclave-2.conclave-members:2380
            # For `conclave` commands in the container.
            - name: ETCDCTL_ENDPOINTS
              value: http://conclave-members:2379
          command: [/opt/scripts/start-member]
          args:
            - serve
            - --name=$(NAME)
            - --data-dir=/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(NAME).conclave-members.$(NAMESPACE).svc:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=$(PEER_URL)
            # Probes and metrics need no certificate on this port, which gives no access to keys.
            - --listen-metrics-urls=http://0.0.0.0:2381
            # HTTP requests may use these names, besides the advertised one and IP addresses.
            - --host-whitelist=$(NAME).conclave-members,$(NAME).conclave-members.$(NAMESPACE).svc.cluster.local,conclave,conclave.$(NAMESPACE),conclave.$(NAMESPACE).svc,conclave.$(NAMESPACE).svc.cluster.local,conclave-members,conclave-members.$(NAMESPACE),conclave-members.$(NAMESPACE).svc,conclave-members.$(NAMESPACE).svc.cluster.local
            # A member whose volume was lost has forgotten its votes, so it rejoins as a new member.
            - --rejoin-without-data
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          # Allows an hour, because a member without data waits for the others or for a restore.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: scripts, mountPath: /opt/scripts }
      volumes:
        # The modes are decimal: 365 is 0555, and 288 is 0440.
        - name: scripts
          configMap: { name: conclave-scripts, defaultMode: 365 }
  # The API server adds apiVersion and kind, which Argo CD would report as a difference.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
