/**
 * The elected worker that writes the assignments. They are advice: exclusion rests on the owner
 * keys alone, so a stale or second planner can cost balance but not safety. This file decides when
 * to plan, and plan.ts what the plan is.
 */
import type { Clock } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import type { Mirror } from "../../../etcd/mirror/mirror.ts";
import type { MirrorBatch } from "../../../etcd/mirror/mirror-state.ts";
import { type Supervision, supervise } from "../../../lifecycle/supervisor.ts";
import type { Term } from "../../../recipes/elections/term.ts";
import { JointSignal } from "../../../support/async/abort.ts";
import { ChangeFlag } from "../../../support/async/change-flag.ts";
import { FOREGROUND_DELAY } from "../../../support/runtime/retry.ts";
import { wallNowMs } from "../../../support/runtime/runtime.ts";
import type { ShardKeys } from "../group/format.ts";
import { GroupState, mirrorGroup } from "../group/group.ts";
import { LocalGroups } from "../group/local-groups.ts";
import { commitPlan } from "./commit.ts";
import { PingTracker } from "./pings.ts";
import { type Plan, planFor } from "./plan.ts";

/**
 * New workers get shards once none has joined for this long, so that a fleet that starts together
 * is planned once.
 */
const JOIN_QUIET_MS = 100;
/** The longest that further joins can delay a new worker. */
const JOIN_DELAY_MAX_MS = 1_000;
/** Changes of owners are collected for this long before the next plan. */
const OWNERS_DELAY_MS = 200;
/**
 * Owners and timers also wait for this multiple of the time that the last plan took, so that a
 * large group leaves its planner time for its own claims.
 */
const REST_FACTOR = 10;
const REST_MAX_MS = 20_000;

/**
 * Plans after every change of the group, until the term is lost or `done` aborts. It continues
 * while the client shuts down, so that the planner can hand over its own shards.
 * @throws ConclaveError if the group cannot be read
 */
export async function runPlanner(
  context: ClientContext,
  keys: ShardKeys,
  term: Term,
  done: AbortSignal,
  reporter: Supervision["reporter"],
): Promise<void> {
  using stop = new JointSignal(term.lost, done);
  const { signal } = stop;
  const group = new GroupState(keys);
  using planner = new Planner(context, group, term);
  const options = { signal, onError: (error: unknown) => reporter.report(error) };
  await using mirror = mirrorGroup(context, { prefix: keys.prefix }, group, options, (batch) =>
    planner.onChanged(batch),
  );
  await mirror.ready();
  const supervision = { signal, reporter, delay: FOREGROUND_DELAY };
  await supervise(context, supervision, () => planner.step(mirror, signal));
  context.singleton(LocalGroups).setPlanned(keys.name, []);
}

class Planner implements Disposable {
  readonly #context: ClientContext;
  readonly #clock: Clock;
  readonly #group: GroupState;
  readonly #term: Term;
  readonly #pings = new PingTracker();
  readonly #changed: ChangeFlag;
  /** The revision of the last change that the other workers expect a response to. */
  #requestedAt = 0;
  /** See {@link REST_FACTOR}. */
  #restMs = 0;
  /** The last series of joins: when it began, and when it ends and its workers take part. */
  #joins = { firstMs: 0, endMs: Number.NEGATIVE_INFINITY };

  constructor(context: ClientContext, group: GroupState, term: Term) {
    this.#context = context;
    this.#clock = context.runtime.clock;
    this.#group = group;
    this.#term = term;
    this.#changed = new ChangeFlag(this.#clock);
  }

  onChanged({ puts, deletes, resync, revision }: MirrorBatch<KeyValue>): void {
    const { keys } = this.#group;
    const changed = [...puts.keys(), ...deletes].filter((key) => key.startsWith(keys.group));
    if (resync || changed.some((key) => needsResponse(keys, key))) this.#requestedAt = revision;
    if ([...puts.values()].some((pair) => isJoin(keys, pair))) this.#extendJoins();
    if (resync || changed.length > 0) this.#changed.raise();
    else this.#changed.raiseAt(this.#clock.nowMs() + OWNERS_DELAY_MS + this.#restMs);
  }

  /** Waits for a reason to plan, and stores the plan if necessary. */
  async step(mirror: Mirror<KeyValue>, signal: AbortSignal): Promise<0> {
    await this.#changed.take(signal);
    const plan = this.#plan(mirror.revision);
    if (!this.#mustStore(plan, mirror)) return 0;
    try {
      const revision = await commitPlan(this.#context, this.#group, this.#term, plan, signal);
      // The next plan must see this one, or it would count the same departures again.
      await mirror.atLeast(revision, { signal });
    } finally {
      this.#changed.raise();
    }
    return 0;
  }

  [Symbol.dispose](): void {
    this.#changed[Symbol.dispose]();
  }

  #extendJoins(): void {
    const nowMs = this.#clock.nowMs();
    const firstMs = nowMs < this.#joins.endMs ? this.#joins.firstMs : nowMs;
    const endMs = Math.min(nowMs + JOIN_QUIET_MS, firstMs + JOIN_DELAY_MAX_MS);
    this.#joins = { firstMs, endMs };
  }

  /** Computes a plan, and schedules the next one for when the passing of time could change it. */
  #plan(revision: number): Plan {
    const { name } = this.#group.keys;
    const local = this.#context.singleton(LocalGroups);
    const nowMs = this.#clock.nowMs();
    const wallMs = wallNowMs(this.#context.runtime);
    const joinsEndMs = this.#joins.endMs;
    const { contacts, dueMs: pingsDueMs } = this.#pings.observe(this.#group, nowMs);
    const plan = planFor(this.#group, {
      contacts,
      includesNew: nowMs >= joinsEndMs,
      elsewhere: local.plannedBesides(name),
      revision,
      wallMs,
    });
    local.setPlanned(name, plan.sessions);
    this.#restMs = Math.min(REST_MAX_MS, REST_FACTOR * (this.#clock.nowMs() - nowMs));
    const turnoverEndsMs = nowMs + Date.parse(plan.turnover.until ?? "") - wallMs;
    for (const atMs of [pingsDueMs + this.#restMs, joinsEndMs, turnoverEndsMs]) {
      if (atMs > nowMs) this.#changed.raiseAt(atMs);
    }
    return plan;
  }

  #mustStore({ turnover, writes, stops }: Plan, mirror: Mirror<KeyValue>): boolean {
    if (writes.length > 0 || stops.length > 0) return true;
    if (turnover.until !== this.#group.turnover.until) return true;
    // The other workers replace a planner that does not rewrite the plan key after a change.
    return (mirror.get(this.#group.keys.plan)?.modRevision ?? 0) < this.#requestedAt;
  }
}

/** The planner's own writes need none: the plan key, and the assignments, which sort first. */
function needsResponse(keys: ShardKeys, key: string): boolean {
  return key >= keys.config && key !== keys.plan;
}

function isJoin(keys: ShardKeys, { keyText, version }: KeyValue): boolean {
  return version === 1 && keyText.startsWith(keys.worker(""));
}
