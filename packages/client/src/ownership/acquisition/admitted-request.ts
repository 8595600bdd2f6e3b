/** Makes a burst of lock requests wait before they have timers, signals or entries. */

import type { ClientContext } from "../../etcd/context.ts";
import type { AdmissionQueue } from "../../etcd/transport/admission-queue.ts";
import type { CallBounds } from "../../support/arguments/limits.ts";

/**
 * The credit of one lock request. The request must return it before it waits for another holder:
 * that holder may be a task of this client, and need a credit before it releases its lock.
 */
export class AdmittedRequest {
  /** How long the request has waited for the credit, which counts toward its timeout. ms */
  readonly waitedMs: number;
  #queue: AdmissionQueue | null;

  constructor(queue: AdmissionQueue, waitedMs: number) {
    this.#queue = queue;
    this.waitedMs = waitedMs;
  }

  /** Returns the credit. Idempotent. */
  leave(): void {
    this.#queue?.leave(1);
    this.#queue = null;
  }
}

/** @returns null if the request has to {@link waitForAdmission} */
export function maybeAdmit({ transport }: ClientContext): AdmittedRequest | null {
  const queue = transport.admission.lockRequests;
  return queue.maybeEnter(1) ? new AdmittedRequest(queue, 0) : null;
}

/** @throws ConclaveError TIMEOUT, CANCELLED or TOO_MANY_REQUESTS */
export async function waitForAdmission(
  { transport, runtime: { clock } }: ClientContext,
  { signal, timeoutMs }: CallBounds,
  method: "acquire" | "try",
): Promise<AdmittedRequest> {
  const queue = transport.admission.lockRequests;
  // Without a timeout, `acquire` waits out an outage, and `try` reports it as any call does.
  const isLimited = timeoutMs !== undefined || method === "try";
  const limits = isLimited
    ? transport.waitLimitsOf({ signal, timeoutMs })
    : { signal, timeoutMs: Number.POSITIVE_INFINITY, isExtended: false };
  const sinceMs = clock.nowMs();
  await queue.wait(1, limits);
  return new AdmittedRequest(queue, clock.nowMs() - sinceMs);
}
