import type { ChildProcess } from "node:child_process";
import { chownSync, mkdirSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseAllDocuments } from "yaml";
import { DOMAIN, type Machines } from "./machines.ts";

interface Probe {
  readonly httpGet: { readonly host?: string; readonly path: string; readonly port: string };
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string } };
}

interface Container {
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly Variable[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly startupProbe?: Probe;
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
  readonly securityContext: { readonly readOnlyRootFilesystem: true };
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

/** The parts of a pod specification that can be run without Kubernetes. */
export interface PodSet {
  readonly serviceName: string;
  readonly replicas: number;
  readonly name: string;
  readonly container: Container;
  /** The files of each volume that is a ConfigMap of the manifest. */
  readonly files: ReadonlyMap<string, Readonly<Record<string, string>>>;
  readonly user: number;
  /** For a static pod: the address of its node, which appears in its command line. */
  readonly nodeAddress: string | undefined;
}

/** The StatefulSet or the pod of a manifest. */
export async function podSetOf(file: string): Promise<PodSet> {
  const documents = parseAllDocuments(await readFile(file, "utf8")).map((each) => each.toJS());
  const owner = documents.find(({ kind }) => kind === "StatefulSet" || kind === "Pod");
  const { serviceName = "", replicas = 1, template = owner } = owner.spec;
  const { containers, securityContext } = template.spec;
  const volumes: { name: string; configMap?: { name: string } }[] = template.spec.volumes ?? [];
  const dataOf = (name?: string) =>
    documents.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === name)?.data;
  return {
    files: new Map(volumes.map(({ name, configMap }) => [name, dataOf(configMap?.name) ?? {}])),
    serviceName,
    replicas,
    name: owner.metadata.name,
    container: containers[0],
    user: securityContext.runAsUser,
    nodeAddress: template.spec.hostNetwork
      ? /advertise-client-urls=https:..([\d.]+)/.exec(containers[0].args.join("\n"))?.[1]
      : undefined,
  };
}

/** The contents of an image, built by the commands of its Dockerfile. */
export interface Image {
  readonly root: string;
  readonly entryPoint: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
}

/** A container's files: those of the image, read-only, with the system's programs and the volumes. */
const ENTER = `set -e
root=$1 resolver=$2 user=$3 directory=$4; shift 4
mount --bind "$root" "$root"
for each in usr proc dev; do mkdir -p "$root/$each"; mount --rbind "/$each" "$root/$each"; done
for each in bin sbin lib lib64; do [ -e "$root/$each" ] || ln -s "usr/$each" "$root/$each" || true; done
mkdir -p "$root/etc"; cp /etc/nsswitch.conf /etc/hosts "$root/etc/"; touch "$root/etc/resolv.conf"
mount --bind "$resolver" "$root/etc/resolv.conf"
while [ "$1" != -- ]; do mkdir -p "$root$2"; mount --bind "$1" "$root$2"; shift 2; done; shift
mount -o remount,bind,ro "$root"
exec chroot --userspec="$user:$user" --groups= "$root" sh -c 'cd "$0" && exec "$@"' "$directory" "$@"`;

/** A command that runs in a container of the image. `mounts`: for each volume, its host path and then its container path. */
export function inContainer(
  { root, workingDirectory }: Image,
  resolverFile: string,
  user: number,
  mounts: readonly string[],
  command: readonly string[],
): readonly string[] {
  const place = [root, resolverFile, `${user}`, workingDirectory];
  return ["unshare", "--mount", "sh", "-c", ENTER, "sh", ...place, ...mounts, "--", ...command];
}

/** One pod, run as the kubelet runs it. */
export class Pod {
  readonly name: string;
  readonly #place: string;
  readonly #machines: Machines;
  readonly #set: PodSet;
  #address = "";
  process: ChildProcess | null = null;

  constructor(machines: Machines, place: string, set: PodSet, name: string) {
    this.#machines = machines;
    this.#place = place;
    this.#set = set;
    this.name = name;
  }

  /** @param volumes the directory that contains one subdirectory per volume */
  async start(image: Image, volumes: string): Promise<void> {
    const { container, user, serviceName, nodeAddress } = this.#set;
    this.#address = await this.#machines.move(this.#place, nodeAddress);
    this.#machines.dns.addresses.set(`${this.name}.${serviceName}.${DOMAIN}`, [this.#address]);
    const env = { ...image.env };
    for (const { name, value, valueFrom } of container.env ?? []) {
      const field = valueFrom?.fieldRef?.fieldPath;
      if (value !== undefined) env[name] = expanded(value, env);
      else if (field !== undefined) env[name] = field === "metadata.name" ? this.name : "default";
    }
    const command = [
      ...(container.command ?? image.entryPoint),
      ...(container.args ?? []).map((text) => expanded(text, env)),
    ];
    const mounts = container.volumeMounts.flatMap(({ name, mountPath }) => {
      const path = join(volumes, name);
      mkdirSync(path, { recursive: true });
      chownSync(path, user, user);
      for (const [file, text] of Object.entries(this.#set.files.get(name) ?? {})) {
        writeFileSync(join(path, file), text, { mode: 0o555 });
      }
      return [path, mountPath];
    });
    const { resolverFile } = this.#machines;
    const entering = inContainer(image, resolverFile, user, mounts, command);
    this.process = this.#machines.run(this.#place, entering, env);
  }

  /** Resolves when all its probes succeed. */
  async ready(): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = this.#set.container;
    for (const probe of [startupProbe, livenessProbe, readinessProbe]) {
      while (probe !== undefined && (await this.get(probe)) !== "200") await sleep(200);
    }
  }

  /** @returns the status */
  get({ httpGet: { host = this.#address, path, port } }: Probe): Promise<string> {
    const { containerPort } = this.#set.container.ports.find(({ name }) => name === port)!;
    const url = `http://${host}:${containerPort}${path}`;
    return this.#machines
      .tool(this.#place, ["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", url])
      .catch(() => "000");
  }

  /** SIGTERM, as the kubelet stops a pod. */
  async stop(): Promise<void> {
    const { process } = this;
    process?.kill("SIGTERM");
    while (process?.exitCode === null && process.signalCode === null) await sleep(20);
    if (process?.exitCode !== 0) throw new Error(`${this.name} ended with ${process?.exitCode}`);
  }
}

/** $(NAME) is replaced if the variable is set, and $$ is a dollar sign. */
export function expanded(text: string, env: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\$|\$\(([\w.-]+)\)/g, (all, name) =>
    all === "$$" ? "$" : (env[name] ?? all),
  );
}
