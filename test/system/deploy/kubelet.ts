import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../support/eventually.ts";
import { type Network, ROUTER } from "../../support/hosts/network.ts";
import type { ControlPlane } from "../../support/kubernetes.ts";
import { type CommandResult, runCommand } from "../../support/run-command.ts";
import { expanded, type Image, inContainer } from "../dns-bootstrap/pods.ts";
import { linkedImage, SOURCE_MOUNT } from "./image.ts";
import { isNotFound, PodInputs, type PodObject, type Probe } from "./pod-inputs.ts";

const POLL_MS = 500;
/** How often a ready pod is probed. */
const PROBE_MS = 5_000;
/** The pause before a container that has ended is started again. */
const BACKOFF_MS = 3_000;
/** Generous, for a shared machine. */
export const PATIENCE_MS = 180_000;

interface Service {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly clusterIP: string;
    readonly publishNotReadyAddresses?: boolean;
    readonly selector?: Readonly<Record<string, string>>;
  };
}

interface Running {
  readonly pod: PodObject;
  readonly inputs: PodInputs;
  /** Null for the pod of a Job, which runs beside the API server. */
  readonly host: string | null;
  isDeleted: boolean;
  container: {
    readonly process: ChildProcess;
    readonly env: NodeJS.ProcessEnv;
    readonly mounts: readonly string[];
  } | null;
}

const isAlive = ({ exitCode, signalCode }: ChildProcess): boolean =>
  exitCode === null && signalCode === null;

/**
 * Does the work of the scheduler, the kubelets and the cluster's DNS without a container engine. Each pod gets a host with a new address,
 * and runs with its command, variables, user, volumes, probes and preStop hook on a read-only root. Resource limits are not applied.
 */
export class Kubelet implements AsyncDisposable {
  /** Every line that a container printed, after its pod's name. */
  readonly lines: string[] = [];
  /** Containers and hooks that failed, and failures of this class. */
  readonly failures: string[] = [];
  /** Pods with these names do not start, as if their nodes were down. */
  readonly held = new Set<string>();
  readonly #plane: ControlPlane;
  readonly #network: Network;
  readonly #directory = mkdtempSync(join(tmpdir(), "kubelet-"));
  readonly #image: Image;
  readonly #pods = new Map<string, Running>();
  readonly #hooks = new Set<ChildProcess>();
  readonly #resolvers = new Set<string>();
  readonly #tasks: Promise<void>[] = [];
  #isClosed = false;

  constructor(plane: ControlPlane, network: Network) {
    this.#plane = plane;
    this.#network = network;
    this.#image = linkedImage(join(this.#directory, "image"));
    this.#start(this.#follow());
  }

  /** Like `kubectl exec`, once the container is running. */
  async exec(name: string, command: readonly string[]): Promise<CommandResult> {
    const running = await this.#running(name);
    const [file = "", ...args] = this.#entering(running, running.container!.mounts, command);
    return runCommand(file, args, { env: running.container!.env, timeoutMs: PATIENCE_MS });
  }

  /** Like `kubectl port-forward`. @returns the local port */
  async forward(name: string, port: number): Promise<number> {
    return this.#network.forward((await this.#running(name)).host!, port);
  }

  /** Updates the Secrets and ConfigMaps that a pod has mounted, which a kubelet does periodically. */
  async updateVolumes(name: string): Promise<void> {
    await (await this.#running(name)).inputs.mounts();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    for (const running of this.#pods.values()) running.isDeleted = true;
    for (const hook of this.#hooks) hook.kill("SIGKILL");
    await Promise.all(this.#tasks);
    rmSync(this.#directory, { recursive: true });
  }

  #start(task: Promise<void>): void {
    this.#tasks.push(task.catch((error: Error) => void this.failures.push(`${error.stack}`)));
  }

  #running(name: string): Promise<Running> {
    return eventually(() => {
      const running = [...this.#pods.values()].findLast(({ pod }) => pod.metadata.name === name);
      if (!running?.container || running.isDeleted) throw new Error(`${name} is not running`);
      return running;
    }, PATIENCE_MS);
  }

  async #follow(): Promise<void> {
    for (; !this.#isClosed; await sleep(POLL_MS)) {
      const { items } = await this.#plane.call<{ items: PodObject[] }>("GET", "/api/v1/pods");
      const live = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
      for (const [uid, running] of this.#pods) {
        running.isDeleted ||= !live.some(({ metadata }) => metadata.uid === uid);
      }
      for (const pod of live) {
        const { uid, name } = pod.metadata;
        if (this.#isClosed || this.#pods.has(uid) || this.held.has(name)) continue;
        const host = pod.spec.restartPolicy === "OnFailure" ? null : uid;
        const inputs = new PodInputs(this.#plane, pod, {
          claims: this.#network.directory,
          others: this.#directory,
        });
        if (!(await inputs.hasClaims()) || this.#isClosed) continue;
        const running = { pod, inputs, host, isDeleted: false, container: null };
        this.#pods.set(uid, running);
        this.#start(this.#run(running));
      }
    }
  }

  async #run(running: Running): Promise<void> {
    const { pod, host } = running;
    await this.#call(pod, "POST", "/binding", {
      metadata: { name: pod.metadata.name },
      target: { name: "node" },
    });
    if (host !== null) await this.#network.addHosts(host);
    while (!running.isDeleted) {
      const code = await this.#runContainer(running).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      });
      if (code === 0 && pod.spec.restartPolicy === "OnFailure") {
        await this.#call(pod, "PATCH", "/status", { status: { phase: "Succeeded" } });
        return;
      }
      if (!running.isDeleted) await sleep(code === undefined ? POLL_MS : BACKOFF_MS);
    }
    if (host !== null) await this.#network.unplug(host);
    if (this.#isClosed) return;
    await this.#updateNames(pod.metadata.namespace);
    await this.#call(pod, "DELETE", "?gracePeriodSeconds=0");
  }

  /** @returns the exit code, once the container has ended or the pod is deleted */
  async #runContainer(running: Running): Promise<number | null> {
    const { pod, inputs, host } = running;
    const { name, namespace } = pod.metadata;
    const { command = this.#image.entryPoint, args = [] } = pod.spec.containers[0];
    const mounts = await inputs.mounts();
    const own = await inputs.variables();
    const api = {
      KUBERNETES_SERVICE_HOST: "127.0.0.1",
      KUBERNETES_SERVICE_PORT: `${this.#plane.port}`,
    };
    const env = { ...this.#image.env, ...(host === null && api), ...own };
    const words = [...command, ...args].map((word) => expanded(word, own));
    const [file = "", ...rest] = this.#entering(running, mounts, words);
    const process = spawn(file, rest, { env, stdio: ["ignore", "pipe", "pipe"] });
    const closed = once(process, "close");
    for (const stream of [process.stdout, process.stderr]) {
      createInterface(stream).on("line", (line) => this.lines.push(`${name}: ${line}`));
    }
    running.container = { process, env, mounts };
    try {
      await this.#updateNames(namespace);
      await this.#probe(running, process);
      if (isAlive(process)) await this.#runPreStop(running);
      else if (host !== null) await this.#report(pod, "False");
    } finally {
      running.container = null;
      // SIGKILL would leave its children running, because there is no process namespace.
      process.kill("SIGTERM");
      await closed;
    }
    const { exitCode, signalCode } = process;
    const isTerminated = signalCode === "SIGTERM" || exitCode === 128 + constants.signals.SIGTERM;
    if (exitCode !== 0 && !isTerminated && !this.#isClosed) {
      this.failures.push(`${name} ended with ${exitCode ?? signalCode}`);
    }
    return exitCode;
  }

  /** The grace period is not enforced. */
  async #runPreStop(running: Running): Promise<void> {
    const { name } = running.pod.metadata;
    const command = running.pod.spec.containers[0].lifecycle?.preStop.exec.command;
    if (command === undefined || this.#isClosed) return;
    // There is no process namespace, so process 1 is not the container's. The hook's own output is recorded instead.
    const words = command.map((word) => (word.startsWith("/proc/1/") ? "/dev/null" : word));
    const [file = "", ...args] = this.#entering(running, running.container!.mounts, words);
    const hook = spawn(file, args, {
      env: running.container!.env,
      stdio: ["ignore", "ignore", "pipe"],
    });
    createInterface(hook.stderr).on("line", (line) => this.lines.push(`${name}: ${line}`));
    this.#hooks.add(hook);
    const [code] = await once(hook, "close");
    this.#hooks.delete(hook);
    if (code !== 0 && !this.#isClosed) this.failures.push(`the hook of ${name} ended with ${code}`);
  }

  #report(pod: PodObject, status: "True" | "False"): Promise<void> {
    const conditions = [{ type: "Ready", status, lastTransitionTime: new Date() }];
    return this.#call(pod, "PATCH", "/status", { status: { phase: "Running", conditions } });
  }

  /** Reports the pod as ready while all its probes succeed. */
  async #probe(running: Running, process: ChildProcess): Promise<void> {
    const { pod, host } = running;
    const { startupProbe, livenessProbe, readinessProbe, ports = [] } = pod.spec.containers[0];
    const urlOf = async ({ httpGet: { path, port } }: Probe): Promise<string> => {
      const { containerPort } = ports.find(({ name }) => name === port)!;
      return `http://127.0.0.1:${await this.#network.forward(host!, containerPort)}${path}`;
    };
    const probes = [startupProbe, livenessProbe, readinessProbe].filter(
      (each) => each !== undefined,
    );
    const byPath = new Map(probes.map((probe) => [JSON.stringify(probe.httpGet), probe]));
    const urls = await Promise.all([...byPath.values()].map(urlOf));
    const passes = (url: string): Promise<boolean> =>
      fetch(url, { signal: AbortSignal.timeout(5_000) })
        .then(async (response) => (await response.text()) !== "" && response.ok)
        .catch(() => false);
    let reported = "";
    let probedMs = 0;
    for (; !running.isDeleted && isAlive(process); await sleep(POLL_MS)) {
      if (reported === "True" && performance.now() < probedMs + PROBE_MS) continue;
      probedMs = performance.now();
      const status = (await Promise.all(urls.map(passes))).every(Boolean) ? "True" : "False";
      if (status !== reported && !running.isDeleted) {
        await this.#report(pod, status);
        reported = status;
      }
    }
  }

  #entering(
    { pod, host }: Running,
    mounts: readonly string[],
    command: readonly string[],
  ): readonly string[] {
    const { namespace } = pod.metadata;
    const resolver = join(this.#network.directory, `${namespace}.resolv.conf`);
    const search = `${namespace}.svc.cluster.local svc.cluster.local cluster.local`;
    const settings = `nameserver ${ROUTER}\nsearch ${search}\noptions ndots:5 timeout:1\n`;
    if (!this.#resolvers.has(resolver)) writeFileSync(resolver, settings);
    this.#resolvers.add(resolver);
    const user = pod.spec.securityContext.runAsUser;
    const entering = inContainer(
      this.#image,
      resolver,
      user,
      [...SOURCE_MOUNT, ...mounts],
      command,
    );
    return [...(host === null ? [] : this.#network.commandOn(host)), ...entering];
  }

  /** Publishes the headless Services that include pods which are not ready. No other Service resolves. */
  async #updateNames(namespace: string): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/services`;
    const { items } = await this.#plane.call<{ items: Service[] }>("GET", path);
    const { addresses } = this.#network.dns;
    const suffix = `.${namespace}.svc.cluster.local`;
    for (const name of [...addresses.keys()]) if (name.endsWith(suffix)) addresses.delete(name);
    for (const { metadata, spec } of items) {
      if (spec.clusterIP !== "None" || !spec.publishNotReadyAddresses) continue;
      const domain = `${metadata.name}${suffix}`;
      for (const { pod, host, container } of this.#pods.values()) {
        const { name, labels = {} } = pod.metadata;
        const isSelected = Object.entries(spec.selector ?? {}).every(
          ([key, value]) => labels[key] === value,
        );
        if (!isSelected || !host || !container || pod.metadata.namespace !== namespace) continue;
        const address = this.#network.addressOf(host);
        addresses.set(domain, [...(addresses.get(domain) ?? []), address]);
        if (pod.spec.subdomain === metadata.name) addresses.set(`${name}.${domain}`, [address]);
      }
    }
  }

  async #call(
    { metadata }: PodObject,
    method: string,
    suffix: string,
    body?: object,
  ): Promise<void> {
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}${suffix}`;
    await this.#plane.call(method, path, body).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}
