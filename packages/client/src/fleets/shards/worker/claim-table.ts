/** The state of each owner key of one registration. It does no I/O. */
import { assert } from "@conclave/base";

/** The states that may follow each state. */
const NEXT = {
  none: ["wanted", "releasing"],
  /** It is to be claimed. */
  wanted: ["claiming", "blocked", "releasing", "none"],
  /** The claim is in flight. */
  claiming: ["owned", "blocked", "wanted", "in-doubt", "releasing", "none"],
  /** It is assigned, but another worker has the key or the body cannot start yet. */
  blocked: ["wanted", "releasing", "none"],
  /** The claim had no response, and may still take effect. */
  "in-doubt": ["releasing"],
  /** The body is running. */
  owned: ["releasing", "lost"],
  /** The session has ended, and the key is kept until the body has too. */
  lost: ["releasing"],
  /** The key is to be deleted if it is ours. */
  releasing: ["wanted", "none"],
} as const;

type ClaimState = keyof typeof NEXT;

export class ClaimTable {
  readonly #states = new Map<string, ClaimState>();
  /** The shards in each state, in the order in which they entered it. */
  readonly #ids = new Map(Object.keys(NEXT).map((state) => [state, new Set<string>()]));

  stateOf(id: string): ClaimState {
    return this.#states.get(id) ?? "none";
  }

  count(state: ClaimState): number {
    return this.#ids.get(state)!.size;
  }

  /** The shards that have been in a state for the longest. */
  list(state: ClaimState, countMax: number = Number.POSITIVE_INFINITY): string[] {
    const ids: string[] = [];
    for (const id of this.#ids.get(state)!) if (ids.push(id) >= countMax) break;
    return ids;
  }

  /** Requires: `to` may follow the current state. */
  move(id: string, to: ClaimState): void {
    const from = this.stateOf(id);
    const allowed: readonly ClaimState[] = NEXT[from];
    assert(allowed.includes(to), `a claim cannot go from ${from} to ${to}`);
    this.#ids.get(from)!.delete(id);
    if (to === "none") return void this.#states.delete(id);
    this.#states.set(id, to);
    this.#ids.get(to)!.add(id);
  }
}
