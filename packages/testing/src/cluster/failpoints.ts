/** The actions at a failpoint: the machine or process dies, the step stalls, or the step fails. */
export const FAILPOINT_ACTIONS = ["crash", "delay", "error"] as const;
export type FailpointAction = (typeof FAILPOINT_ACTIONS)[number];

interface Failpoint {
  readonly name: string;
  readonly actions: readonly FailpointAction[];
}

const beforeAndAfter = (steps: readonly string[]): string[] =>
  steps.flatMap((step) => [`${step}: before`, `${step}: after`]);

/** Operations on the log's files. A prepared segment is begun, then appended to, then removed. */
const LOG_STEPS = [
  "directory list",
  "directory sync",
  "prepared create",
  "prepared fill",
  "prepared fill-sync",
  "prepared begin",
  "prepared begin-sync",
  "prepared rename",
  "prepared remove",
  "segment open",
  "segment read",
  "segment repair",
  "segment repair-sync",
  "segment append",
  "segment append-sync",
  "segment remove",
];

/** Operations on the boot record and the list of known peers. Each is written to a temporary file, then renamed. */
const RECORD_STEPS = [
  "record open",
  "record read",
  "record create",
  "record fill",
  "record fill-sync",
  "record rename",
  "record remove",
];

/** Operations on the state: flushes, and the installation of a received snapshot. */
const STATE_STEPS = [
  "state flush",
  "install open",
  "install flush",
  "install adopt",
  "install remove-old",
];

/** Synchronous steps, which cannot fail. Writes are named after the tables in the state machine's records.ts. */
const APPLY_POINTS = [
  "apply put meta",
  "apply put lease",
  "apply put member",
  "apply put revision",
  "apply delete lease",
  "apply delete revision",
  "apply seal: before",
  "apply seal: after",
  "state sync",
  "snapshot scan",
  "install put",
];

/** The types of Raft messages. */
const LINK_MESSAGES = [
  "append",
  "append-response",
  "heartbeat",
  "heartbeat-response",
  "pre-vote",
  "pre-vote-response",
  "vote",
  "vote-response",
  "timeout-now",
  "read-index",
  "read-index-response",
] as const;

const PEER_CALLS = ["introduce", "forward", "lease-renew", "lease-remaining", "snapshot-frame"];

const named = (names: readonly string[], actions: readonly FailpointAction[]): Failpoint[] =>
  names.map((name) => ({ name, actions }));

/** All failpoints. */
export const FAILPOINTS: readonly Failpoint[] = [
  ...named(beforeAndAfter([...LOG_STEPS, ...RECORD_STEPS, ...STATE_STEPS]), FAILPOINT_ACTIONS),
  ...named(APPLY_POINTS, ["crash", "delay"]),
  // A message that cannot be sent or read breaks its connection.
  ...named(
    [...LINK_MESSAGES, ...PEER_CALLS].flatMap((type) => [`send ${type}`, `receive ${type}`]),
    FAILPOINT_ACTIONS,
  ),
];

interface Armed {
  readonly action: FailpointAction;
  /** How many times the point is passed before the action is taken. */
  skip: number;
}

/**
 * Points at which a member can be made to crash, stall or fail. All of them are in the simulated disk, store and links, so the production
 * code contains none.
 */
export class Failpoints {
  /** By name of the point. */
  readonly #armed = new Map<string, Armed[]>();
  /** How often each action was taken, by "point: action". */
  readonly taken = new Map<string, number>();
  #isIdle = true;

  /** Whether nothing is armed, so that callers can skip computing the name of a point. */
  get isIdle(): boolean {
    return this.#isIdle;
  }

  /** Arms an action. It is taken once, by the first member to reach the point after `skip` passes. */
  arm(point: string, action: FailpointAction, skip: number): void {
    this.#armed.getOrInsertComputed(point, () => []).push({ action, skip });
    this.#isIdle = false;
  }

  disarm(): void {
    this.#armed.clear();
    this.#isIdle = true;
  }

  /** Called at a failpoint. @returns the action to take, or null */
  take(point: string): FailpointAction | null {
    if (this.#isIdle) return null;
    const armed = this.#armed.get(point);
    const next = armed?.[0];
    if (armed === undefined || next === undefined) return null;
    if (next.skip > 0) {
      next.skip -= 1;
      return null;
    }
    armed.shift();
    if (armed.length === 0) this.#armed.delete(point);
    this.#isIdle = this.#armed.size === 0;
    const name = `${point}: ${next.action}`;
    this.taken.set(name, (this.taken.get(name) ?? 0) + 1);
    return next.action;
  }
}

/** Lets a component report that it has reached a failpoint. A crash happens inside `reach`; whatever runs afterwards has no effect. */
export interface Steps {
  /** @returns the action; the caller performs a delay or an error itself */
  reach(point: string): FailpointAction | null;
  /** Draws the length of a delay. Milliseconds. */
  drawDelayMs(): number;
}
