/** Runs the documented commands with the real Helm, kubectl, API server and controllers, in namespaces with the `restricted` policy. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { parse } from "yaml";
import { eventually } from "../../support/eventually.ts";
import { Network, separateHosts } from "../../support/hosts/network.ts";
import { ControlPlane } from "../../support/kubernetes.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { type CommandResult, runCommand } from "../../support/run-command.ts";
import {
  builtClient,
  helm,
  kubeApiserver,
  kubectl,
  missingOf,
  openssl,
} from "../../support/tools.ts";
import { DEPLOY, IMAGE_USER, ROOT } from "./image.ts";
import { Kubelet, PATIENCE_MS } from "./kubelet.ts";

const CONTROLLERS = [
  "statefulset",
  "job",
  "serviceaccount",
  "garbagecollector",
  "pvc-protection",
  "root-ca-cert-publisher",
];
const TIMEOUT_MS = 4 * PATIENCE_MS;
const INSTALL = "helm install conclave examples/deploy/chart --set image.repository=conclave --set";
const missing = missingOf([separateHosts, kubeApiserver, helm, kubectl, openssl, builtClient]);

const patiently = <T>(attempt: () => T | Promise<T>): Promise<T> =>
  eventually(attempt, PATIENCE_MS, 400);

const cleanup: AsyncDisposable[] = [];
let plane: ControlPlane;
let network: Network;
let kubelet: Kubelet;
let namespace: string;

/** On a busy machine, `conclave` may give up connecting before it has sent its request. */
function exec(pod: string, command: readonly string[]): Promise<CommandResult> {
  return patiently(async () => {
    const result = await kubelet.exec(pod, command);
    expect(result.stderr).not.toContain("no server answers: no response from");
    return result;
  });
}

async function attempt(line: string): Promise<CommandResult> {
  const [program, ...args] = line.split(/ +/);
  if (args[0] === "exec") return exec(args[1]!, args.slice(3));
  const paths = args.map((arg) => (arg.startsWith("examples/") ? join(ROOT, arg) : arg));
  const env = { KUBECONFIG: plane.kubeconfig, HOME: network.directory };
  const { path } = { helm, kubectl }[program as "helm" | "kubectl"];
  return runCommand(path, ["--namespace", namespace, ...paths], {
    env: { ...env, PATH: process.env.PATH },
    timeoutMs: PATIENCE_MS,
  });
}

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await attempt(line);
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
  expect(stderr, line).not.toContain("PodSecurity");
  return stdout;
}

/** Runs the commands of a section of the manual, except those of Docker. @returns their output */
async function follow(page: string, heading: string, tag = "v1"): Promise<string> {
  const sections = readFileSync(join(ROOT, "docs/operate", page), "utf8").split(/^#+ /m);
  const section = sections.find((each) => each.startsWith(`${heading}\n`)) ?? "";
  const blocks = [...section.matchAll(/```bash\n([^`]*)```/g)].map(([, block = ""]) => block);
  const script = blocks.join("").replaceAll("$REPOSITORY", "conclave").replaceAll("$TAG", tag);
  const lines = script.split("\n").map((line) => line.replace(/#.*/, "").trim());
  const commands = lines.filter((line) => line !== "" && !line.startsWith("docker "));
  expect(commands, `${page}: ${heading}`).not.toEqual([]);
  let output = "";
  for (const command of commands) output += await run(command);
  return output;
}

const conclave = (args: string, pod = "conclave-0"): Promise<string> =>
  run(`kubectl exec ${pod} -- /opt/conclave/node_modules/.bin/conclave ${args}`);

const memberIds = async (): Promise<string[]> =>
  JSON.parse(await conclave("member list -w json")).map(({ id }: { id: string }) => id);

const get = <T>(path: string): Promise<T> =>
  plane.call("GET", `/api/v1/namespaces/${namespace}/${path}`);

const secret = async (name: string) =>
  (await get<{ data: Record<string, string> }>(`secrets/${name}`)).data;

/** Waits until all pods are current and ready, and every Job has finished. */
async function settled(members: number): Promise<void> {
  interface Workload {
    readonly metadata: { readonly generation: number; readonly deletionTimestamp?: string };
    readonly status: { readonly succeeded?: number; readonly updateRevision?: string };
  }
  await patiently(async () => {
    const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/conclave`;
    const { metadata, status } = await plane.call<Workload>("GET", path);
    expect(status).toMatchObject({ observedGeneration: metadata.generation });
    const { items } = await get<{ items: Workload[] }>("pods?labelSelector=app%3Dconclave");
    const ready = {
      metadata: { labels: { "controller-revision-hash": status.updateRevision } },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    };
    expect(items).toMatchObject(Array(members).fill(ready));
    expect(items.filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
    const jobs = await plane.call<{ items: Workload[] }>(
      "GET",
      `/apis/batch/v1/namespaces/${namespace}/jobs`,
    );
    for (const job of jobs.items) expect(job.status.succeeded).toBe(1);
  });
}

async function enter(name: string): Promise<void> {
  namespace = name;
  const labels = {
    "pod-security.kubernetes.io/enforce": "restricted",
    "pod-security.kubernetes.io/warn": "restricted",
  };
  await plane.call("POST", "/api/v1/namespaces", { metadata: { name, labels } });
  await patiently(() => get("serviceaccounts/default"));
  kubelet.failures.length = 0;
  const start = kubelet.lines.length;
  onTestFailed(() =>
    console.error(
      [
        ...kubelet.lines
          .slice(start)
          .filter((line) => !/^app: wrote|took too long/.test(line))
          .slice(-150),
        ...kubelet.failures,
      ].join("\n"),
    ),
  );
}

/** Starts a pod with the variables and the code from the chart's notes, which then writes once a second. */
async function startApplication(notes: string): Promise<void> {
  const code = `${/^ {2}import [\s\S]*^ {2}\}\);/m.exec(notes)![0]}
    await client.kv.put("greeting", "hello");
    for (;; await new Promise((resolve) => setTimeout(resolve, 1000))) {
      console.log(await client.kv.put("beat", "1").then(() => "wrote", String));
    }`;
  const [, secretName, mountPath] = /Mount the Secret (\S+) at (\S+)\./.exec(notes) ?? [];
  await plane.call("POST", `/api/v1/namespaces/${namespace}/pods`, {
    metadata: { name: "app" },
    spec: {
      securityContext: {
        runAsNonRoot: true,
        runAsUser: IMAGE_USER,
        fsGroup: IMAGE_USER,
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          name: "app",
          image: "app",
          command: ["node", "--input-type=module", "--eval", code],
          ...parse(/^ {2}env:\n( {4}.*\n)+/m.exec(notes)![0]),
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
          volumeMounts: secretName ? [{ name: "tls", mountPath }] : [],
        },
      ],
      volumes: secretName ? [{ name: "tls", secret: { secretName } }] : [],
    },
  });
  await applicationWrites();
}

async function printed(line: RegExp, start = kubelet.lines.length): Promise<void> {
  await patiently(() =>
    expect(kubelet.lines.slice(start)).toContainEqual(expect.stringMatching(line)),
  );
}

const applicationWrites = (): Promise<void> => printed(/^app: wrote$/);

/** The fingerprint of the certificate that a member presents to clients. */
async function presented(pod: string): Promise<string> {
  const port = await kubelet.forward(pod, 2379);
  const ca = atob((await secret("conclave-server-tls"))["ca.crt"]!);
  const socket = connect({ host: "127.0.0.1", port, ca, servername: "conclave-members" });
  await once(socket, "secureConnect");
  const { fingerprint } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint;
}

const withoutMembers = (): Promise<void> =>
  patiently(async () => expect(await get("pods?labelSelector=app")).toMatchObject({ items: [] }));

async function removeAll(command = "helm uninstall conclave"): Promise<void> {
  await run("kubectl delete pod app --ignore-not-found");
  await run(command);
  await withoutMembers();
  expect(kubelet.failures).toEqual([]);
}

describe.skipIf(missing !== "")(`Conclave on Kubernetes${missing}`, () => {
  beforeAll(async () => {
    const storage = await ProcessCluster.start({});
    cleanup.push(storage);
    plane = await ControlPlane.create([storage.members[0]!.endpoint]);
    cleanup.push(plane);
    plane.startApiServer();
    network = await Network.create();
    cleanup.push(network);
    await patiently(async () => text(await plane.open("GET", "/readyz")));
    plane.startControllerManager(CONTROLLERS);
    kubelet = new Kubelet(plane, network);
    cleanup.push(kubelet);
  }, TIMEOUT_MS);

  afterAll(async () => {
    for (const each of cleanup.reverse()) await each[Symbol.asyncDispose]();
  }, TIMEOUT_MS);

  test(
    "the default chart serves an application through an upgrade, a renewal, lost volumes and a restore",
    async () => {
      await enter("shop");
      const notes = await follow("production.md", "Kubernetes");
      await settled(3);
      await startApplication(notes);
      const anonymous = await attempt(
        "kubectl exec conclave-0 -- env -u ETCDCTL_USER -u ETCDCTL_PASSWORD conclave get app/greeting",
      );
      expect(anonymous).toMatchObject({ code: 1, stderr: expect.stringContaining("user") });
      await patiently(async () =>
        expect(await run("kubectl exec conclave-2 -- ls /backups")).toMatch(/^conclave-2-.*\.db$/m),
      );

      const permanent = () =>
        Promise.all(
          ["root", "app", "peer-ca", "server-ca"].map((name) => secret(`conclave-${name}`)),
        );
      const [secrets, founders] = [await permanent(), await memberIds()];
      await follow("kubernetes.md", "Upgrade", "v2");
      await settled(3);
      await applicationWrites();
      expect(await permanent()).toEqual(secrets);
      expect(await memberIds()).toEqual(founders);

      const certificate = await presented("conclave-0");
      await run("kubectl create job renew --from=cronjob/conclave-renew");
      await settled(3);
      await kubelet.updateVolumes("conclave-0");
      await patiently(async () => expect(await presented("conclave-0")).not.toBe(certificate));
      await run("kubectl delete job renew");

      await follow("kubernetes.md", "Replace a lost volume");
      await settled(3);
      const ids = await memberIds();
      expect([ids.length, ids.filter((id) => founders.includes(id)).length]).toEqual([3, 2]);
      await conclave("put app/latest unsaved");

      // In a new installation, two members without data are a majority, and the only member that could reject them is down.
      await run("helm uninstall conclave");
      await withoutMembers();
      await run("kubectl delete pvc data-conclave-0 data-conclave-1");
      kubelet.held.add("conclave-2");
      const start = kubelet.lines.length;
      await run(`${INSTALL} image.tag=v2`);
      for (const member of [0, 1]) {
        await printed(new RegExp(`^conclave-${member}: .* has no data`), start);
      }
      kubelet.held.clear();
      await follow("kubernetes.md", "Recover from a lost majority");
      await settled(3);
      expect(await conclave("get app/latest")).toContain("unsaved");
      await applicationWrites();

      await conclave("snapshot save /backups/chosen.db");
      await follow("kubernetes.md", "Restore a backup");
      await settled(3);
      expect(await memberIds()).toHaveLength(3);
      expect(await conclave("get app/greeting", "conclave-2")).toContain("hello");
      await applicationWrites();

      await removeAll();
      expect(await permanent()).toEqual(secrets);
      await run("kubectl delete pvc -l app=conclave");
      await patiently(() => expect(get("configmaps/conclave-state")).rejects.toThrow("NotFound"));
    },
    TIMEOUT_MS,
  );

  test(
    "one member that requires client certificates grows to three, under an arbitrary user ID",
    async () => {
      await enter("growing");
      const user = ["runAsUser", "fsGroup"].map((key) => `podSecurityContext.${key}=1000660000`);
      const notes = await run(
        `${INSTALL} image.tag=v1,replicas=1,tls.requireClientCertificates=true,${user.join()}`,
      );
      await settled(1);
      await startApplication(notes);
      const uncertified = await attempt(
        "kubectl exec conclave-0 -- env -u ETCDCTL_CERT -u ETCDCTL_KEY conclave get app/greeting",
      );
      expect(uncertified).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("certificate"),
      });

      await follow("kubernetes.md", "Grow from one member to three");
      await settled(3);
      expect(await memberIds()).toHaveLength(3);
      await applicationWrites();

      const upgrade = "helm upgrade conclave examples/deploy/chart --reset-then-reuse-values --set";
      expect((await attempt(`${upgrade} replicas=1`)).stderr).toContain(
        "would stop some of the 3 members",
      );
      expect(
        (await attempt(`${upgrade} tls.source=none,tls.requireClientCertificates=false`)).stderr,
      ).toContain("cannot be changed to or from none");
      await removeAll();
    },
    TIMEOUT_MS,
  );

  test(
    "the released StatefulSet keeps its members and keys under the current one, which can be scaled",
    async () => {
      await enter("plain");
      await run(`kubectl apply -f ${join(import.meta.dirname, "released-statefulset.yaml")}`);
      await settled(3);
      await conclave("put greeting hello");
      const founders = await memberIds();
      await follow("kubernetes.md", "Without Helm");
      await settled(3);
      expect(await memberIds()).toEqual(founders);
      await run("kubectl scale statefulset conclave --replicas=4");
      await settled(4);
      expect(await memberIds()).toHaveLength(4);
      expect(await conclave("get greeting")).toContain("hello");
      await removeAll("kubectl delete -f examples/deploy/statefulset.yaml");
    },
    TIMEOUT_MS,
  );

  test(
    "the API server accepts the longest release name, with optional settings",
    async () => {
      await enter("long");
      const values = join(network.directory, "values.json");
      writeFileSync(
        values,
        JSON.stringify({
          image: { repository: "conclave", digest: `sha256:${"0".repeat(64)}` },
          imagePullSecrets: [{ name: "registry" }],
          replicas: 7,
          storage: { className: "fast" },
          spread: { zones: "required" },
          auth: { rootSecret: "own" },
          extraArgs: ["--log-level=warn"],
          podAnnotations: { team: "shop" },
          nodeSelector: { pool: "system" },
          tolerations: [{ key: "system", operator: "Exists" }],
          priorityClassName: "high",
        }),
      );
      const manifest = join(network.directory, "manifest.yaml");
      writeFileSync(
        manifest,
        await run(`helm template 1.${"x".repeat(51)} ${join(DEPLOY, "chart")} -f ${values}`),
      );
      expect(await run(`kubectl apply --dry-run=server -f ${manifest}`)).toMatch(
        /^cronjob.batch\/conclave-1-x+-\w{8}-renew created/m,
      );
    },
    TIMEOUT_MS,
  );
});
