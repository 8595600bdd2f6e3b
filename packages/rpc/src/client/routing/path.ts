/** What a channel knows about one endpoint. docs/inside/sdk.md has the diagram of the states. */
import { assert } from "@conclave/base";
import type { Failure } from "../../grpc/call.ts";
import { LONG_AGO, NEVER } from "./time.ts";
import type { WatchedCall } from "./watched-call.ts";

/** The connections of a path, as the table sees them. */
export interface Link {
  /** The calls in progress, including those on earlier connections. */
  readonly calls: readonly WatchedCall[];
  /** Whether it has another connection than the current one. */
  readonly isDraining: boolean;
  readonly connection: {
    readonly calls: readonly WatchedCall[];
    /** The calls that the peer allows on it at a time. Count. */
    readonly peerStreamsMax: number;
    readonly heardAtMs: number;
    /** When it last received a part of a frame or a message. */
    readonly receivingAtMs: number;
    /** How long it has waited for such parts, in total. ms */
    readonly transferMs: number;
    /** The longest recent wait for one. ms */
    readonly gapMs: number;
    /** Whether only a part of a frame or a TLS record has arrived. */
    readonly isInsideFrame: boolean;
    /** When the PING that is still unanswered was sent. */
    readonly pingedAtMs: number | null;
    /**
     * Silent for so long that the network may have dropped it. A write sent on it would have an
     * unknown outcome.
     */
    readonly isStale: boolean;
    hasRoomFor(call: WatchedCall): boolean;
  } | null;
}

/** A new connection, from the moment it is dialed until the path adopts or abandons it. */
export interface PendingDial {
  /** Whether it replaces even a connection that responds. */
  readonly isForced: boolean;
  readonly startedMs: number;
  /** `reached`: the host has accepted it. `established`: the server's SETTINGS have arrived. */
  stage: "dialed" | "reached" | "established";
}

/** A request that only a member in contact with a majority answers. */
export interface Probe {
  readonly sentAtMs: number;
}

/** The comparison of a path whose calls depend on an unanswered probe with the other paths. */
export interface Inquiry {
  readonly sinceMs: number;
  /** Only a probe that is sent after this time can win the current round. */
  roundBeganMs: number;
  /** Later probes that other paths have answered first. Count. */
  lostRounds: number;
}

/**
 * - `ready`: nothing speaks against the member
 * - `doubted`: a probe or a PING is overdue, or the member cannot serve
 * - `unresponsive`: other members have answered three probes while its own was unanswered
 */
export type Health = "ready" | "doubted" | "unresponsive";

/** The channel has not needed a connection yet. */
interface Idle {
  readonly kind: "idle";
}

interface Connecting {
  readonly kind: "connecting";
  /** Never empty. Bounded by the connect timeout divided by the time between two dials. */
  dials: readonly PendingDial[];
}

/** Each connection starts with a new state, because it may lead to another member. */
interface Connected {
  readonly kind: "connected";
  readonly sinceMs: number;
  readonly health: Health;
  /** While it is unresponsive: whether the members that were faster only refused their probes. */
  hasLostToRefusals: boolean;
  /** The possible successors of the connection. Bounded as in {@link Connecting}. */
  dials: readonly PendingDial[];
  /** While the member cannot serve: when the connection may be replaced. */
  replaceFromMs: number | null;
  /** The member that answered last; 0 if none has. */
  memberId: bigint;
  /** Answers that are known to have arrived on this connection. Count. */
  answers: number;
  /** When a member that has a leader last answered. */
  answeredAtMs: number;
  /** The outstanding probes, oldest first. Bounded by their timeout. */
  probes: readonly Probe[];
  /** When the newest probe that got a response was sent. */
  respondedToMs: number;
  inquiry: Inquiry | null;
}

/** The path waits for the timer of its next dial. */
interface Down {
  readonly kind: "down";
  /** If the dial is postponed beyond the backoff: when the backoff ends. */
  readonly backoffEndsMs: number | null;
}

export type PathState = Idle | Connecting | Connected | Down;

/** The state in one word, as `Channel.endpoints` reports it. */
export type PathStatus = "idle" | "connecting" | Health | "down";

const NEXT_STATES: Readonly<Record<PathState["kind"], readonly PathState["kind"][]>> = {
  idle: ["connecting"],
  connecting: ["connected", "down"],
  connected: ["connected", "down"],
  down: ["connecting", "down"],
};

/** The calls that were rerouted between the members behind a proxy. */
export interface ProxyReroutes {
  /** Times that writes were rerouted since one was answered. Count. */
  reroutedWrites: number;
  /** When a unary call was last rerouted without proof of a hung member. */
  guessedAtMs: number;
}

/** The way to one endpoint. It leads to a member, or through a proxy to several. */
export class Path {
  readonly endpoint: string;
  readonly link: Link;
  #state: PathState = { kind: "idle" };

  // The fields below outlast a connection.

  /**
   * The latest evidence that the path does not serve. A member's answer clears it, and so does a
   * new connection, except in an outage.
   */
  failure: Failure | null = null;
  /** Connections that have failed, or whose member could not serve, since one served. Count. */
  failedDials = 0;
  dialedAtMs: number = LONG_AGO;
  probedAtMs: number = LONG_AGO;
  /** Of the last probe, which includes a quorum; null if it failed or there was none. ms */
  roundTripMs: number | null = null;
  /** When the outstanding survey was sent. */
  surveyedAtMs: number | null = null;
  /** The round trip of the last survey, which the member answers by itself. ms */
  distanceMs: number = NEVER;
  /** Set once a connection has carried answers of two members, and never reset. */
  proxy: ProxyReroutes | null = null;
  /**
   * The patient calls that all its connections may carry together; null unless calls are stranded
   * behind its proxy. Updated at each tick. Count.
   */
  patientCallsMax: number | null = null;

  constructor(endpoint: string, link: Link) {
    this.endpoint = endpoint;
    this.link = link;
  }

  get state(): PathState {
    return this.#state;
  }

  /** The only place where the state changes. */
  enter(next: PathState): void {
    assert(NEXT_STATES[this.#state.kind].includes(next.kind), "a path skipped a state");
    this.#state = next;
  }

  get status(): PathStatus {
    const state = this.#state;
    return state.kind === "connected" ? state.health : state.kind;
  }

  get dials(): readonly PendingDial[] {
    return "dials" in this.#state ? this.#state.dials : [];
  }

  /** Whether a proxy chooses the member for each call. */
  get isProxied(): boolean {
    return this.proxy !== null;
  }
}

export type ConnectedPath = Path & { readonly state: Connected };

export function isConnected(path: Path): path is ConnectedPath {
  return path.state.kind === "connected";
}

export function isReady(path: Path): path is ConnectedPath {
  return path.status === "ready";
}

export function isResponsive(path: Path): boolean {
  return isConnected(path) && path.state.health !== "unresponsive";
}

/** Whether the path can carry calls, as far as is known. */
export function serves(path: Path): boolean {
  return isConnected(path) && path.failure === null;
}

/** Whether the path is connected, but something speaks against it until its member answers. */
export function needsProof(path: Path): boolean {
  return isConnected(path) && (path.state.health !== "ready" || path.failure !== null);
}

/** The state of a connection about whose member nothing is known yet. */
export function newConnection(
  nowMs: number,
  { health, replaceFromMs }: Pick<Connected, "health" | "replaceFromMs">,
): Connected {
  return {
    kind: "connected",
    sinceMs: nowMs,
    health,
    dials: [],
    replaceFromMs,
    memberId: 0n,
    answers: 0,
    answeredAtMs: LONG_AGO,
    probes: [],
    respondedToMs: LONG_AGO,
    inquiry: null,
    hasLostToRefusals: false,
  };
}

export function setHealth(path: ConnectedPath, health: Health): void {
  if (path.state.health !== health) path.enter({ ...path.state, health });
}

/** Makes calls prefer other paths. A path that is already unresponsive stays so. */
export function doubt(path: Path): void {
  if (isReady(path)) setHealth(path, "doubted");
}

/** The oldest outstanding probe that no later one has overtaken. */
export function pendingProbe({ state }: ConnectedPath): Probe | undefined {
  return state.probes.find(({ sentAtMs }) => sentAtMs > state.respondedToMs);
}

/** A link is slow if the parts of a message arrive at least this far apart. ms */
const SLOW_GAP_MS = 50;

/**
 * Whether a message is still arriving. The response to a probe may be queued behind it. A slow link
 * may pause for twice as long as it has between earlier packets.
 */
export function isReceivingSince({ link: { connection, calls } }: Path, sinceMs: number): boolean {
  if (connection === null) return false;
  const { heardAtMs, receivingAtMs, gapMs, isInsideFrame } = connection;
  if (gapMs >= SLOW_GAP_MS && receivingAtMs + 2 * gapMs > sinceMs) return true;
  return heardAtMs > sinceMs && (isInsideFrame || calls.some(({ isReceiving }) => isReceiving));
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
