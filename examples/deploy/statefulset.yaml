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
kind: ServiceAccount
metadata:
  name: conclave-setup
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: conclave-scripts
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
data:
  restore-backup: |
    #!/bin/sh
    # restore-backup [FILE [FLAG...]]: restores a backup, by default this member's newest, as a cluster of one. The waiting members then join it.
    set -eu
    if [ $# = 0 ]; then
      newest=$(ls -t /backups/*.db /backups/*.inc 2>/dev/null | head -n 1)
      set -- "${newest:?/backups has no backup; use another pod, or copy a file there}"
    fi
    echo "Restoring $1"
    exec conclave snapshot restore "$@" --data-dir=/data --name="$NAME" --initial-advertise-peer-urls="$PEER_URL" \
      --initial-cluster="$NAME=$PEER_URL" --initial-cluster-token="restored-$(date +%s)"
  setup.mjs: |
    // Creates the passwords and CAs that do not exist yet, issues new certificates, and records that the cluster has formed.
    import { execFileSync } from "node:child_process";
    import { randomBytes } from "node:crypto";
    import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
    import { setTimeout as sleep } from "node:timers/promises";
    const { name, passwords, authorities } = JSON.parse(process.argv[2]);
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
    const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
    const account = (file) =>
      readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, "utf8");
    const namespace = `namespaces/${account("namespace")}`;
    const secrets = `api/v1/${namespace}/secrets`;
    const configMaps = `api/v1/${namespace}/configmaps`;
    /** Returns null if a GET finds nothing. After any other failure, Kubernetes runs the script again. */
    async function request(method, path, body) {
      const response = await fetch(`${server}/${path}`, {
        method,
        headers: { authorization: `Bearer ${account("token")}`, "content-type": "application/json" },
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(30_000),
      });
      const result = await response.json();
      if (method === "GET" && response.status === 404) return null;
      if (!response.ok) throw new Error(`${method} ${path}: ${result.message}`);
      return result;
    }
    async function create(collection, objectName, { ownerReferences, ...fields }) {
      const metadata = { name: objectName, labels: { app: name }, ownerReferences };
      await request("POST", collection, { metadata, ...fields });
      console.log(`created ${objectName}`);
    }
    async function issue(authority, certificates) {
      const directory = mkdtempSync("/tmp/certificates-");
      const read = (file) => readFileSync(`${directory}/${file}`, "base64");
      const pair = (file) => ({ "tls.crt": read(`${file}.crt`), "tls.key": read(`${file}.key`) });
      const [stored, ...issued] = await Promise.all(
        [authority, ...certificates.map(({ secret }) => secret)].map((secret) =>
          request("GET", `${secrets}/${secret}`),
        ),
      );
      if (stored !== null) {
        writeFileSync(`${directory}/ca.crt`, stored.data["tls.crt"], "base64");
        writeFileSync(`${directory}/ca.key`, stored.data["tls.key"], "base64");
      } else if (issued.some((secret) => secret !== null)) {
        throw new Error(
          `the Secret ${authority} is missing; restore it, because clients trust that CA`,
        );
      }
      const names = certificates.map(({ commonName, hosts }) =>
        hosts.length === 0 ? commonName : `${commonName}=${hosts.join()}`,
      );
      execFileSync("conclave", ["certs", directory, ...names]);
      const type = "kubernetes.io/tls";
      if (stored === null) await create(secrets, authority, { type, data: pair("ca") });
      for (const [index, { secret, commonName }] of certificates.entries()) {
        const data = { ...pair(commonName), "ca.crt": read("ca.crt") };
        if (issued[index] === null) await create(secrets, secret, { type, data });
        else await request("PUT", `${secrets}/${secret}`, { ...issued[index], data });
      }
    }
    for (const secret of passwords) {
      if ((await request("GET", `${secrets}/${secret}`)) !== null) continue;
      const password = randomBytes(24).toString("hex");
      await create(secrets, secret, { stringData: { password } });
    }
    for (const [authority, certificates] of Object.entries(authorities)) {
      await issue(authority, certificates);
    }
    if ((await request("GET", `${configMaps}/${name}-state`)) === null) {
      console.log("waiting for a member to become ready");
      const statefulSet = `apis/apps/v1/${namespace}/statefulsets/${name}`;
      while (!(await request("GET", statefulSet))?.status.readyReplicas) await sleep(1_000);
      // The record is deleted with the release, so that a new installation can form a new cluster. The Secrets stay, like the volumes.
      const { apiVersion, kind, metadata } = await request("GET", `${configMaps}/${name}-scripts`);
      await create(configMaps, `${name}-state`, {
        ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid }],
        data: { "initial-cluster-state": "existing" },
      });
    }
  start-member: |
    #!/bin/sh
    # Runs `conclave serve`. Once the cluster has formed, a member without data first waits until it can join, or until a backup is restored.
    set -eu
    trap 'exit 0' TERM
    is_listed() {
      members=$(conclave member list) || return 1
      case $members in
        *"$PEER_URL"*) ;;
        *) conclave member add "$NAME" --peer-urls="$PEER_URL" >/dev/null ;;
      esac
    }
    if [ "${ETCD_INITIAL_CLUSTER_STATE:-new}" = existing ]; then
      until [ -e /data/member/identity ] || is_listed; do
        echo "$NAME has no data and cannot join the other members yet. If all data is lost, run restore-backup in one pod." >&2
        sleep 2
      done
      # `kubectl scale` adds pods without changing the list.
      case ,$ETCD_INITIAL_CLUSTER in
        *",$NAME="*) ;;
        *) ETCD_INITIAL_CLUSTER=$ETCD_INITIAL_CLUSTER,$NAME=$PEER_URL ;;
      esac
    fi
    exec conclave serve "$@"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: conclave-setup
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
rules:
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [conclave], verbs: [get] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [conclave-state, conclave-scripts], verbs: [get] }
  - { apiGroups: [""], resources: [configmaps], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: conclave-setup
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: conclave-setup }
subjects:
  - { kind: ServiceAccount, name: conclave-setup }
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
            # "existing" once the cluster has formed. From then on, members with empty volumes cannot form another.
            - name: ETCD_INITIAL_CLUSTER_STATE
              valueFrom:
                configMapKeyRef: { name: conclave-state, key: initial-cluster-state, optional: true }
            # For `conclave` commands in the container.
            - name: ETCDCTL_ENDPOINTS
              value: http://conclave-members:2379
          command: [/opt/scripts/start-member]
          args:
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
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# A Job cannot be changed, so its name contains a hash of its specification.
apiVersion: batch/v1
kind: Job
metadata:
  name: conclave-setup-9d74e2da
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "conclave"
spec:
  backoffLimit: 20
  template:
    metadata:
      labels:
        app.kubernetes.io/name: conclave
        app.kubernetes.io/instance: "conclave"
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
      serviceAccountName: conclave-setup
      restartPolicy: OnFailure
      containers:
        - name: setup
          image: "conclave:local"
          imagePullPolicy: IfNotPresent
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 256Mi }
          env:
            - name: PATH
              value: /opt/scripts:/opt/conclave/node_modules/.bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            - name: NODE_EXTRA_CA_CERTS
              value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
          command: [node, /opt/scripts/setup.mjs]
          args:
            - '{"authorities":{},"name":"conclave","passwords":[]}'
          volumeMounts:
            - { name: scripts, mountPath: /opt/scripts }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: scripts
          configMap: { name: conclave-scripts }
        - name: tmp
          emptyDir: { medium: Memory }
