import type { ClientContext } from "../../../etcd/context.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import type { Target } from "../../../etcd/kv/keys.ts";
import { Mirror, type MirrorOptions } from "../../../etcd/mirror/mirror.ts";
import type { MirrorBatch } from "../../../etcd/mirror/mirror-state.ts";
import { Fence } from "../../../ownership/fence.ts";
import type { Json } from "../../discovery/endpoint.ts";
import {
  decodeAssignment,
  decodeConfig,
  decodeIds,
  decodePlan,
  decodeWorker,
  type ShardCount,
  type ShardKeys,
  type StoredAssignment,
  type Turnover,
  type WorkerRegistration,
} from "./format.ts";

/** The current owner of a shard. */
export interface ShardOwner {
  /** The name of the worker. */
  readonly worker: string;
  /** The worker's `meta` option, such as its address; null if it has none. */
  readonly meta: Json;
  /** The fence of this ownership. */
  readonly fence: Fence;
}

/** An owner key. It is decoded once, because a plan or a status reads all of them in one step. */
type OwnerKey = Pick<KeyValue, "text" | "leaseId" | "createRevision">;

/** The decoded keys of a group, updated one key at a time. */
export class GroupState {
  /** Undefined while the group does not exist. */
  count: ShardCount | undefined;
  turnover: Turnover = decodePlan(null);
  /** The create revisions of the registrations that have stopped gracefully. */
  readonly stops: Set<number> = new Set();
  /** By worker name. */
  readonly assignments: Map<string, StoredAssignment> = new Map();
  readonly drained: Set<string> = new Set();
  /** By worker name, then by key. A name has several while a new process waits for its predecessor. */
  readonly registrations: Map<string, Map<string, WorkerRegistration>> = new Map();
  readonly keys: ShardKeys;
  readonly #owners = new Map<string, OwnerKey>();
  #ids: readonly string[] = [];

  constructor(keys: ShardKeys) {
    this.keys = keys;
  }

  /**
   * @param pair null if the key was deleted
   * @throws ConclaveError INVALID_VALUE, and the state is unchanged
   */
  apply(key: string, pair: KeyValue | null): void {
    const { kind, subject } = this.keys.parse(key);
    if (pair === null) this.#remove(kind, subject, key);
    else this.#store(kind, subject, key, pair);
  }

  #store(kind: string, subject: string, key: string, pair: KeyValue): void {
    if (kind === "owner") this.#addOwner(subject, pair);
    else if (kind === "config") this.count = decodeConfig(pair);
    else if (kind === "ids") this.#ids = decodeIds(pair);
    else if (kind === "plan") this.turnover = decodePlan(pair);
    else if (kind === "stop") this.stops.add(Number(subject));
    else if (kind === "drain") this.drained.add(subject);
    else if (kind === "assignment") this.assignments.set(subject, decodeAssignment(pair));
    else if (kind === "worker") this.#addRegistration(subject, key, decodeWorker(pair));
  }

  #remove(kind: string, subject: string, key: string): void {
    if (kind === "owner") this.#owners.delete(subject);
    else if (kind === "config") this.count = undefined;
    else if (kind === "ids") this.#ids = [];
    else if (kind === "plan") this.turnover = decodePlan(null);
    else if (kind === "stop") this.stops.delete(Number(subject));
    else if (kind === "drain") this.drained.delete(subject);
    else if (kind === "assignment") this.assignments.delete(subject);
    else if (kind === "worker") this.#removeRegistration(subject, key);
  }

  #addOwner(id: string, { text, leaseId, createRevision }: KeyValue): void {
    this.#owners.set(id, { text, leaseId, createRevision });
  }

  #addRegistration(name: string, key: string, registration: WorkerRegistration): void {
    const byKey = this.registrations.getOrInsertComputed(
      name,
      () => new Map<string, WorkerRegistration>(),
    );
    byKey.set(key, registration);
  }

  #removeRegistration(name: string, key: string): void {
    const byKey = this.registrations.get(name);
    byKey?.delete(key);
    if (byKey?.size === 0) this.registrations.delete(name);
  }

  /** The ids of all shards. */
  ids(): readonly string[] {
    const { count } = this;
    if (count === null) return this.#ids;
    return Array.from({ length: count ?? 0 }, (_, at) => String(at));
  }

  /** The oldest registration of a name. Later ones cannot start a shard until it is gone. */
  worker(name: string): WorkerRegistration | undefined {
    return [...(this.registrations.get(name)?.values() ?? [])].sort(
      (a, b) => a.createRevision - b.createRevision,
    )[0];
  }

  /** The workers that are neither leaving nor drained, by name. */
  active(): Map<string, WorkerRegistration> {
    const all = [...this.registrations.keys()].map((name) => [name, this.worker(name)!] as const);
    return new Map(all.filter(([name, { isLeaving }]) => !isLeaving && !this.drained.has(name)));
  }

  /** Whether the shards of this name are kept for a process that is restarting. */
  isReserved(name: string): boolean {
    const assignment = this.assignments.get(name);
    if (assignment === undefined || assignment.count !== this.count) return false;
    const isAbsent = this.worker(name)?.isLeaving ?? true;
    return isAbsent && assignment.rejoinDelayMs > 0 && !this.drained.has(name);
  }

  /** The name of the worker that owns a shard. */
  ownerName(id: string): string | undefined {
    return this.#owners.get(id)?.text;
  }

  owner(id: string): ShardOwner | null {
    const pair = this.#owners.get(id);
    if (pair === undefined) return null;
    const entries = [...(this.registrations.get(pair.text)?.values() ?? [])];
    const meta = entries.find(({ leaseId }) => leaseId === pair.leaseId)?.meta ?? null;
    return { worker: pair.text, meta, fence: new Fence(pair.createRevision) };
  }

  /** The shards of each worker name, and those without an owner. */
  ownership(): { readonly owned: Map<string, string[]>; readonly unowned: string[] } {
    const reserved = [...this.assignments.keys()].filter((name) => this.isReserved(name));
    const names = [...this.registrations.keys(), ...reserved, ...this.drained].sort();
    const owned = new Map(names.map((name): [string, string[]] => [name, []]));
    const unowned: string[] = [];
    for (const id of this.ids()) {
      const owner = this.#owners.get(id);
      (owner === undefined ? unowned : owned.get(owner.text))?.push(id);
    }
    return { owned, unowned };
  }
}

/** Keeps `state` up to date with the keys of `target`. An invalid value is reported, and the previous one stays. */
export function mirrorGroup(
  context: ClientContext,
  target: Target,
  state: GroupState,
  options: MirrorOptions & { readonly onError: (error: unknown) => void },
  onChange: (batch: MirrorBatch<KeyValue>) => void = () => {},
): Mirror<KeyValue> {
  const asIs = (pair: KeyValue) => pair;
  return new Mirror(context, target, asIs, options, (batch) => {
    for (const key of batch.deletes) state.apply(key, null);
    for (const [key, pair] of batch.puts) {
      try {
        state.apply(key, pair);
      } catch (error) {
        options.onError(error);
      }
    }
    onChange(batch);
  });
}
