import { nextBelow } from "@conclave/base";
import type { Caller } from "@conclave/rpc";
import { Maintenance, type ResponseHeader, type StatusResponse } from "@conclave/wire";
import type { Runtime } from "../runtime.ts";

const REQUEST = Maintenance.Status.request.encode({});
const SURVEY_TIMEOUT_MS = 5_000;
/** Time between two surveys. It doubles while calls keep missing the leader, which may not be among the endpoints. ms */
const SURVEY_DELAY_MS = { min: 100, max: 5_000 } as const;
/** A member is near if its round trip takes at most this much longer than the shortest one. ms */
const NEAR_MS = 10;
/** In a fleet, a survey takes this many calls that missed the leader. Most of its clients make too few to benefit. */
const FLEET_MISSES = 16;

/**
 * Knows the endpoint of the Raft leader, and those of the near members. Both are only preferences: every member serves every call,
 * and the channel decides whether an endpoint is usable.
 *
 * A survey asks every endpoint for its status. Only the response to a call starts one, so an idle client sends nothing.
 */
export class Routes {
  /** The latest watch stream or binding. Its member is probed regularly, so the client's other streams join it. */
  subscription: { readonly endpoint: string | null } | null = null;
  readonly #caller: Caller;
  readonly #runtime: Runtime;
  readonly #isFleet: () => boolean;
  /** Calls that should have gone to the leader, and did not. Count. */
  #misses = 0;
  #leader: { readonly endpoint: string; readonly memberId: bigint } | null = null;
  /** The Raft term that {@link #leader} belongs to. It decreases if the cluster is replaced. */
  #term = 0;
  /** By endpoint, as of its last status. ms */
  readonly #roundTripsMs = new Map<string, number>();
  /** By endpoint, when its outstanding status request was made. Monotonic ms. */
  readonly #askedAtMs = new Map<string, number>();
  #surveyedAtMs = Number.NEGATIVE_INFINITY;
  #delayMs: number = SURVEY_DELAY_MS.min;
  /** Starts at a random value, so that clients with the same endpoints choose different ones. */
  #turn: number | null = null;

  constructor(caller: Caller, runtime: Runtime, isFleet: () => boolean) {
    this.#caller = caller;
    this.#runtime = runtime;
    this.#isFleet = isFleet;
  }

  get leader(): string | undefined {
    return this.#leader?.endpoint;
  }

  /** Each near endpoint in turn. */
  near(): string | undefined {
    return this.#next(this.#nearEndpoints);
  }

  /** The endpoint of {@link subscription} if it is suitable, and otherwise each suitable one in turn. */
  forStream(mustBeNear: boolean, avoided: string | null): string | undefined {
    const all = mustBeNear ? this.#nearEndpoints : this.#endpoints;
    const suitable = all.filter((each) => each !== avoided);
    return suitable.find((each) => each === this.subscription?.endpoint) ?? this.#next(suitable);
  }

  /** One that has not been measured counts as near until its status is overdue. In a fleet, all must share the load. */
  get #nearEndpoints(): readonly string[] {
    if (this.#isFleet()) return this.#endpoints;
    const nowMs = this.#runtime.clock.nowMs();
    const limitMs = Math.min(...this.#roundTripsMs.values()) + NEAR_MS;
    const roundTripMs = (endpoint: string) =>
      this.#roundTripsMs.get(endpoint) ?? nowMs - (this.#askedAtMs.get(endpoint) ?? nowMs);
    return this.#endpoints.filter((endpoint) => roundTripMs(endpoint) <= limitMs);
  }

  /** Takes the header of a response. `wasForLeader`: whether the leader should have sent it. */
  observe({ memberId, raftTerm }: ResponseHeader, wasForLeader: boolean): void {
    if (this.#endpoints.length < 2 || (!wasForLeader && this.#term > 0)) return;
    if (raftTerm > 0 && raftTerm !== this.#term) {
      this.#term = raftTerm;
      this.#leader = null;
      this.#delayMs = SURVEY_DELAY_MS.min;
    }
    if (memberId === this.#leader?.memberId) return;
    this.#misses += 1;
    if (!this.#isFleet() || this.#misses % FLEET_MISSES === 0) this.#maybeSurvey();
  }

  get #endpoints(): readonly string[] {
    return this.#caller.members?.endpoints ?? [];
  }

  #next(endpoints: readonly string[]): string | undefined {
    if (endpoints.length < 2) return endpoints[0];
    this.#turn = (this.#turn ?? nextBelow(this.#runtime.prng, 2 ** 16)) + 1;
    return endpoints[this.#turn % endpoints.length];
  }

  #maybeSurvey(): void {
    const nowMs = this.#runtime.clock.nowMs();
    if (nowMs < this.#surveyedAtMs + this.#delayMs) return;
    this.#surveyedAtMs = nowMs;
    this.#delayMs = Math.min(SURVEY_DELAY_MS.max, 2 * this.#delayMs);
    for (const endpoint of this.#roundTripsMs.keys())
      if (!this.#endpoints.includes(endpoint)) this.#roundTripsMs.delete(endpoint);
    // A known leader is usually missed because its connection has been idle, which a request ends.
    for (const endpoint of this.#leader === null ? this.#endpoints : [this.#leader.endpoint])
      if (!this.#askedAtMs.has(endpoint)) this.#ask(endpoint, nowMs);
  }

  #ask(endpoint: string, askedAtMs: number): void {
    this.#askedAtMs.set(endpoint, askedAtMs);
    const options = { endpoint, timeoutMs: SURVEY_TIMEOUT_MS, isProbe: true };
    this.#caller.unary(Maintenance.Status.path, REQUEST, options, (_, response) => {
      this.#askedAtMs.delete(endpoint);
      this.#roundTripsMs.delete(endpoint);
      const status = response && statusOf(response);
      if (endpoint === this.leader) this.#leader = null;
      if (!status?.header) return;
      this.#roundTripsMs.set(endpoint, this.#runtime.clock.nowMs() - askedAtMs);
      const { memberId } = status.header;
      // A leader that is cut off reports itself for a while after it has been replaced.
      if (status.leader !== memberId || status.raftTerm < this.#term) return;
      this.#term = status.raftTerm;
      this.#leader = { endpoint, memberId };
    });
  }
}

/** Null if the response is malformed. */
function statusOf(response: Uint8Array): StatusResponse | null {
  try {
    return Maintenance.Status.response.decode(response);
  } catch {
    return null;
  }
}
