import type { ClientContext } from "../../../etcd/context.ts";
import { waitAtMost } from "../../../lifecycle/lifecycle.ts";
import { JointSignal, onAbort } from "../../../support/async/abort.ts";
import type { ResolvedRunOptions } from "../group/options.ts";
import { FINISHING_WORKER, type Routes } from "./routes.ts";

/**
 * How long a shutdown waits for the handover before it closes the server's port. Until they have
 * seen that the worker is leaving, other processes connect to that port, and a connection that
 * arrives just as it closes is reset.
 */
const HANDOVER_WAIT_MS = 1_000;

type WorkOptions = ResolvedRunOptions & { readonly signal: AbortSignal };
/** One call of `run`. */
type Work = (options: WorkOptions) => Promise<void>;

/**
 * Decides when a process owns shards during its shutdown.
 *
 * It is about to close its port, so it stops its worker as soon as another can take over. That
 * one may be stopping too, or be dead. If no worker is left while a `find` waits, the process
 * therefore joins again until its calls have returned. Such processes cannot forward to each other,
 * so they all use one name, and take turns at owning every shard.
 */
export class Handover {
  readonly #context: ClientContext;
  readonly #routes: Routes;
  readonly #work: Work;
  /** The calls of `find` that are waiting. Count. */
  #waiters = 0;
  #onChange = (): void => {};

  constructor(context: ClientContext, routes: Routes, work: Work) {
    this.#context = context;
    this.#routes = routes;
    this.#work = work;
    routes.onChange = () => this.#onChange();
  }

  /** Counts a call of `find` until the result is disposed of. */
  addWaiter(): Disposable {
    const add = (count: number): void => {
      this.#waiters += count;
      this.#onChange();
    };
    add(1);
    return { [Symbol.dispose]: () => add(-1) };
  }

  /** Works until the signal aborts, or the first period of a shutdown starts. */
  async run(options: WorkOptions): Promise<void> {
    // Reserved shards get no other owner, so stopping early would only lengthen the gap.
    if (options.rejoinDelayMs > 0 || options.capacity === 0) return await this.#work(options);
    const routes = this.#routes;
    using over = new JointSignal(options.signal, this.#context.lifecycle.stages.signalOf("grace"));
    const { signal } = over;
    await this.#workUntilHandover({ ...options, signal });
    const finishing = { ...options, signal, name: FINISHING_WORKER, settleMs: 0, onJoined() {} };
    const isNeeded = () => this.#waiters > 0 && !routes.hasSuccessor && !routes.isDrained;
    while (await this.#until(isNeeded, signal)) {
      await this.#workUntil(() => this.#waiters === 0, finishing);
    }
  }

  async #workUntilHandover(options: WorkOptions): Promise<void> {
    const { lifecycle, runtime } = this.#context;
    const isDue = () => lifecycle.stages.hasReached("draining") && this.#routes.hasSuccessor;
    const working = this.#workUntil(isDue, options);
    const ended = working.catch(() => {});
    const removeDrain = lifecycle.onDrain(async () => {
      this.#onChange();
      if (isDue()) await waitAtMost(runtime.clock, HANDOVER_WAIT_MS, ended);
    });
    await working.finally(removeDrain);
  }

  async #workUntil(isDone: () => boolean, options: WorkOptions): Promise<void> {
    const stop = new AbortController();
    void this.#until(isDone, options.signal).then(() => stop.abort());
    await this.#work({ ...options, signal: stop.signal });
  }

  /** Requires: no other call is waiting. @returns false if the signal has aborted first */
  async #until(isMet: () => boolean, signal: AbortSignal): Promise<boolean> {
    const met = Promise.withResolvers<void>();
    this.#onChange = () => isMet() && met.resolve();
    this.#onChange();
    await met.promise.finally(onAbort(signal, met.resolve));
    return !signal.aborted;
  }
}
