/** The part of the stage `draining` that stops the HTTP servers and finishes their requests. */
import type { Server } from "node:net";
import { systemClock } from "@conclave/base";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { warnOfOverrun } from "../../lifecycle/shutdown-warnings.ts";
import { must } from "../../support/arguments/arguments.ts";
import { DelayedExit, delayProgramListeners } from "./framework.ts";
import { HttpRequests } from "./http-requests.ts";

/**
 * How long unused connections stay open after the last request, ms. A caller that is active sends
 * a request in this time, and the response tells it to reconnect. Waiting for the keep-alive
 * timeout instead would take more than a minute behind a load balancer.
 */
const QUIET_MS = 2_000;
/** How long a late response that the program has just ended may take to close, ms. */
const FLUSH_MS = 250;

export class ServerStep implements Disposable {
  readonly #requests: HttpRequests;
  /** Lets the framework's listeners run. Null if the program has passed its servers. */
  readonly #releaseListeners: (() => void) | null = null;
  /** Null unless a framework has taken the signal. */
  #exit: DelayedExit | null = null;

  /** @throws TypeError if `server` is not one of its types */
  constructor(
    server: Server | readonly Server[] | "framework",
    signals: readonly NodeJS.Signals[],
  ) {
    if (server === "framework") {
      this.#requests = new HttpRequests([], () => true);
      this.#releaseListeners = delayProgramListeners(signals);
      return;
    }
    const servers: readonly Server[] = Array.isArray(server) ? server : [server];
    const expected =
      'an HTTP server (the result of app.listen() in Express, app.server in Fastify), an array of them, or "framework"';
    must(servers.every(isServer), "server", expected, server);
    // For "localhost", Fastify listens on a second address with a server that it does not expose.
    const handlers = servers.flatMap((each) => each.listeners("request"));
    const hasSameHandler = (other: Server) =>
      other.listeners("request").some((each) => handlers.includes(each));
    this.#requests = new HttpRequests(servers, hasSameHandler);
  }

  /** Call it when the signal arrives. */
  begin(signal: NodeJS.Signals, programListens: boolean): void {
    this.#requests.endConnections();
    if (this.#releaseListeners !== null && programListens) this.#exit = new DelayedExit(signal);
  }

  /**
   * Takes no more requests, and waits for those in progress. Never rejects.
   * @param afterwards runs before late requests are reported, because it may end them
   */
  async finishRequests(graceMs: number, afterwards?: () => Promise<void>): Promise<void> {
    const requests = this.#requests;
    const clock = systemClock({ keepsProcessAlive: true });
    if (this.#exit !== null) this.#releaseListeners?.();
    requests.abandoned.forgetOlderThan(graceMs);
    await waitAtMost(clock, graceMs, this.#untilFinished(graceMs));
    const isLate = requests.inProgress.length > 0;
    requests.closeUnused();
    await afterwards?.();
    if (!isLate) return;
    if (afterwards !== undefined)
      await waitAtMost(clock, FLUSH_MS, requests.quiet(systemClock(), 0));
    warnOfOverrun(requests.inProgress, graceMs);
  }

  async #untilFinished(graceMs: number): Promise<void> {
    const requests = this.#requests;
    const stopped = this.#exit?.requested ?? requests.stopListening();
    do {
      const quiet = requests.quiet(systemClock(), Math.min(QUIET_MS, graceMs / 2));
      // A server that is found later may still have requests when the others have closed.
      const finished = stopped.then(() => (requests.inProgress.length > 0 ? quiet : undefined));
      await Promise.race([finished, quiet]);
      await requests.abandoned.untilAnswered(graceMs);
    } while (requests.inProgress.length > 0);
  }

  /** Gives the process back to the program, and exits if a framework has asked for that. */
  [Symbol.dispose](): void {
    this.#requests[Symbol.dispose]();
    this.#releaseListeners?.();
    this.#exit?.release();
  }
}

function isServer(given: unknown): boolean {
  const { close, prependListener } = Object(given) as Partial<Server>;
  return typeof close === "function" && typeof prependListener === "function";
}
