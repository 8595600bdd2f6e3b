/**
 * The warning about a lock, a term or a shard that was lost without its holder noticing. It is due
 * when the hold is ended, because until then the holder may still look.
 */
import type { ClientContext } from "../../etcd/context.ts";
import { onAbort } from "../../support/async/abort.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { warn, warnAtExit } from "../../support/errors/warn.ts";
import { Ownership } from "./ownership.ts";

const CODE = "CONCLAVE_UNSEEN_LOSS";
/** Lost holds that have not been ended. Count. Beyond it, the oldest is reported early. */
export const PENDING_MAX = 1_000;
/** The most losses that a client names in {@link WINDOW_MS}. Count. */
export const WARNINGS_MAX = 100;
const WINDOW_MS = 60_000;

const CHECK_SIGNAL = "Pass its signal to the work, or call assert() before you rely on the result";

/** The exit listener keeps an unclosed client in memory only while it has something to report. */
interface ExitTarget {
  readonly weak: WeakRef<UnseenLosses>;
  strong: UnseenLosses | null;
}

/** The losses of one client that its program has not seen. */
export class UnseenLosses {
  /** The shards that are owned. Unlike locks and terms, they have no section of their own. */
  readonly shards: Set<Ownership> = new Set();
  readonly #context: ClientContext;
  readonly #pending = new Set<Ownership>();
  /** Warnings that Node.js emits only in the next tick, which `process.exit` does not wait for. */
  readonly #unsent: string[] = [];
  #window = { sinceMs: Number.NEGATIVE_INFINITY, count: 0 };
  readonly #exitTarget: ExitTarget = { weak: new WeakRef(this), strong: null };
  #stopListening: (() => void) | undefined;
  #isExiting = false;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#updateExitListener();
    onAbort(context.closed, () => this.#onClosed());
  }

  /** Remembers a loss, in case the program never ends the hold by itself. */
  onLost(owned: Ownership): void {
    if (owned.isLossSeen) return;
    this.#pending.add(owned);
    const [oldest] = this.#pending;
    if (this.#pending.size > PENDING_MAX) this.report(oldest!);
    if (this.#context.closed.aborted) this.#onClosed([owned]);
    this.#updateExitListener();
  }

  /** Warns if the hold was lost and its holder has not seen that. Only the first call does. */
  report(owned: Ownership, loss: ConclaveError | null = owned.loss()): void {
    if (loss === null) return;
    this.#pending.delete(owned);
    if (owned.isUnseen(loss)) {
      owned.isLossSeen = true;
      this.warn(loss, CHECK_SIGNAL);
    }
    this.#updateExitListener();
  }

  /** @param remedy how the program can notice such a loss */
  warn(loss: ConclaveError, remedy: string): void {
    const nowMs = this.#context.runtime.clock.nowMs();
    if (nowMs - this.#window.sinceMs >= WINDOW_MS) this.#window = { sinceMs: nowMs, count: 0 };
    this.#window.count += 1;
    const effect = "The program did not notice, and may have worked beside the next holder";
    if (this.#window.count <= WARNINGS_MAX) this.#emit(`${loss.message}. ${effect}. ${remedy}`);
    if (this.#window.count === WARNINGS_MAX + 1) {
      this.#emit("further holds were lost unnoticed; they are not listed for up to a minute");
    }
  }

  #emit(message: string): void {
    if (this.#isExiting) {
      warnAtExit(CODE, message);
      return;
    }
    warn(CODE, message);
    this.#unsent.push(message);
    this.#updateExitListener();
    process.nextTick(() => {
      this.#unsent.shift();
      this.#updateExitListener();
    });
  }

  /** A request whose callback is still running reports the loss when that ends. */
  #onClosed(lost: Iterable<Ownership> = this.#pending): void {
    for (const owned of lost) if (!owned.hasCallback) this.report(owned);
    this.#updateExitListener();
  }

  #onExit(): void {
    this.#isExiting = true;
    for (const message of this.#unsent.splice(0)) warnAtExit(CODE, message);
    for (const owned of this.#pending) this.report(owned);
    for (const work of [...this.#context.lifecycle.heldWork, ...this.shards]) {
      if (work instanceof Ownership) this.report(work, work.overdueLoss());
    }
  }

  #updateExitListener(): void {
    const { closed, runtime } = this.#context;
    const hasNews = this.#pending.size > 0 || this.#unsent.length > 0;
    this.#exitTarget.strong = hasNews ? this : null;
    if (!closed.aborted || hasNews) {
      this.#stopListening ??= runtime.atExit?.(UnseenLosses.#listenerFor(this.#exitTarget));
    } else {
      this.#stopListening?.();
      this.#stopListening = undefined;
    }
  }

  static #listenerFor(target: ExitTarget): () => void {
    return () => {
      const losses = target.weak.deref();
      if (losses !== undefined) losses.#onExit();
    };
  }
}
