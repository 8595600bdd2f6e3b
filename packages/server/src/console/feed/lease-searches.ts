/** How long one reading of a page may test leases. Milliseconds. */
const SLICE_MS = 50;
/** Leases that are tested between two readings of the clock. Count. */
const STEP_LEASES = 500;
/** Unfinished searches that are kept. The oldest one starts again. Count. */
export const SEARCHES_MAX = 16;

/** How a lease relates to a page: hidden from its user, not what was searched for, or listed. */
export type Match = "hidden" | "other" | "found";

export interface FoundLeases {
  /** The number of leases that are not hidden. */
  readonly shownCount: number;
  readonly ids: readonly bigint[];
  readonly isComplete: boolean;
}

interface Search {
  readonly leases: Iterator<bigint>;
  readonly found: { shownCount: number; readonly ids: bigint[]; isComplete: boolean };
  /** The result of the previous pass, which is shown until this one is complete. */
  readonly previous: FoundLeases | null;
}

/** Filters the leases for a page. With very many, it takes several readings of that page. */
export class LeaseSearches {
  readonly #eachLease: () => Iterator<bigint>;
  readonly #nowMs: () => number;
  readonly #searches = new Map<string, Search>();

  constructor(eachLease: () => Iterator<bigint>, nowMs: () => number = () => performance.now()) {
    this.#eachLease = eachLease;
    this.#nowMs = nowMs;
  }

  /**
   * @param name identifies `matchOf`
   * @returns leases that may have ended since, unless the search took only this call
   */
  continue(name: string, matchOf: (id: bigint) => Match): FoundLeases {
    const known = this.#searches.get(name);
    const search = known ?? this.#begin(null);
    this.#searches.delete(name);
    const { found, previous } = search;
    const untilMs = this.#nowMs() + SLICE_MS;
    do step(search, matchOf);
    while (!found.isComplete && this.#nowMs() < untilMs);
    if (found.isComplete && known === undefined) return found;
    if (this.#searches.size === SEARCHES_MAX) this.#searches.delete([...this.#searches.keys()][0]!);
    this.#searches.set(name, found.isComplete ? this.#begin(found) : search);
    return found.isComplete ? found : (previous ?? found);
  }

  #begin(previous: FoundLeases | null): Search {
    const found = { shownCount: 0, ids: [], isComplete: false };
    return { leases: this.#eachLease(), found, previous };
  }
}

function step({ leases, found }: Search, matchOf: (id: bigint) => Match): void {
  for (let count = 0; count < STEP_LEASES; count += 1) {
    const { done, value: id } = leases.next();
    if (done) {
      found.isComplete = true;
      return;
    }
    const match = matchOf(id);
    if (match !== "hidden") found.shownCount += 1;
    if (match === "found") found.ids.push(id);
  }
}
