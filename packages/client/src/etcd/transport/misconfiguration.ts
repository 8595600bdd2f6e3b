/** Recognizes failures that last until a configuration changes, so that `connect` reports them. */
import type { Clock } from "@conclave/base";
import {
  type CallStatus,
  type Channel,
  createChannel,
  type Dial,
  type DialResult,
  socketDial,
  withoutCredentials,
} from "@conclave/rpc";
import type { ClosableCaller } from "./transport.ts";

/**
 * - `scheme`: `http` for a port with TLS, or the reverse
 * - `tls`: the handshake is rejected, which a new certificate on either side can cure
 */
export type Misconfiguration = "scheme" | "tls";

const NO_TLS = "wrong version number";

/** Errors of OpenSSL and Node. "certificate is not yet valid" is missing, because time cures it. */
const REJECTED = new RegExp(
  [
    "does not support HTTP/2",
    "self.signed certificate",
    "unable to (get|verify) .*certificate",
    "certificate has expired",
    "does not match certificate's altnames",
    "alert (certificate|bad certificate|unknown ca|protocol version)",
  ].join("|"),
);

/** A port with the other scheme fails like this, but so does a proxy whose members are starting. */
const CLOSED = /connection closed|(read|write) (ECONNRESET|EPIPE)|socket disconnected/;

/** A method without side effects. Any response to it proves that the scheme is right. */
const HEALTH_PATH = "/grpc.health.v1.Health/Check";
const PROBE_TIMEOUT_MS = 2_000;

/**
 * How long all endpoints must fail like that. It is enough for several connections, with which
 * a load balancer gets past a single member that has, for example, an expired certificate.
 */
const CONFIRMATION_MS = 1_000;

/** A failed call. */
export interface LastingFailure {
  readonly methodPath: string;
  readonly status: CallStatus;
}

/** Observes the first calls of a client, to see whether every endpoint fails in a lasting way. */
export class MisconfigurationDetector {
  readonly #endpoints: readonly string[];
  readonly #hasTls: boolean;
  readonly #clock: Clock;
  readonly #found: Record<Misconfiguration, PromiseWithResolvers<LastingFailure>> = {
    scheme: Promise.withResolvers(),
    tls: Promise.withResolvers(),
  };
  /** The endpoints whose latest failure was a lasting one. */
  readonly #misconfigured = new Map<string, Misconfiguration>();
  /** Addresses that have responded to the other scheme. */
  readonly #withOtherScheme = new Set<string>();
  readonly #probes = new Map<string, Channel>();
  /** Null unless all endpoints are misconfigured. */
  #sinceMs: number | null = null;
  #latest: LastingFailure | null = null;
  #isStopped = false;

  /** @param hasTls whether an endpoint without a scheme uses TLS */
  constructor(endpoints: readonly string[], hasTls: boolean, clock: Clock) {
    this.#endpoints = endpoints.map(withoutCredentials);
    this.#hasTls = hasTls;
    this.#clock = clock;
  }

  /** Resolves for `scheme` if that is the problem of every endpoint, and otherwise for `tls`. */
  found(kind: Misconfiguration): Promise<LastingFailure> {
    return this.#found[kind].promise;
  }

  /** The latest failure, unless an endpoint has since responded or failed in another way. */
  get current(): LastingFailure | null {
    return this.#sinceMs === null ? null : this.#latest;
  }

  observe(caller: ClosableCaller): ClosableCaller {
    return {
      members: caller.members,
      unary: (methodPath, request, options, callback) => {
        if (this.#isStopped) return caller.unary(methodPath, request, options, callback);
        caller.unary(methodPath, request, options, (status, response) => {
          if (status.mayHaveReachedServer) this.#sinceMs = null;
          else if (!this.#isStopped) this.#onUnsent({ methodPath, status });
          callback(status, response);
        });
      },
      stream: (methodPath, options, handler) => caller.stream(methodPath, options, handler),
      close: () => caller.close(),
    };
  }

  stop(): void {
    this.#isStopped = true;
    for (const probe of this.#probes.values()) probe.close();
  }

  /**
   * The message lists "ADDRESS: CAUSE". A name with several addresses has "IP of ENDPOINT" for
   * each.
   */
  #onUnsent(failure: LastingFailure): void {
    const parts = failure.status.message.split("; ").map((part) => {
      const [address = ""] = part.split(": ", 1);
      return { address, cause: part.slice(address.length) };
    });
    for (const endpoint of this.#endpoints) {
      const own = parts.filter(({ address }) => address.split(" of ").at(-1) === endpoint);
      const kinds = own.map(({ address, cause }) => this.#kindOf(address, cause));
      if (kinds.includes(null)) this.#misconfigured.delete(endpoint);
      else if (kinds.length > 0) this.#misconfigured.set(endpoint, mostCurable(kinds));
    }
    this.#latest = failure;
    const nowMs = this.#clock.nowMs();
    const isEverywhere = this.#endpoints.every((each) => this.#misconfigured.has(each));
    this.#sinceMs = isEverywhere ? (this.#sinceMs ?? nowMs) : null;
    if (nowMs - (this.#sinceMs ?? nowMs) < CONFIRMATION_MS) return;
    this.#found[mostCurable([...this.#misconfigured.values()])].resolve(failure);
  }

  #kindOf(address: string, cause: string): Misconfiguration | null {
    if (REJECTED.test(cause)) return "tls";
    if (cause.includes(NO_TLS) || this.#withOtherScheme.has(address)) return "scheme";
    if (CLOSED.test(cause) && !this.#probes.has(address)) this.#probe(address);
    return null;
  }

  /** Sends an empty request without credentials, so the server need not be verified. */
  #probe(address: string): void {
    const onProof = (): void => void this.#withOtherScheme.add(address);
    const dial: Dial = (target, result) => {
      const tls = !(target.tls ?? this.#hasTls);
      const onLink: DialResult["onLink"] = (link) => {
        // A server that requires a client certificate closes the connection after the handshake.
        if (tls) onProof();
        result.onLink(link);
      };
      const onFailed = result.onFailed.bind(result);
      return socketDial({ rejectUnauthorized: false })({ ...target, tls }, { onLink, onFailed });
    };
    const channel = createChannel({ endpoints: [address], dial });
    this.#probes.set(address, channel);
    try {
      channel.unary(HEALTH_PATH, new Uint8Array(0), { timeoutMs: PROBE_TIMEOUT_MS }, (status) => {
        if (status.endpoint !== null || status.cause === "certificate") onProof();
        this.#probes.delete(address);
        channel.close();
      });
    } catch {
      // A runtime that only emulates Node's sockets may refuse the options. `connect` then waits.
    }
  }
}

/** A client needs only one address that works. */
function mostCurable(kinds: readonly (Misconfiguration | null)[]): Misconfiguration {
  return kinds.includes("tls") ? "tls" : "scheme";
}
