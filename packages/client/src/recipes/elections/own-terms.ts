import type { Hold } from "../../ownership/holds/hold.ts";

/** The terms of one client, by the name of their election. */
export class OwnTerms {
  readonly #byName = new Map<string, Hold>();

  add(term: Hold): void {
    this.#byName.set(term.name, term);
  }

  delete(term: Hold): void {
    if (this.#byName.get(term.name) === term) this.#byName.delete(term.name);
  }

  /** Reads the clock, so that it is false after a pause in which the session may have expired. */
  has(name: string): boolean {
    return this.#byName.get(name)?.isOver === false;
  }
}
