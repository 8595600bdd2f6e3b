/** How the losses of one client reach its program: as a warning, and as the error of a `close`. */
import type { ConclaveError, SessionLostError } from "../../support/errors/errors.ts";
import { listOf, warn } from "../../support/errors/warn.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";

/** Lost holds that have not been ended. Count. Beyond it, the oldest is forgotten. */
export const PENDING_MAX = 1_000;
/** The most sessions that a client warns about in {@link WINDOW_MS}. Count. */
export const WARNINGS_MAX = 100;
const WINDOW_MS = 60_000;

export interface LostHold {
  /** Its loss, unless the program has seen it. From then on, it has. */
  takeUnseenLoss(): ConclaveError | null;
}

export class Losses {
  readonly #runtime: Runtime;
  /** The lost holds that the program has not ended, each with its session. */
  readonly #pending = new Map<LostHold, object>();
  #window = { sinceMs: Number.NEGATIVE_INFINITY, count: 0 };

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  add(hold: LostHold, session: object): void {
    this.#pending.set(hold, session);
    const [oldest] = this.#pending.keys();
    if (this.#pending.size > PENDING_MAX) this.#pending.delete(oldest!);
  }

  delete(hold: LostHold): void {
    this.#pending.delete(hold);
  }

  /** Records that the program has seen the losses of these holds. */
  markSeen(isSeen: (hold: LostHold) => boolean): void {
    for (const hold of this.#pending.keys()) {
      if (!isSeen(hold)) continue;
      this.#pending.delete(hold);
      hold.takeUnseenLoss();
    }
  }

  /**
   * Ends the lost holds of `session`, or of all sessions.
   * @throws the first of their losses that the program has not seen
   */
  throwUnseen(session?: object): void {
    let first: ConclaveError | null = null;
    for (const [hold, its] of this.#pending) {
      if (session !== undefined && its !== session) continue;
      this.#pending.delete(hold);
      const loss = hold.takeUnseenLoss();
      first ??= loss;
    }
    if (first !== null) throw first;
  }

  /** @param held names what has ended with the session */
  warnOfSession(error: SessionLostError, explanation: string, held: readonly string[]): void {
    const { clock, onOutage = (message) => warn("CONCLAVE_SESSION_LOST", message) } = this.#runtime;
    const nowMs = clock.nowMs();
    if (nowMs - this.#window.sinceMs >= WINDOW_MS) this.#window = { sinceMs: nowMs, count: 0 };
    this.#window.count += 1;
    const effect = held.length === 0 ? "" : `. It held ${listOf(held)}`;
    if (this.#window.count <= WARNINGS_MAX) onOutage(`${error.message}${explanation}${effect}`);
    if (this.#window.count === WARNINGS_MAX + 1) {
      onOutage("further sessions were lost; they are not listed for up to a minute");
    }
  }
}
