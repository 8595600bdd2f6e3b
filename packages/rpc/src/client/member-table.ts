/** What a channel knows about the members. `step.ts` changes the table, and `pick.ts` chooses a path from it. Times are monotonic ms. */
import type { Prng } from "@conclave/base";
import type { CallOptions, Failover, Failure, Reachability } from "../grpc/call.ts";

export const NEVER: number = Number.POSITIVE_INFINITY;
const LONG_AGO: number = Number.NEGATIVE_INFINITY;

export interface BackoffOptions {
  /** Delay after the first failure. ms */
  readonly initialMs: number;
  /** Maximum delay, before jitter. ms */
  readonly maxMs: number;
  /** Multiplier applied after each failure. */
  readonly factor: number;
  /** Random variation of the delay: 0.2 is plus or minus 20 %. */
  readonly jitter: number;
}

/**
 * - `doubted`: connected, but a probe or a PING is overdue, or the member cannot serve
 * - `unresponsive`: connected, but other members have answered three probes while its own was unanswered
 * - `down`: waits for its next attempt to connect
 */
export type PathState = "idle" | "connecting" | "ready" | "doubted" | "unresponsive" | "down";

/** A call, as the table sees it. */
export interface WatchedCall {
  readonly options: CallOptions;
  readonly isUnary: boolean;
  /** Whether a response is outstanding. For a stream: it has received nothing since it last sent a message. */
  readonly isAwaited: boolean;
  /** Whether a message has arrived in part. */
  readonly isReceiving: boolean;
  readonly requestBytes: number;
  /** When a tick first found the response outstanding; null until then. */
  seenAtMs: number | null;
  /** When the stream was last asked for a heartbeat, or first seen. */
  checkedAtMs: number | null;
}

/** The connections of a path, as the table sees them. */
export interface Link {
  /** The calls in progress, including those on earlier connections. */
  readonly calls: readonly WatchedCall[];
  /** Whether it has another connection than the current one. */
  readonly isDraining: boolean;
  readonly connection: {
    readonly heardAtMs: number;
    /** When the PING that is still unanswered was sent. */
    readonly pingedAtMs: number | null;
    /** Silent for so long that the network may have dropped it. A write sent on it would have an unknown outcome. */
    readonly isStale: boolean;
    hasRoomFor(call: WatchedCall): boolean;
  } | null;
}

/** An attempt to connect, until it becomes the path's connection. */
export interface Attempt {
  /** Whether it replaces even a connection that responds. */
  readonly isForced: boolean;
  readonly startedMs: number;
  /** `reached`: the host has accepted it. `established`: the server's SETTINGS have arrived. */
  stage: "dialled" | "reached" | "established";
}

export interface Probe {
  readonly sentAtMs: number;
}

/** One endpoint. It leads to a member, or through a proxy to several. */
export class Path {
  readonly endpoint: string;
  readonly link: Link;
  state: PathState = "idle";
  /** The latest evidence that the path does not serve. A member's answer clears it, and so does a new connection, except in an outage. */
  failure: Failure | null = null;

  /** Bounded by the connect timeout divided by the time between two dials. */
  attempts: Attempt[] = [];
  dialledAtMs: number = LONG_AGO;
  connectedAtMs = 0;
  /** Connections that have failed, or have reached a member that cannot serve, since one last served. Count. */
  failedDials = 0;
  /** While `down`, if the next attempt is postponed beyond the backoff: when the backoff ends. */
  backoffEndsMs: number | null = null;
  /** While its member cannot serve: when the connection may be replaced. */
  replaceFromMs: number | null = null;

  /** The member that last answered on the current connection; 0 if none has. */
  memberId = 0n;
  /** Answers on the current connection. Count. */
  answers = 0;
  answeredAtMs: number = LONG_AGO;
  /** One connection has carried answers of two members, so a proxy chooses the member for each call. Never reset. */
  isShared = false;
  /** Times that writes were moved within a shared path since one was answered. Count. */
  movedWrites = 0;
  /** When a unary call was last moved within a shared path without proof of a hung member. */
  guessedAtMs: number = LONG_AGO;

  /** The outstanding probes, oldest first. Bounded by their timeout. */
  probes: Probe[] = [];
  probedAtMs: number = LONG_AGO;
  /** When the newest probe that got a response was sent. */
  respondedToMs: number = LONG_AGO;
  /** Of the last probe, which includes a quorum; null if it failed or there was none. ms */
  roundTripMs: number | null = null;
  /** Set while its calls depend on an unanswered probe. Each later probe that another path answers is a lost round. */
  inquiry: { readonly sinceMs: number; roundBeganMs: number; lostRounds: number } | null = null;

  /** When the outstanding survey was sent. */
  surveyedAtMs: number | null = null;
  /** The round trip of the last survey, which the member answers by itself. ms */
  distanceMs: number = NEVER;

  constructor(endpoint: string, link: Link) {
    this.endpoint = endpoint;
    this.link = link;
  }

  get isResponsive(): boolean {
    return this.state === "ready" || this.state === "doubted";
  }

  get isConnected(): boolean {
    return this.isResponsive || this.state === "unresponsive";
  }
}

/** Time between two probes of a path that has a subscription or a long call, unless the members are busy. ms */
export const INTERVAL_MS = { min: 800, max: 10_000 } as const;

export class MemberTable {
  readonly prng: Prng;
  readonly backoff: BackoffOptions;
  paths: readonly Path[] = [];
  reachability: Reachability = "idle";
  /** Supplies the probes; null between members. That of a subscription is kept, because the probes of a sign-in have no token. */
  failover: Failover | null = null;
  /** Two paths have led to one member, so the endpoints are load balancers. Never reset. */
  hasBalancers = false;

  /** The probe interval that members with many clients have asked for; otherwise 0. ms */
  fleetMs = 0;
  /** Paces probes and reconnections: {@link fleetMs}, or more while all members are slow. Within {@link INTERVAL_MS}. */
  intervalMs: number = INTERVAL_MS.min;
  /** Consecutive successful probes, of any path, that took longer than a tick. Count. */
  slowProbes = 0;
  /** The delay with which the next tick was requested; infinite without one. ms */
  tickDelayMs: number = NEVER;

  leader: { readonly path: Path; readonly memberId: bigint } | null = null;
  /** The Raft term of {@link leader}. It decreases if the cluster is replaced. */
  term = 0;
  /** When a later term was last seen. */
  electedAtMs: number = LONG_AGO;
  /** Calls that should have gone to the leader, and did not. Count. */
  misses = 0;
  /** Surveys in this term. Count. */
  surveys = 0;
  surveyedAtMs: number = LONG_AGO;

  /** The path of the latest subscription. It is probed regularly, so the client's other streams join it. */
  subscription: Path | null = null;
  /** Counts the choices among equal paths. */
  turn = 0;
  /** Random, so that clients with the same endpoints choose different ones. Drawn on first use. */
  turnOffset: number | null = null;

  constructor(prng: Prng, backoff: BackoffOptions) {
    this.prng = prng;
    this.backoff = backoff;
  }

  find(endpoint: string | null | undefined): Path | undefined {
    return this.paths.find((path) => path.endpoint === endpoint);
  }

  /** The paths that may serve a call. */
  eligible({ endpoint }: CallOptions): readonly Path[] {
    return endpoint === undefined ? this.paths : this.paths.filter((p) => p.endpoint === endpoint);
  }

  /** Whether a new connection to an endpoint may reach another member. */
  get mayBeBalanced(): boolean {
    return this.paths.length === 1 || this.hasBalancers;
  }

  get isBusy(): boolean {
    return this.intervalMs > INTERVAL_MS.min;
  }
}

/** Lists each path with its failure. */
export function failureOf(paths: readonly Path[]): Failure {
  const failed = paths.filter(({ failure }) => failure !== null);
  return {
    message: failed.map(({ endpoint, failure }) => `${endpoint}: ${failure!.message}`).join("; "),
    isCertificate: failed.some(({ failure }) => failure!.isCertificate === true),
    waitedMs: Math.min(...paths.map(({ failure }) => failure?.waitedMs ?? 0)),
  };
}
