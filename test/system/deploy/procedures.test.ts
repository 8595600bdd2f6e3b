// @module-tag deploy
// @module-tag needs/kubelet

/**
 * Runs the documented commands with Helm and kubectl on real Kubernetes, in namespaces with the
 * `restricted` policy.
 */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { type Client, connect as connectClient } from "@conclave/client";
import { afterAll, beforeAll, describe, expect, onTestFailed, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { builtRelease, isInHistory, releaseFolder } from "../../support/built-release.ts";
import type { ControlPlane } from "../../support/kubernetes.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import type { CommandResult } from "../../support/run-command.ts";
import { builtClient, helm, kubectl, missingOf, rclone, seaweedfs } from "../../support/tools.ts";
import { startBucket } from "./bucket.ts";
import { EXTENSIONS } from "./extension-values.ts";
import { DEPLOY, IMAGE_USER, ROOT } from "./image.ts";
import { CLUSTER_TOOLS, Cluster, patiently } from "./kubernetes/cluster.ts";
import type { ContainerRecord } from "./kubernetes/container-record.ts";
import { ctr } from "./kubernetes/node-programs.ts";
import { ADDRESSES, PATIENCE_MS, type Sandbox } from "./kubernetes/sandbox.ts";

const TIMEOUT_MS = 10 * PATIENCE_MS;
/** The cluster has no DNS cache, so the members need no delay. */
const INSTALL =
  "helm install conclave examples/deploy/chart --set image.repository=conclave,image.tag=v1,readinessDelaySeconds=0";
const UPGRADE = "helm upgrade conclave examples/deploy/chart --reset-then-reuse-values --set";
const READY = { type: "Ready", status: "True" };
const missing = missingOf([...CLUSTER_TOOLS, helm, builtClient]);

let cluster: Cluster;
let plane: ControlPlane;
let sandbox: Sandbox;
let record: ContainerRecord;
let namespace: string;

interface Pod {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string };
  readonly status: { readonly podIP: string };
}

const running = (name: string): Promise<Pod> =>
  patiently(async () => {
    const pod = await get<Pod>(`pods/${name}`);
    expect(pod.metadata.deletionTimestamp, name).toBeUndefined();
    expect(pod.status, name).toMatchObject({ containerStatuses: [{ state: { running: {} } }] });
    return pod;
  });

/** @returns a local port */
const forward = async (pod: string, port: number): Promise<number> =>
  sandbox.forward((await running(pod)).status.podIP, port);

/**
 * @param line one command, or two with a pipe between them
 * @param more arguments of the first that contain spaces
 */
async function attempt(line: string, ...more: readonly string[]): Promise<CommandResult> {
  const [first = "", second] = line.split(" | ");
  const result = await execute(first, more);
  return second === undefined || result.code !== 0 ? result : execute(second, [], result.stdout);
}

async function execute(line: string, more: readonly string[], input = ""): Promise<CommandResult> {
  const [program, ...args] = line.replaceAll('"', "").split(/ +/);
  if (args[0] === "exec") await running(args[1]!);
  const paths = args.map((arg) =>
    arg.startsWith("examples/")
      ? join(ROOT, arg)
      : arg.replace("=bucket.env", `=${sandbox.file("bucket.env")}`),
  );
  const { path } = { helm, kubectl }[program as "helm" | "kubectl"];
  const command = [path, "--namespace", namespace, ...paths, ...more];
  return sandbox.run(command, { KUBECONFIG: plane.kubeconfig }, input);
}

/** @returns the directory that contains the chart of a release */
function releasedChart(commit: string): string {
  const directory = mkdtempSync(sandbox.file("released-"));
  const input = execFileSync("git", ["archive", `${commit}:examples/deploy`, "chart"], {
    cwd: ROOT,
  });
  execFileSync("tar", ["-x", "-C", directory], { input });
  return directory;
}

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await attempt(line);
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
  expect(stderr, line).not.toContain("PodSecurity");
  return stdout;
}

/** The commands of a section of the manual, except those of Docker. */
function commandsOf(
  heading: string,
  variables: Readonly<Record<string, string>> = {},
  page = "kubernetes.md",
): string[] {
  const sections = readFileSync(join(ROOT, "docs/operate", page), "utf8").split(/^#+ /m);
  const section = sections.find((each) => each.startsWith(`${heading}\n`)) ?? "";
  const blocks = [...section.matchAll(/```bash\n([^`]*)```/g)].map(([, block = ""]) => block);
  const values: Record<string, string> = { REPOSITORY: "conclave", TAG: "v1", ...variables };
  const script = blocks.join("").replaceAll(/\$([A-Z]+)/g, (all, name) => values[name] ?? all);
  const lines = script.split("\n").map((line) => line.replace(/#.*|&&$/, "").trim());
  const commands = lines.filter((line) => line !== "" && !line.startsWith("docker "));
  expect(commands, `${page}: ${heading}`).not.toEqual([]);
  return commands;
}

/** Stops at the first command that fails. @returns their output */
async function runAll(commands: readonly string[]): Promise<string> {
  let output = "";
  for (const command of commands) output += await run(command);
  return output;
}

const follow = (...section: Parameters<typeof commandsOf>): Promise<string> =>
  runAll(commandsOf(...section));

async function refused(line: string, message: string): Promise<void> {
  const { code, stderr } = await attempt(line);
  expect(stderr, line).toContain(message);
  expect(code, line).not.toBe(0);
}

/** Connects to one pod as `conclave` in that pod would, but without that command's time limit. */
async function through<T>(pod: string, use: (client: Client) => Promise<T>): Promise<T> {
  const address = `127.0.0.1:${await forward(pod, 2379)}`;
  if (namespace === "plain") {
    await using client = await connectClient(address, { timeout: PATIENCE_MS });
    return await use(client);
  }
  const [files, { password = "" }] = [
    await secret("conclave-server-tls"),
    await secret("conclave-root"),
  ];
  const [ca = "", cert = "", key = ""] = ["ca.crt", "tls.crt", "tls.key"].map((name) =>
    atob(files[name]!),
  );
  await using client = await connectClient(`https://${address}`, {
    tls: { ca, cert, key },
    auth: { username: "root", password: atob(password) },
    timeout: PATIENCE_MS,
  });
  return await use(client);
}

const put = (key: string, value: string, pod = "conclave-0") =>
  through(pod, ({ kv }) => kv.put(key, value));
const read = async (key: string) => (await through("conclave-0", ({ kv }) => kv.get(key)))?.text;
const memberIds = async () =>
  (await through("conclave-0", ({ admin }) => admin.members())).map(({ id }) => id);

const get = <T>(path: string): Promise<T> =>
  plane.call("GET", `/api/v1/namespaces/${namespace}/${path}`);

const secret = async (name: string) =>
  (await get<{ data: Record<string, string> }>(`secrets/${name}`)).data;

/** Waits until all pods are current and ready, and every Job has finished. */
async function settled(members: number): Promise<void> {
  interface Workload {
    readonly metadata: {
      readonly name: string;
      readonly generation: number;
      readonly deletionTimestamp?: string;
    };
    readonly status: { readonly succeeded?: number; readonly updateRevision?: string };
  }
  await patiently(async () => {
    const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/conclave`;
    const { metadata, status } = await plane.call<Workload>("GET", path);
    expect(status).toMatchObject({ observedGeneration: metadata.generation });
    const { items } = await get<{ items: Workload[] }>("pods?labelSelector=app%3Dconclave");
    const ready = {
      metadata: { labels: { "controller-revision-hash": status.updateRevision } },
      status: { conditions: expect.arrayContaining([expect.objectContaining(READY)]) },
    };
    expect(items).toMatchObject(Array(members).fill(ready));
    expect(items.filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
    const jobs = await plane.call<{ items: Workload[] }>(
      "GET",
      `/apis/batch/v1/namespaces/${namespace}/jobs`,
    );
    for (const job of jobs.items.filter(({ metadata }) => !metadata.name.includes("-check-")))
      expect(job.status.succeeded).toBe(1);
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
  await cluster.hold(null);
  await cluster.addVolumes(14);
  record.failures.length = 0;
  let described = "";
  // The pods of a failed test would keep their names, and their share of the CPU.
  onTestFinished(async () => {
    namespace = name;
    described = (await attempt("kubectl get pods,events")).stdout.split("\n").slice(-25).join("\n");
    await attempt("kubectl delete statefulset,service,job,pod --all");
  });
  const start = record.lines.length;
  onTestFailed(() =>
    console.error(
      [
        ...record.lines
          .slice(start)
          .filter((line) => !/^app: wrote|took too long/.test(line))
          .slice(-150),
        ...record.failures,
        described,
      ].join("\n"),
    ),
  );
}

/**
 * Starts a pod with the variables and the code from the chart's notes, which then holds a lock and
 * writes a new key every second.
 */
async function startApplication(notes: string): Promise<void> {
  const code = `${/^ {2}import [\s\S]*^ {2}\}\);/m.exec(notes)![0]}
    await client.kv.put("greeting", "hello");
    const { fence, signal } = await client.locks.acquire("payout");
    console.log("fence " + fence);
    signal.onabort = () => console.log("lost the lock");
    process.on("SIGTERM", () => client.close().finally(() => process.exit()));
    for (let count = 0; ; await new Promise((resolve) => setTimeout(resolve, 1000))) {
      const key = "written/" + fence + "/" + count++;
      console.log(await client.kv.put(key, "1").then(() => "wrote " + key, String));
    }`;
  await run("kubectl delete pod app --ignore-not-found");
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
          image: "conclave:v1",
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

async function printed(line: RegExp, start = record.lines.length): Promise<void> {
  await patiently(() =>
    expect(record.lines.slice(start)).toContainEqual(expect.stringMatching(line)),
  );
}

const applicationWrites = (): Promise<void> => printed(/^app: wrote /);

/** The fingerprint of the certificate that a member presents to clients. */
async function presented(pod: string): Promise<string> {
  const port = await forward(pod, 2379);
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
  expect(record.failures).toEqual([]);
}

async function install(name: string, values = "replicas=3"): Promise<string> {
  await enter(name);
  const notes = await run(`${INSTALL},${values}`);
  await settled(values.includes("replicas=1") ? 1 : 3);
  await startApplication(notes);
  return notes;
}

async function waitingForData(start: number, members = [0, 1, 2]): Promise<void> {
  for (const member of members)
    await printed(new RegExp(`^conclave-${member}: .* has no data`), start);
}

/** The pod stays down until `cluster.hold(null)`. */
async function takeDown(pod: string): Promise<void> {
  await cluster.hold(pod);
  await run(`kubectl delete pod ${pod}`);
}

/** Every procedure must leave a cluster that survives a rolling restart, and then the loss of a member. */
async function survivesRestartAndLoss(members = 3): Promise<void> {
  await settled(members);
  const ids = await memberIds();
  expect(ids).toHaveLength(members);
  await run("kubectl rollout restart statefulset conclave");
  await settled(members);
  await takeDown("conclave-0");
  await put("survived", "yes", "conclave-1");
  await cluster.hold(null);
  await settled(members);
  expect(await memberIds()).toEqual(ids);
}

const podIds = (...names: readonly string[]): Promise<string[]> =>
  Promise.all(names.map(async (name) => (await running(name)).metadata.uid));

/** The keys of the latest application's acknowledged writes. */
const acknowledged = (): readonly string[] =>
  record.lines
    .slice(record.lines.findLastIndex((line) => line.startsWith("app: fence ")))
    .filter((line) => line.startsWith("app: wrote "))
    .map((line) => line.replace("app: wrote ", "app/"));

async function expectStored(keys: readonly string[], pod = "conclave-0"): Promise<void> {
  expect(keys).not.toEqual([]);
  const { items } = await through(pod, ({ kv }) => kv.getAll({ prefix: "app/written/" }));
  const stored = new Set(items.map(({ keyText }) => keyText));
  expect(keys.filter((key) => !stored.has(key))).toEqual([]);
}

/** Runs `action`, and checks that the application keeps its lock and its writes, and continues. */
async function losingNothing(action: () => Promise<unknown>): Promise<void> {
  const start = record.lines.length;
  await action();
  await applicationWrites();
  expect(record.lines.slice(start).filter((line) => /^app: (lost|fence)/.test(line))).toEqual([]);
  await expectStored(acknowledged());
}

const lastFence = (): number =>
  Number(record.lines.findLast((line) => line.startsWith("app: fence "))!.split(" ")[2]);

describe.skipIf(missing !== "")(`Conclave on Kubernetes${missing}`, { timeout: TIMEOUT_MS }, () => {
  beforeAll(async () => {
    const tags = { [ROOT]: ["v1", "v2", "local"] };
    const { commit } = LAST_RELEASE;
    if (isInHistory(commit)) {
      await builtRelease(commit);
      tags[releaseFolder(commit)] = ["last"];
    }
    cluster = await Cluster.start(tags);
    ({ plane, sandbox, record } = cluster);
  }, TIMEOUT_MS);

  afterAll(() => cluster?.[Symbol.asyncDispose](), TIMEOUT_MS);

  test("the default chart serves an application through an upgrade and a renewal", async () => {
    await enter("shop");
    const notes = await follow("Kubernetes", {}, "production.md");
    await settled(3);
    await startApplication(notes);
    await refused(
      "kubectl exec conclave-0 -- env -u ETCDCTL_USER -u ETCDCTL_PASSWORD conclave get app/greeting",
      "user",
    );

    const permanent = () =>
      Promise.all(
        ["root", "app", "peer-ca", "server-ca"].map((name) => secret(`conclave-${name}`)),
      );
    const [secrets, founders] = [await permanent(), await memberIds()];
    await losingNothing(() => follow("Upgrade", { TAG: "v2", DIGEST: "" }));
    await settled(3);
    expect(await memberIds()).toEqual(founders);

    const certificate = await presented("conclave-0");
    await run("kubectl create job renew --from=cronjob/conclave-renew");
    await settled(3);
    await patiently(async () => expect(await presented("conclave-0")).not.toBe(certificate));
    await run("kubectl delete job renew");
    await run("kubectl delete pod conclave-1");
    await settled(3);

    await removeAll();
    expect(await permanent()).toEqual(secrets);
    await run("kubectl delete pvc -l app=conclave");
    await patiently(() => expect(get("configmaps/conclave-state")).rejects.toThrow("NotFound"));
  });

  test("an upgrade is refused while a member is down, unless it is the repair", async () => {
    await install("refusing");
    await takeDown("conclave-0");
    const pods = await podIds("conclave-1", "conclave-2");
    await refused(`${UPGRADE} image.tag=v2`, "while conclave-0 is not ready");
    expect(await podIds("conclave-1", "conclave-2")).toEqual(pods);
    expect(record.failures.splice(0)).toEqual([expect.stringMatching(/^conclave-check-/)]);
    await cluster.hold(null);
    await settled(3);

    await losingNothing(async () => {
      await run(`${UPGRADE} extraArgs={--misspelled}`);
      await printed(/^conclave-2: .*misspelled/);
      await follow("Repair with an upgrade", { VALUES: "extraArgs=null", POD: "conclave-2" });
      await settled(3);
    });
    expect(record.failures.splice(0).filter((each) => !each.startsWith("conclave-2"))).toEqual([]);
    await removeAll();
  });

  test("rendered manifests, whose hooks run before every sync, are installed and then protected", async () => {
    await enter("gitops");
    const apply = async (documents: readonly string[]): Promise<void> => {
      writeFileSync(sandbox.file("rendered.yaml"), documents.join("\n---\n"));
      await run(`kubectl apply -f ${sandbox.file("rendered.yaml")}`);
    };
    /** The steps of Argo CD. @returns whether the hooks have succeeded */
    const sync = async (tag: string): Promise<boolean> => {
      const rendered = await run(`${INSTALL.replace("install", "template")},image.tag=${tag}`);
      const documents = rendered.split(/^---\n/m);
      const hooks = documents.filter((each) => each.includes("helm.sh/hook: pre-upgrade"));
      const { name } = parse(hooks.find((each) => /^kind: Job$/m.test(each))!).metadata;
      await apply(hooks);
      const outcome = await patiently(async () => {
        const status = await run(
          `kubectl get job ${name} -o jsonpath={.status.conditions[*].type}`,
        );
        return /Complete|Failed/.exec(status)![0];
      });
      await run(`kubectl delete -f ${sandbox.file("rendered.yaml")}`);
      if (outcome === "Complete") await apply(documents.filter((each) => !hooks.includes(each)));
      return outcome === "Complete";
    };
    expect(await sync("v1")).toBe(true);
    await settled(3);
    await takeDown("conclave-0");
    expect(await sync("v2")).toBe(false);
    expect(record.failures.splice(0)).toEqual([expect.stringMatching(/^conclave-check-/)]);
    // The check waits for a member that is only restarting.
    await cluster.hold(null);
    expect(await sync("v2")).toBe(true);
    await settled(3);
    await removeAll("kubectl scale statefulset conclave --replicas=0");
  });

  test("a pod with a debug container is replaced, and meanwhile no other can be evicted", async () => {
    await install("debugging");
    const start = record.lines.length;
    const debug = "kubectl debug conclave-2 --image=conclave:v1 --profile=restricted --";
    // As the first process of its container, the shell ignores SIGTERM.
    expect(await attempt(debug, "sh", "-c", "echo debugging; sleep 9999; true")).toMatchObject({
      code: 0,
    });
    await printed(/^conclave-2: debugging$/, start);
    const evict = (name: string) =>
      plane.call("POST", `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name },
      });
    await losingNothing(async () => {
      await run("kubectl rollout restart statefulset conclave");
      await printed(/^conclave-2: .*\bstopping\b/, start);
      await expect(evict("conclave-0")).rejects.toThrow("disruption budget");
      await settled(3);
    });
    await removeAll();
  });

  test.skipIf(!isInHistory(LAST_RELEASE.commit))(
    "an installation of the last release is upgraded and rolled back without losing a lock or a write",
    async () => {
      await enter("returning");
      const released = INSTALL.replace("examples/deploy", releasedChart(LAST_RELEASE.commit));
      const notes = await run(`${released},image.tag=last,backups.incrementalInterval=10s`);
      await settled(3);
      await startApplication(notes);
      const founders = await memberIds();
      const expectImage = async (tag: string): Promise<void> => {
        await settled(3);
        const pod = { spec: { containers: [{ image: `conclave:${tag}` }] } };
        expect(await get("pods?labelSelector=app")).toMatchObject({ items: [pod, pod, pod] });
      };
      await losingNothing(async () => {
        await follow("Upgrade", { TAG: "v2", DIGEST: "" });
        await expectImage("v2");
        // A wrong value stops the rollout at the last pod, and the check admits the revert.
        await run(`${UPGRADE} extraArgs={--misspelled}`);
        await printed(/^conclave-2: .*misspelled/);
        await run(`${UPGRADE} extraArgs=null`);
        await settled(3);
      });
      expect(record.failures.splice(0).filter((each) => !each.startsWith("conclave-2"))).toEqual(
        [],
      );
      await losingNothing(async () => {
        await follow("Roll back", { REVISION: "1" });
        await expectImage("last");
      });
      expect(await memberIds()).toEqual(founders);
      expect(await run("kubectl exec conclave-0 -- restore-backup --check")).toContain(
        "can be restored",
      );
      await removeAll();
    },
  );

  test.skipIf(!isInHistory(LAST_RELEASE.commit))(
    "an installation of the last chart is upgraded, to another user ID",
    async () => {
      await enter("released");
      const [image, digest] = ["docker.io/library/conclave", `sha256:${"0".repeat(64)}`];
      await ctr(sandbox, "images", "tag", `${image}:v1`, `${image}@${digest}`);
      const released = INSTALL.replace("examples/deploy", releasedChart(LAST_RELEASE.commit));
      const notes = await run(`${released},image.digest=${digest}`);
      await settled(3);
      await startApplication(notes);
      const founders = await memberIds();
      expect(await run(`${UPGRADE} image.tag=v2 --dry-run=server`)).toContain(
        "WARNING: image.tag has changed",
      );

      const user = ["runAsUser", "fsGroup"].map((key) => `podSecurityContext.${key}=1000660000`);
      await run(`${UPGRADE.replace("reset-then-", "")} image.tag=v2,image.digest=,${user.join()}`);
      await survivesRestartAndLoss();
      expect(await memberIds()).toEqual(founders);
      await applicationWrites();
      await removeAll();
    },
  );

  test("a lost volume is replaced", async () => {
    await install("replacing");
    const founders = await memberIds();
    await losingNothing(async () => {
      await follow("Replace a lost volume");
      await settled(3);
    });
    expect((await memberIds()).filter((id) => founders.includes(id))).toHaveLength(2);
    await survivesRestartAndLoss();
    await removeAll();
  });

  test("a lost majority is recovered from the survivor, beside which no backup is restored", async () => {
    await install("recovering");
    await put("app/latest", "unsaved");
    const [received, logged] = [acknowledged(), record.lines.length];
    await expectStored(received, "conclave-2");
    // In a new installation, two members without data are a majority, and the only member that could reject them is down.
    await run("helm uninstall conclave");
    await withoutMembers();
    await run("kubectl delete pvc data-conclave-0 data-conclave-1");
    await cluster.hold("conclave-2");
    const start = record.lines.length;
    await run(INSTALL);
    await waitingForData(start, [0, 1]);
    await cluster.hold(null);
    await refused("kubectl exec conclave-0 -- restore-backup", "conclave-2 has data");
    await follow("Recover from a lost majority");
    await settled(3);
    expect(await read("app/latest")).toBe("unsaved");
    await expectStored(received);
    await printed(/^app: lost the lock$/, logged);
    await survivesRestartAndLoss();
    await applicationWrites();
    await removeAll();
  });

  test("a backup is checked first, and restoring it in every pod gives one cluster", async () => {
    await install("restoring");
    const commands = commandsOf("Restore a backup");
    const [check, restore] = [commands[0]!, commands.at(-1)!];
    await refused(restore, "conclave-0 has data");
    await run("kubectl exec conclave-0 -- cp /opt/scripts/users /backups/damaged.db");
    await refused(`${check} /backups/damaged.db`, "damaged.db");
    const saved = acknowledged();
    // `snapshot save` may reach any member.
    for (const member of [0, 1, 2]) await expectStored(saved, `conclave-${member}`);
    // Each pod restores its own newest backup, and any of them may be the one that succeeds.
    for (const member of [0, 1, 2])
      await run(`kubectl exec conclave-${member} -- conclave snapshot save /backups/chosen.db`);
    await refused(`${check} --revision ${2 ** 50}`, "does not contain revision");

    const start = record.lines.length;
    await runAll(commands.slice(0, -1));
    await waitingForData(start);
    const restoreIn = (member: number) => attempt(restore.replace("-0", `-${member}`));
    await refused(`${restore} /backups/damaged.db`, "damaged.db");
    // Concurrent restores may all be refused. The one that is repeated then succeeds, and otherwise fails.
    const results = [
      ...(await Promise.all([0, 1, 2].map(restoreIn))),
      await restoreIn(0),
      await restoreIn(1),
    ];
    expect(results.map(({ code }) => code).sort(), JSON.stringify(results)).toEqual([
      0, 2, 2, 2, 2,
    ]);
    await survivesRestartAndLoss();
    await expectStored(saved);
    await printed(/^app: lost the lock$/, start);
    await applicationWrites();
    await removeAll();
  });

  test("an interrupted restore is repeated while a pod cannot start", async () => {
    await install("interrupted");
    await run("kubectl exec conclave-0 -- conclave snapshot save /backups/chosen.db");
    const commands = commandsOf("Restore a backup");
    const restore = `${commands.at(-1)} --ignore-unreachable`;
    const start = record.lines.length;
    await cluster.hold("conclave-2");
    await runAll(commands.slice(0, -1));
    await waitingForData(start, [0, 1]);
    // The restore is killed as soon as it has begun to write.
    const interrupt = `setsid restore-backup --ignore-unreachable &
      until [ -e /data/restoring ]; do :; done; kill -KILL -$!; ls /data`;
    const { stdout } = await attempt("kubectl exec conclave-0 -- sh -c", interrupt);
    expect(stdout.split("\n")).toContain("restoring");
    await run(restore);
    await refused(restore, "conclave-0 has data");
    await refused(restore.replace("-0", "-1"), "has data");
    await cluster.hold(null);
    await settled(3);
    expect(await memberIds()).toHaveLength(3);
    expect(await read("app/greeting")).toBe("hello");
    await removeAll();
  });

  test.skipIf(missingOf([rclone, seaweedfs]) !== "")(
    `the bucket alone restores the cluster in five commands${missingOf([rclone, seaweedfs])}`,
    async () => {
      await using bucket = await startBucket(sandbox.prefix, ADDRESSES.node);
      writeFileSync(sandbox.file("bucket.env"), bucket.settings);
      const REMOTE = `${bucket.server.remote}/shop`;
      const notes = await install("lost", "backups.incrementalInterval=20s");
      await put("app/order", "paid");
      const copied = acknowledged();
      await startApplication(notes);
      const afterOrder = lastFence();
      await follow("Copy backups to a bucket", { REMOTE });
      await settled(3);
      await patiently(async () => {
        const copies = [...(await bucket.server.rclone("lsf", REMOTE)).matchAll(/-r(\d+)\./g)];
        expect(Math.max(...copies.map(([, revision]) => Number(revision)))).toBeGreaterThan(
          afterOrder,
        );
      });
      await startApplication(notes);
      const fence = lastFence();
      await removeAll();

      await enter("rebuilt");
      const commands = commandsOf("Restore from the bucket", { REMOTE });
      expect(commands).toHaveLength(5);
      const start = record.lines.length;
      const newNotes = await runAll(commands.slice(0, 2));
      await waitingForData(start);
      await runAll(commands.slice(2, 4));
      expect(commands[4]).toBe("kubectl rollout restart deployment $APPLICATION");
      await startApplication(newNotes);
      expect(lastFence()).toBeGreaterThan(fence);
      expect(await read("app/order")).toBe("paid");
      await expectStored(copied);
      await survivesRestartAndLoss();
      expect(await run("kubectl exec conclave-0 -- restore-backup --check")).toContain(
        "can be restored",
      );
      await removeAll();
    },
  );

  test.skipIf(missingOf([rclone, seaweedfs]) !== "")(
    `after a drill that copied to the same path, a restore asks for the cluster before it deletes anything${missingOf([rclone, seaweedfs])}`,
    async () => {
      await using bucket = await startBucket(sandbox.prefix, ADDRESSES.node);
      writeFileSync(sandbox.file("bucket.env"), bucket.settings);
      const REMOTE = `${bucket.server.remote}/shop`;
      const [createSecret, installation, restore] = commandsOf("Restore from the bucket", {
        REMOTE,
      });
      const start = [
        createSecret!,
        `${installation},replicas=1,readinessDelaySeconds=0,backups.incrementalInterval=10s`,
      ];
      /** Writes a key, and waits for its copy. @returns the identity in the name of that copy */
      const putAndCopy = async (value: string): Promise<string> => {
        const { revision } = await put("app/order", value);
        const name = new RegExp(`-id([0-9a-f]{16})-.*-r${revision}\\.`);
        return patiently(async () => name.exec(await bucket.server.rclone("lsf", REMOTE))![1]!);
      };
      await enter("production");
      await runAll(start);
      await settled(1);
      await putAndCopy("placed");

      await enter("drill");
      let logged = record.lines.length;
      await runAll(start);
      await waitingForData(logged, [0]);
      await run(restore!);
      await settled(1);
      expect(await read("app/order")).toBe("placed");
      const drill = await putAndCopy("changed in the drill");
      await removeAll();

      namespace = "production";
      const production = await putAndCopy("paid");
      const commands = commandsOf("Restore a backup").map((line) =>
        line.replace(" data-conclave-1 data-conclave-2", ""),
      );
      for (const named of [drill, production, "--identity"]) await refused(commands[0]!, named);
      const chosen = commands.map((line) =>
        line.replace("restore-backup", `$& --identity ${production}`),
      );
      logged = record.lines.length;
      await runAll(chosen.slice(0, -1));
      await waitingForData(logged, [0]);
      await run(chosen.at(-1)!);
      await settled(1);
      expect(await read("app/order")).toBe("paid");
      await removeAll();
    },
  );

  test("one member that requires client certificates grows to three, shrinks, and grows again", async () => {
    await install("growing", "replicas=1,tls.requireClientCertificates=true");
    await refused(
      "kubectl exec conclave-0 -- env -u ETCDCTL_CERT -u ETCDCTL_KEY conclave get app/greeting",
      "certificate",
    );
    await losingNothing(async () => {
      await follow("Grow from one member to three");
      await settled(3);
    });
    await refused(`${UPGRADE} replicas=1`, "conclave member remove conclave-1");
    await refused(
      `${UPGRADE} tls.source=none,tls.requireClientCertificates=false`,
      "cannot be changed to or from none",
    );

    await follow("Shrink from three members to one");
    await settled(1);
    expect(await memberIds()).toHaveLength(1);
    await expectStored(acknowledged());
    // Removed members fail until their pods are deleted.
    expect(record.failures.splice(0).filter((each) => !/^conclave-[12] ended/.test(each))).toEqual(
      [],
    );
    await follow("Grow from one member to three");
    await survivesRestartAndLoss();
    await applicationWrites();
    await removeAll();
  });

  test("the CAs are changed in three steps, none of which can be skipped", async () => {
    const notes = await install("rotating");
    const trusted = () =>
      Promise.all(
        ["peer", "server"].map(async (side) =>
          atob((await secret(`conclave-${side}-tls`))["ca.crt"]!),
        ),
      );
    const old = await trusted();
    for (const [LIST, skipping, refusal] of [
      ["{1,2}", "{2,1}", /^conclave-setup.*conclave-peer-ca-2 is missing/],
      ["{2,1}", "{2}", /^conclave-setup.*omits the CA that issued/],
    ] as const) {
      const [before, start] = [await trusted(), record.lines.length];
      await run(`${UPGRADE} tls.authorities=${skipping}`);
      await printed(refusal, start);
      expect(await trusted()).toEqual(before);
      await follow("Change the CAs", { LIST });
      await applicationWrites();
      await startApplication(notes);
    }
    expect(record.failures.splice(0).filter((each) => !each.startsWith("conclave-setup"))).toEqual(
      [],
    );
    await follow("Change the CAs", { LIST: "{2}" });
    await run("kubectl delete secret conclave-peer-ca conclave-server-ca");
    await run("kubectl create job renew --from=cronjob/conclave-renew");
    for (const [side, bundle] of (await trusted()).entries())
      expect(bundle).not.toContain(old[side]);
    await survivesRestartAndLoss();
    await applicationWrites();
    await removeAll();
  });

  test("the released StatefulSet keeps its members and keys under the current one, which can be scaled", async () => {
    await enter("plain");
    const released = readFileSync(join(import.meta.dirname, "released-statefulset.yaml"), "utf8")
      // A kubelet would try to pull an image that has no tag.
      .replace("image: conclave", "$&:v1")
      // The upgrade step of an open cluster.
      .replace(/^( +)env:\n/m, '$&$1  - { name: ETCD_TRUST_NETWORK, value: "true" }\n');
    writeFileSync(sandbox.file("plain.yaml"), released);
    await run(`kubectl apply -f ${sandbox.file("plain.yaml")}`);
    await settled(3);
    await put("greeting", "hello");
    const founders = await memberIds();
    await follow("A cluster from statefulset.yaml");
    await settled(3);
    expect(await memberIds()).toEqual(founders);
    await run("kubectl scale statefulset conclave --replicas=4");
    await survivesRestartAndLoss(4);
    expect(await read("greeting")).toBe("hello");
    const values = "--values examples/deploy/statefulset.values.yaml";
    await removeAll(`helm template conclave examples/deploy/chart ${values} | kubectl delete -f -`);
  });

  test("the API server accepts the longest release name, with optional settings", async () => {
    await enter("long");
    const values = sandbox.file("values.json");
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
        ...EXTENSIONS,
      }),
    );
    const manifest = sandbox.file("manifest.yaml");
    writeFileSync(
      manifest,
      await run(`helm template 1.${"x".repeat(51)} ${join(DEPLOY, "chart")} -f ${values}`),
    );
    expect(await run(`kubectl apply --dry-run=server -f ${manifest}`)).toMatch(
      /^cronjob.batch\/conclave-1-x+-\w{8}-renew created/m,
    );
  });
});
