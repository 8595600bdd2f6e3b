import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { readFirst } from "../elections/observe.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { MirrorBatch } from "../mirror/mirror-state.ts";
import { type Supervision, supervise } from "../supervisor.ts";
import { ChangeFlag } from "./change-flag.ts";
import type { ShardKeys } from "./format.ts";
import type { GroupState } from "./group.ts";

/** A planner is replaced after two such periods without a response. They double for each successor that does not respond either. */
const PATIENCE_MIN_MS = 1_250;
const PATIENCE_MAX_MS = 30_000;

/** Replaces a planner that does not respond to a change of the group, because its process is dead, paused or computing. */
export class PlannerWatchdog {
  readonly #context: ClientContext;
  readonly #keys: ShardKeys;
  readonly #changed: ChangeFlag;
  /** Stands for the changes since the last response; null if there are none. */
  #request: object | null = null;

  constructor(context: ClientContext, keys: ShardKeys) {
    this.#context = context;
    this.#keys = keys;
    this.#changed = new ChangeFlag(context.runtime.clock);
  }

  /** Takes every change of {@link ShardKeys.shared}. */
  onChange({ puts }: MirrorBatch<KeyValue>): void {
    this.#request = puts.has(this.#keys.plan) ? null : (this.#request ?? {});
    if (this.#request !== null) this.#changed.raise();
  }

  /** Never rejects. @param worker the name of this worker, which does not replace itself */
  run(group: GroupState, worker: string, supervision: Supervision): Promise<void> {
    const context = this.#context;
    const { signal } = supervision;
    return supervise(context, supervision, async () => {
      if (this.#request === null) await this.#changed.take(signal);
      const request = this.#request;
      const isUnanswered = async (waitMs: number) => {
        await pause(context.runtime.clock, waitMs, signal);
        return request !== null && this.#request === request;
      };
      // Every worker reads the planner's key before any deletes it, so they all replace the same planner.
      for (
        let ms = PATIENCE_MIN_MS;
        await isUnanswered(ms);
        ms = Math.min(2 * ms, PATIENCE_MAX_MS)
      ) {
        const planner = await readFirst(context, this.#keys.planner, { signal });
        if (planner === null || planner.text === worker) continue;
        const isOfEarlierRelease =
          (group.worker(planner.text) ?? { stage: "new" }).stage === undefined;
        if (isOfEarlierRelease) this.#request = null;
        if (await isUnanswered(ms)) await context.kv.delete(planner.key, { signal });
      }
      return 0;
    });
  }
}
