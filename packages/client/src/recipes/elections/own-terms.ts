import type { ClientContext } from "../../etcd/context.ts";
import { Hold } from "../../ownership/holds/hold.ts";

type OwnTerm = Hold & { readonly mayBeTransferred: boolean };

/** The terms of one client, by the name of their election. */
export class OwnTerms {
  readonly #context: ClientContext;
  readonly #byName = new Map<string, OwnTerm>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  add(term: OwnTerm): void {
    this.#byName.set(term.name, term);
  }

  delete(term: OwnTerm): void {
    if (this.#byName.get(term.name) === term) this.#byName.delete(term.name);
  }

  /**
   * The program's check whether it leads, which shows it the loss of an earlier term. Reads the
   * clock, so that it is false after a pause in which the session may have expired.
   */
  check(name: string): boolean {
    const term = this.#byName.get(name);
    if (term?.isOver === false) return !term.mayBeTransferred;
    const { losses } = this.#context.sessions;
    losses.markSeen((hold) => hold instanceof Hold && hold.isTerm && hold.name === name);
    return false;
  }
}
