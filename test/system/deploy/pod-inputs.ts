/** The variables and volumes of a pod, read from the API server as a kubelet reads them. */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import type { ControlPlane } from "../../support/kubernetes.ts";
import { expanded } from "../dns-bootstrap/pods.ts";

interface Reference {
  readonly name: string;
  readonly key: string;
  readonly optional?: boolean;
}

interface Source {
  readonly name?: string;
  readonly secretName?: string;
  readonly defaultMode?: number;
  readonly items?: readonly { readonly key: string; readonly path: string }[];
}

interface Projection {
  readonly secret?: Source;
  readonly configMap?: Source;
  readonly serviceAccountToken?: { readonly path: string };
  readonly downwardAPI?: object;
}

interface Volume extends Projection {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly emptyDir?: object;
  readonly projected?: { readonly defaultMode: number; readonly sources: readonly Projection[] };
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}

export interface Container {
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: {
      readonly fieldRef?: { readonly fieldPath: string };
      readonly secretKeyRef?: Reference;
      readonly configMapKeyRef?: Reference;
    };
  }[];
  readonly envFrom?: readonly { readonly secretRef: { readonly name: string } }[];
  readonly lifecycle?: {
    readonly preStop: { readonly exec: { readonly command: readonly string[] } };
  };
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly startupProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface PodObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: {
    readonly containers: readonly [Container];
    readonly volumes?: readonly Volume[];
    readonly subdomain?: string;
    readonly serviceAccountName: string;
    readonly restartPolicy: "Always" | "OnFailure";
    readonly securityContext: {
      readonly runAsUser: number;
      readonly fsGroup: number;
      readonly fsGroupChangePolicy?: string;
    };
  };
}

/** The directories that contain the volumes of all pods. */
export interface VolumePlaces {
  readonly claims: string;
  /** Must allow programs to be executed, which a file system in memory often does not. */
  readonly others: string;
}

export const isNotFound = (error: unknown): boolean => `${error}`.includes('"NotFound"');

/** Every method rejects with the API server's "NotFound" while a required object is missing. */
export class PodInputs {
  readonly #plane: ControlPlane;
  readonly #pod: PodObject;
  readonly #places: VolumePlaces;
  readonly #api: string;
  readonly #handedOver = new Set<string>();

  constructor(plane: ControlPlane, pod: PodObject, places: VolumePlaces) {
    this.#plane = plane;
    this.#pod = pod;
    this.#places = places;
    this.#api = `/api/v1/namespaces/${pod.metadata.namespace}`;
  }

  /** A scheduler places a pod only if its claims exist and are not being deleted. */
  async hasClaims(): Promise<boolean> {
    const { items } = await this.#plane.call<{ items: Pick<PodObject, "metadata">[] }>(
      "GET",
      `${this.#api}/persistentvolumeclaims`,
    );
    const usable = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    return (this.#pod.spec.volumes ?? []).every(
      ({ persistentVolumeClaim: claim }) =>
        claim === undefined || usable.some(({ metadata }) => metadata.name === claim.claimName),
    );
  }

  async variables(): Promise<Record<string, string>> {
    const { name: podName, namespace } = this.#pod.metadata;
    const fields: Record<string, string> = {
      "metadata.name": podName,
      "metadata.namespace": namespace,
    };
    const env: Record<string, string> = {};
    for (const { secretRef } of this.#pod.spec.containers[0].envFrom ?? []) {
      Object.assign(env, await this.#data("secrets", secretRef.name));
    }
    for (const { name, value, valueFrom = {} } of this.#pod.spec.containers[0].env ?? []) {
      const { fieldRef, secretKeyRef, configMapKeyRef } = valueFrom;
      if (value !== undefined) env[name] = expanded(value, env);
      if (fieldRef !== undefined) env[name] = fields[fieldRef.fieldPath]!;
      const reference = secretKeyRef ?? configMapKeyRef;
      if (reference === undefined) continue;
      try {
        const data = await this.#data(secretKeyRef ? "secrets" : "configmaps", reference.name);
        env[name] = data[reference.key]!;
      } catch (error) {
        if (!reference.optional || !isNotFound(error)) throw error;
      }
    }
    return env;
  }

  /** Creates or updates the volumes. @returns for each mount, its host path and then its container path */
  async mounts(): Promise<string[]> {
    const { containers, volumes = [] } = this.#pod.spec;
    const mounts: string[] = [];
    for (const { name, mountPath } of containers[0].volumeMounts ?? []) {
      mounts.push(await this.#prepare(volumes.find((volume) => volume.name === name)!), mountPath);
    }
    return mounts;
  }

  async #prepare(volume: Volume): Promise<string> {
    const { name, persistentVolumeClaim: claim, emptyDir, projected, secret, configMap } = volume;
    const claimPath = claim && `${this.#api}/persistentvolumeclaims/${claim.claimName}`;
    const owner = claimPath ? await this.#plane.call<PodObject>("GET", claimPath) : this.#pod;
    const path = join(
      claim ? this.#places.claims : this.#places.others,
      `${owner.metadata.uid}-${name}`,
    );
    if (!existsSync(path)) {
      mkdirSync(path);
      if (claim) mkdirSync(join(path, "lost+found"));
      this.#share(path, claim || emptyDir ? 0o2770 : 0o2750);
    }
    if (claim && !this.#handedOver.has(path)) this.#handOver(path);
    if (claim || emptyDir) return path;
    const parts = await Promise.all(
      (projected?.sources ?? [volume]).map((each) => this.#files(each)),
    );
    this.#publish(path, parts.flat(), (projected ?? secret ?? configMap)!.defaultMode!);
    return path;
  }

  /** Gives the pod's group access to an existing volume, once for each pod. The owners stay. */
  #handOver(volume: string): void {
    this.#handedOver.add(volume);
    const { fsGroup, fsGroupChangePolicy } = this.#pod.spec.securityContext;
    if (fsGroupChangePolicy === "OnRootMismatch" && statSync(volume).gid === fsGroup) return;
    for (const name of ["", ...readdirSync(volume, { recursive: true, encoding: "utf8" })]) {
      const path = join(volume, name);
      const stats = statSync(path);
      chownSync(path, stats.uid, fsGroup);
      chmodSync(path, stats.mode | (stats.isDirectory() ? 0o2770 : 0o660));
    }
  }

  /** Replaces all files at once, by changing the link `..data`. */
  #publish(path: string, files: readonly (readonly [string, string])[], mode: number): void {
    const version = mkdtempSync(join(path, "..version"));
    this.#share(version, 0o750);
    for (const [file, text] of files) {
      writeFileSync(join(version, file), text);
      this.#share(join(version, file), mode);
    }
    symlinkSync(basename(version), join(path, "..new"));
    renameSync(join(path, "..new"), join(path, "..data"));
    for (const [file] of files) {
      if (!existsSync(join(path, file))) symlinkSync(`..data/${file}`, join(path, file));
    }
  }

  #share(path: string, mode: number): void {
    chownSync(path, 0, this.#pod.spec.securityContext.fsGroup);
    chmodSync(path, mode);
  }

  async #files({
    secret,
    configMap,
    serviceAccountToken,
  }: Projection): Promise<[string, string][]> {
    if (serviceAccountToken) {
      const path = `${this.#api}/serviceaccounts/${this.#pod.spec.serviceAccountName}/token`;
      const { status } = await this.#plane.call<{ status: { token: string } }>("POST", path, {});
      return [[serviceAccountToken.path, status.token]];
    }
    const source = secret ?? configMap;
    if (source === undefined) return [["namespace", this.#pod.metadata.namespace]];
    const data = await this.#data(
      secret ? "secrets" : "configmaps",
      (source.secretName ?? source.name)!,
    );
    return source.items?.map(({ key, path }) => [path, data[key]!]) ?? Object.entries(data);
  }

  async #data(kind: "secrets" | "configmaps", name: string): Promise<Record<string, string>> {
    const { data } = await this.#plane.call<{ data: Record<string, string> }>(
      "GET",
      `${this.#api}/${kind}/${name}`,
    );
    if (kind === "configmaps") return data;
    return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, atob(text)]));
  }
}
