/** Why a session was lost in a block or a pause, and what would have kept it. */
import { StallCause } from "../../support/errors/errors.ts";
import type { Wording } from "../../support/errors/wording.ts";

/**
 * Why the standby thread has not renewed a lease that was still valid.
 * - `unprotected`: the session had no lock, job or phase, and `keepalive` is `"main"`
 * - `withheld`: `renewWhile` returned false
 * - `stall-limit`, `work-limit`: the block outlasted `stallLimit`, or every `maxHold` and `timeout`
 * - `refused`, `unanswered`, `gone`: the cluster's response to its renewal
 */
export const OBSTACLES = [
  "unprotected",
  "withheld",
  "stall-limit",
  "work-limit",
  "refused",
  "unanswered",
  "gone",
] as const;

export type Obstacle = (typeof OBSTACLES)[number];

const BLOCKED = "the event loop was blocked";

/**
 * @param obstacle null if the thread was paused too
 * @param limitMs the stall limit that applied
 * @returns null if the usual explanation of a stall is the right one
 */
export function stallCauseOf(
  obstacle: Obstacle | null,
  limitMs: number,
  { ttl }: Wording,
): StallCause | null {
  if (obstacle === "unprotected") return null;
  const texts = {
    paused: `the whole process was paused or got no CPU time for too long: raise ${ttl}`,
    withheld: `${BLOCKED} after session.renewWhile had returned false`,
    "stall-limit": `${BLOCKED} or at a breakpoint for longer than session.stallLimit (${limitMs} ms): raise stallLimit`,
    "work-limit": `${BLOCKED} beyond a lock's maxHold or a job's timeout: raise that limit, or split the work`,
    refused: `${BLOCKED}, and the cluster rejected the token of the standby thread, which cannot sign in: split long computations, or raise ${ttl}`,
    unanswered: `${BLOCKED}, and the standby thread got no response from the cluster: a longer ${ttl} survives longer outages`,
    gone: `the lease was revoked, or the cluster was restored, while ${BLOCKED}`,
  };
  return new StallCause(texts[obstacle ?? "paused"]);
}

/** @param why see `StandbyClient.whyUnavailable` */
export function stallWithoutThread(why: string, { ttl }: Wording): StallCause {
  return new StallCause(
    `this process was blocked or paused for too long, and no thread could renew the lease, because ${why}: split long computations, or raise ${ttl}`,
  );
}
