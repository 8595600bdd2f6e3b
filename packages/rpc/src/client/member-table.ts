/** What a channel knows about the members. `step.ts` changes the table, and `pick.ts` chooses a path from it. Times are monotonic ms. */
import type { Prng } from "@conclave/base";
import type { CallOptions, Failure, Reachability } from "../grpc/call.ts";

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

export type PathState =
  | { readonly kind: "idle" | "connecting" | "ready" }
  /** Connected, but a probe is overdue or the member cannot serve. Unresponsive: other members have answered three probes meanwhile. */
  | { readonly kind: "doubted"; readonly isUnresponsive: boolean }
  /** Waits for its next attempt. `backoffEndsMs` is set if that is postponed beyond the backoff. */
  | { readonly kind: "down"; readonly sinceMs: number; readonly backoffEndsMs: number | null };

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
  /** Probes of its own path that were answered since then. Count. */
  lostRounds: number;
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
  state: PathState = { kind: "idle" };
  /** The latest evidence that the path does not serve. Cleared by a member's answer, or by a connection after none. */
  failure: Failure | null = null;

  /** Bounded by the connect timeout divided by the time between two dials. */
  attempts: Attempt[] = [];
  dialledAtMs = Number.NEGATIVE_INFINITY;
  connectedAtMs = 0;
  /** Attempts that have failed since a connection last served. Count. */
  failedDials = 0;
  /** The backoff of the connections that replace one whose member cannot serve. Null while it serves. */
  replacement: { readonly count: number; readonly fromMs: number } | null = null;

  /** The member that last answered on the current connection; 0 if none has. */
  memberId = 0n;
  /** Answers on the current connection. Count. */
  answers = 0;
  answeredAtMs = Number.NEGATIVE_INFINITY;
  /** One connection has carried answers of two members, so a proxy chooses the member for each call. Never reset. */
  isShared = false;
  /** Times that writes were moved within a shared path since one was answered. Count. */
  movedWrites = 0;
  /** A unary call on a shared path gets `waitMs` more, because an earlier one was moved at `sinceMs` without proof of a hung member. */
  leniency = { waitMs: 0, sinceMs: Number.NEGATIVE_INFINITY };

  /** The outstanding probes, oldest first. Bounded by their timeout. */
  probes: Probe[] = [];
  probedAtMs = Number.NEGATIVE_INFINITY;
  /** The newest round of probes that was answered, and its first answer. */
  lastAnswer = { sentAtMs: Number.NEGATIVE_INFINITY, atMs: Number.NEGATIVE_INFINITY };
  /** Of the last probe, which includes a quorum; null if it failed or there was none. ms */
  roundTripMs: number | null = null;
  /** Set while a probe is unanswered. From `compareFromMs`, the other paths are probed too, and each answer is a lost round. */
  inquiry: { lostRounds: number; roundBeganMs: number; readonly compareFromMs: number } | null =
    null;

  /** When the outstanding survey was sent. */
  surveyedAtMs: number | null = null;
  /** The round trip of the last survey, which the member answers by itself. ms */
  distanceMs = Number.POSITIVE_INFINITY;

  constructor(endpoint: string, link: Link) {
    this.endpoint = endpoint;
    this.link = link;
  }

  get isConnected(): boolean {
    return this.state.kind === "ready" || this.state.kind === "doubted";
  }

  get isUnresponsive(): boolean {
    return this.state.kind === "doubted" && this.state.isUnresponsive;
  }

  get isResponsive(): boolean {
    return this.isConnected && !this.isUnresponsive;
  }
}

/** Time between two probes of a path that has a subscription or a long call, unless the members are busy. ms */
export const INTERVAL_MS = { min: 800, max: 10_000 } as const;

export class MemberTable {
  readonly prng: Prng;
  readonly backoff: BackoffOptions;
  paths: readonly Path[] = [];
  reachability: Reachability = "idle";
  /** A call has supplied probes. Channels between members have none. */
  canProbe = false;
  /** Two paths have led to one member, so the endpoints are load balancers. Never reset. */
  hasBalancers = false;

  /** The probe interval that members with many clients have asked for; otherwise 0. ms */
  fleetMs = 0;
  /** Paces probes and reconnections: {@link fleetMs}, or more while all members are slow. Within {@link INTERVAL_MS}. */
  intervalMs: number = INTERVAL_MS.min;
  /** Consecutive successful probes, of any path, that took longer than a tick. Count. */
  slowProbes = 0;
  /** The delay with which the next tick was requested; infinite without one. ms */
  tickDelayMs = Number.POSITIVE_INFINITY;

  leader: { readonly path: Path; readonly memberId: bigint } | null = null;
  /** The Raft term of {@link leader}. It decreases if the cluster is replaced. */
  term = 0;
  /** When a later term was last seen. */
  electedAtMs = Number.NEGATIVE_INFINITY;
  /** Calls that should have gone to the leader, and did not. Count. */
  misses = 0;
  /** Surveys in this term. Count. */
  surveys = 0;
  surveyedAtMs = Number.NEGATIVE_INFINITY;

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
