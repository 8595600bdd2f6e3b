/**
 * Requests whose caller hung up before the response began. Their handlers usually keep running, and
 * have finished when they try to respond. Long polls and some Fastify handlers never respond
 * to a closed connection. They cannot be told from a slow handler, so no request causes a warning.
 */
import type { ServerResponse } from "node:http";
import type { Clock } from "@conclave/base";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";

/** The most requests that are remembered. Count. Beyond it, the oldest is forgotten. */
export const ABANDONED_MAX = 10_000;

/** These change nothing (RFC 9110, 9.2.1), and include long polls, which are never answered. */
const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

interface Abandoned {
  readonly isSafe: boolean;
  readonly hungUpAtMs: number;
  readonly answered: Promise<void>;
}

export class AbandonedRequests {
  readonly #clock: Clock;
  readonly #requests = new Set<Abandoned>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(method: string, response: Pick<ServerResponse, "writeHead" | "end">): void {
    const { promise: answered, resolve } = Promise.withResolvers<void>();
    const isSafe = SAFE_METHODS.has(method);
    const hungUpAtMs = this.#clock.nowMs();
    const request = { isSafe, hungUpAtMs, answered };
    const requests = this.#requests.add(request);
    if (requests.size > ABANDONED_MAX) requests.delete(requests.values().next().value!);
    // A closed response emits no more events.
    for (const name of ["writeHead", "end"] as const) {
      const original = response[name];
      Reflect.set(response, name, (...args: unknown[]): unknown => {
        requests.delete(request);
        resolve();
        return Reflect.apply(original, response, args);
      });
    }
  }

  /**
   * Waits for the handlers to respond, for at most `graceMs`. For a safe method, that
   * time counts from the hang-up. Never rejects.
   */
  async untilAnswered(graceMs: number): Promise<void> {
    const clock = this.#clock;
    const startedMs = clock.nowMs();
    for (const request of this.#requests) {
      const deadlineMs = (request.isSafe ? request.hungUpAtMs : startedMs) + graceMs;
      const leftMs = deadlineMs - clock.nowMs();
      if (leftMs > 0) await waitAtMost(clock, leftMs, request.answered);
    }
  }

  forgetOlderThan(ageMs: number): void {
    for (const request of this.#requests) {
      if (this.#clock.nowMs() - request.hungUpAtMs > ageMs) this.#requests.delete(request);
    }
  }
}
