import type { Timer } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import { op } from "../../etcd/kv/op.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { PendingReleases } from "../../ownership/mutex/cleanup.ts";
import { isKeyOf } from "../../ownership/mutex/longer-names.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";
import { onAbort } from "../../support/async/abort.ts";
import { arrivalsAmong, roundsKey } from "./rounds.ts";

/** How long after this client's last arrival the state of a barrier is deleted. ms */
const IDLE_MS = 60_000;
/** Barriers that await their deletion. Count. Beyond it, the oldest is deleted early. */
const IDLE_BARRIERS_MAX = 1_000;

/** Deletes the stored rounds of a barrier. @returns false if it has parties */
export async function maybeDeleteRounds(
  context: ClientContext,
  name: string,
  limits: CallLimits,
): Promise<boolean> {
  const prefix = queuePrefix(name);
  // The read could otherwise overtake the deletions of this client's finished parties.
  const left = context.singleton(PendingReleases).keysBelow(prefix);
  await Promise.all(
    left
      .filter((key) => isKeyOf(name, key))
      .map((key) => context.txn().then(op.delete(key)).commitAs("idempotent", limits)),
  );
  const { results, revision } = await context.readAll(limits, op.getAll({ prefix }));
  if (arrivalsAmong(name, results[0].items).length > 0) return false;
  const isUnchanged = compare({ prefix }).createRevision.lt(revision + 1);
  const txn = context
    .txn()
    .if(isUnchanged)
    .then(op.delete(roundsKey(name)));
  return (await txn.commitAs("once", limits)).succeeded;
}

/**
 * Deletes the state of the barriers whose parties name their steps, once they are idle. It holds
 * only the number of the generation, which such parties do not depend on. Each client tries, so the
 * last one to leave succeeds.
 */
export class IdleBarriers {
  readonly #context: ClientContext;
  /** By name, the oldest first. */
  readonly #timers = new Map<string, Timer>();

  constructor(context: ClientContext) {
    this.#context = context;
    onAbort(context.closed, () => {
      for (const name of this.#timers.keys()) this.#delete(name);
    });
  }

  onLeft(name: string): void {
    const { closed, runtime } = this.#context;
    if (closed.aborted) return;
    this.#forget(name);
    const clock = runtime.backgroundClock ?? runtime.clock;
    this.#timers.set(
      name,
      clock.setTimer(IDLE_MS, () => this.#delete(name)),
    );
    const [oldest] = this.#timers.keys();
    if (this.#timers.size > IDLE_BARRIERS_MAX) this.#delete(oldest!);
  }

  #forget(name: string): void {
    this.#timers.get(name)?.cancel();
    this.#timers.delete(name);
  }

  /** After a failure, the state stays until the barrier is used again or removed. */
  #delete(name: string): void {
    this.#forget(name);
    const deleting = maybeDeleteRounds(this.#context, name, {});
    this.#context.sessions.finishBeforeClose(deleting.then(ignore, ignore));
  }
}

const ignore = (): void => {};
