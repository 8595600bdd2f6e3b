/** What the health monitor knows about one endpoint. */
export class EndpointHealth {
  /** New calls go elsewhere. */
  isSuspect = false;
  /** The endpoint is being compared with the others. Null once a probe of it has succeeded. */
  inquiry: Inquiry | null = null;
  isProbing = false;
  /** When the last probe was sent. Monotonic ms. */
  probedAtMs = Number.NEGATIVE_INFINITY;
  /** Round-trip time of the last probe; null if it failed or there was none. ms */
  roundTripMs: number | null = null;
}

interface Inquiry {
  /** Rounds in which another endpoint answered a probe and this one did not. */
  lostRounds: number;
  /** When the current round began. Only probes sent since then decide it. Monotonic ms. */
  roundBeganMs: number;
  /** Until then the other endpoints are not probed, unless a unary call is waiting. Monotonic ms. */
  readonly compareFromMs: number;
  /** The comparison has begun, so calls that prefer the endpoint avoid it instead. */
  isOverdue?: true;
  /** Such a call was made. All calls now avoid the endpoint, also after the preference has ended with an election. */
  isAvoided?: true;
}
