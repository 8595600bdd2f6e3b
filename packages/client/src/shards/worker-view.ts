import type { Timer } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { hasCode } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { Mirror } from "../mirror/mirror.ts";
import type { Supervision } from "../supervisor.ts";
import type { Claims } from "./claims.ts";
import type { StoredConfig } from "./definition.ts";
import { decodeAssignment, type ShardKeys } from "./format.ts";
import { GroupState, mirrorGroup } from "./group.ts";
import type { Readiness } from "./readiness.ts";
import { PlannerWatchdog } from "./watchdog.ts";

/** How long a new worker leaves the assignment of its predecessor alone, so that the planner can withdraw it. */
const INHERIT_AFTER_MS = 1_000;

/** The keys that one registration follows: the shared keys of its group, and its own assignment. */
export class WorkerView implements AsyncDisposable {
  /** Without assignments and owners. */
  readonly group: GroupState;
  readonly watchdog: PlannerWatchdog;
  readonly #context: ClientContext;
  readonly #keys: ShardKeys;
  readonly #name: string;
  readonly #config: StoredConfig;
  readonly #options: { readonly onError: (error: unknown) => void };
  readonly #resized = new AbortController();
  readonly #shared: Mirror<KeyValue>;
  #assignment: Mirror<KeyValue> | null = null;
  #inheriting: Timer | null = null;
  /** Called after a change of the shared keys, with whether it affects the shards that this worker may claim. */
  #onShared: (isRelevant: boolean) => void = () => {};

  constructor(
    context: ClientContext,
    keys: ShardKeys,
    name: string,
    config: StoredConfig,
    reporter: Supervision["reporter"],
  ) {
    this.#context = context;
    this.#keys = keys;
    this.#name = name;
    this.#config = config;
    this.group = new GroupState(keys);
    this.watchdog = new PlannerWatchdog(context, keys);
    // The planner reports invalid values.
    const onError = (error: unknown) => hasCode(error, "INVALID_VALUE") || reporter.report(error);
    this.#options = { onError };
    this.#shared = mirrorGroup(context, keys.shared, this.group, this.#options, (batch) => {
      if (this.#shared.get(keys.config)?.modRevision !== config.revision) this.#resized.abort();
      this.watchdog.onChange(batch);
      const isChanged = (key: string) => batch.puts.has(key) || batch.deletes.has(key);
      this.#onShared(isChanged(keys.ids) || isChanged(keys.drain(name)));
    });
  }

  /** Aborts when the config key is no longer the one that the worker has read. */
  get resized(): AbortSignal {
    return this.#resized.signal;
  }

  ready(): Promise<void> {
    return this.#shared.ready();
  }

  /** The conditions of a claim: the shard has not been removed, and the worker is not drained. Null while it is. */
  conditions(): readonly Comparison[] | null {
    const keys = this.#keys;
    if (this.group.drained.has(this.#name)) return null;
    return [
      compare({ key: keys.config }).modRevision.eq(this.#config.revision),
      compare({ key: keys.ids }).modRevision.eq(this.#shared.get(keys.ids)?.modRevision ?? 0),
      compare({ key: keys.drain(this.#name) }).absent(),
    ];
  }

  /**
   * Passes every change on to the worker. Resolves when the assignment has been read.
   * @param mayInherit whether an assignment that exists already applies at once
   */
  follow(claims: Claims, readiness: Readiness, mayInherit: boolean): Promise<void> {
    const key = this.#keys.assignment(this.#name);
    const { count } = this.#config;
    const assign = () => {
      this.#inheriting?.cancel();
      const pair = mirror.get(key);
      const assignment = pair && decodeAssignment(pair);
      const shards = assignment?.count === count ? assignment.shards : [];
      // An assignment may be older than the removal of an id.
      const ids = count === null ? new Set(this.group.ids()) : null;
      claims.assign(ids === null ? shards : shards.filter((id) => ids.has(id)));
      claims.onPing(assignment?.ping ?? 0);
    };
    let isFirst = true;
    const mirror = new Mirror<KeyValue>(
      this.#context,
      { key },
      (pair) => pair,
      this.#options,
      ({ resync }) => {
        if (resync && !isFirst) claims.onResync();
        if (!isFirst || mayInherit) assign();
        else this.#inheriting = this.#context.runtime.clock.setTimer(INHERIT_AFTER_MS, assign);
        isFirst = false;
      },
    );
    this.#assignment = mirror;
    this.#onShared = (isRelevant) => {
      readiness.groupFactor = this.group.settleFactor;
      if (isRelevant) assign();
    };
    this.#onShared(false);
    return mirror.ready();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#inheriting?.cancel();
    await Promise.all([this.#shared.close(), this.#assignment?.close()]);
  }
}
