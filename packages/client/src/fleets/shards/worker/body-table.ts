/** What the body of each shard is doing in one process. It does no I/O. */
import { assert, type Timer } from "@conclave/base";
import type { Shard } from "./shard.ts";

export type BodyState =
  /** There is no body, and one may start. */
  | { readonly kind: "ready" }
  | { readonly kind: "running"; readonly shard: Shard; readonly sinceMs: number }
  /** The ownership has ended, and the body is within its grace period. */
  | { readonly kind: "lost" }
  /** The body has exceeded its grace period, and is still running. */
  | { readonly kind: "overrun" }
  /** The body has returned or failed, and may start again when the timer fires. */
  | { readonly kind: "delayed"; readonly timer: Timer };

type Kind = BodyState["kind"];
type StateOf<Wanted extends Kind> = Extract<BodyState, { readonly kind: Wanted }>;

/** The states that may follow each state. Only `ready` leads to a new body. */
const NEXT: Readonly<Record<Kind, readonly Kind[]>> = {
  ready: ["running", "delayed"],
  running: ["ready", "lost", "overrun"],
  lost: ["ready", "overrun"],
  overrun: ["ready"],
  delayed: ["ready"],
};

export const READY: BodyState = { kind: "ready" };

export class BodyTable {
  readonly #states = new Map<string, BodyState>();
  readonly #byKind = new Map(Object.keys(NEXT).map((kind) => [kind, new Map<string, BodyState>()]));

  stateOf(id: string): BodyState {
    return this.#states.get(id) ?? READY;
  }

  /** The shards in a state, in the order in which they entered it. */
  all<Wanted extends Exclude<Kind, "ready">>(kind: Wanted): ReadonlyMap<string, StateOf<Wanted>> {
    return this.#byKind.get(kind) as Map<string, StateOf<Wanted>>;
  }

  /** Requires: `to` may follow the current state. */
  move(id: string, to: BodyState): void {
    const from = this.stateOf(id).kind;
    assert(NEXT[from].includes(to.kind), `a body cannot go from ${from} to ${to.kind}`);
    this.#byKind.get(from)!.delete(id);
    if (to.kind === "ready") {
      this.#states.delete(id);
      return;
    }
    this.#states.set(id, to);
    this.#byKind.get(to.kind)!.set(id, to);
  }
}
