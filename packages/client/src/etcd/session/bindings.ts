import { nextBelow, Status } from "@conclave/base";
import type { CallStatus } from "@conclave/rpc";
import { notDirect, tooManyBindings } from "@conclave/wire";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { ErrorReporter, type NextStep, supervise } from "../../lifecycle/supervisor.ts";
import { JointSignal } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { BindingNetwork, Runtime } from "../../support/runtime/runtime.ts";
import { isTokenRefusal } from "../transport/status-errors.ts";
import type { Transport } from "../transport/transport.ts";
import { BindingConnection, type BindingTarget, systemNetwork } from "./binding-connection.ts";
import type { WorkerConnection } from "./shared-cells.ts";

/**
 * How the cluster learns that this process has died.
 * - `fast`: a member watches a direct connection, and releases everything when the process exits
 * - `lease`: the lease has to expire
 *
 * @example
 * ```ts
 * await using session = client.session.fork({ fastFailover: true });
 * await session.open();
 * const { mode, reason, message } = session.failover;
 * if (mode === "lease") console.warn(`no fast failover (${reason}): ${message}`);
 * ```
 */
export interface FailoverStatus {
  /** The current mode. It changes when connections do. */
  readonly mode: "fast" | "lease";
  /** The reason for the mode, as a stable identifier. `"direct"` in the fast mode. */
  readonly reason:
    | "direct"
    | "disabled"
    | "no-lease"
    | "connecting"
    | "proxy"
    | "unsupported"
    | "limit"
    | "denied"
    | "custom-transport"
    | "worker-thread"
    | "platform";
  /** The reason for the mode, as a sentence. */
  readonly message: string;
}

type Reason = FailoverStatus["reason"];

const MESSAGES: Readonly<Record<Reason, string>> = {
  direct: "a member watches a direct connection to this process",
  disabled: "session.fastFailover is not set",
  "no-lease": "the session has not been opened, or is lost",
  connecting: "no member has confirmed the binding yet",
  proxy: "the endpoint is a proxy, a translated address or a unix socket; list members' addresses",
  unsupported: "the server is etcd, or part of this process",
  limit: "the member has reached its limit of bindings",
  denied: "the user is not permitted to revoke the lease",
  "custom-transport": "the client has a custom transport",
  "worker-thread": "the client runs in a worker thread, which can end while its process lives",
  platform: "fast failover needs Node.js, and does not work on Windows or macOS",
};

export function failoverStatus(reason: Reason): FailoverStatus {
  return { mode: reason === "direct" ? "fast" : "lease", reason, message: MESSAGES[reason] };
}

/** Delay before a refused binding is requested again, because members are upgraded and permissions change. Milliseconds. */
const REFUSED_RETRY_MS = 60_000;
/** How long a caller waits for the first outcome. Milliseconds. */
const SETTLE_MS_MAX = 250;

export interface Binding {
  readonly reason: Reason;
  /** Resolves when the binding is established or its first attempts have failed, and after a short timeout at the latest. */
  settled(): Promise<void>;
}

interface Attempts {
  readonly target: BindingTarget;
  readonly signal: AbortSignal;
  /** Endpoints that failed since the last success or delay. */
  readonly failed: Map<string, Reason>;
  readonly report: (reason: Reason) => void;
}

/** A request for a binding that has ended. */
interface Ended {
  readonly connection: BindingConnection;
  readonly status: CallStatus;
  readonly reason: Reason;
  /** Whether the member had confirmed the binding. */
  readonly wasBound: boolean;
}

type NextAttempt = NextStep | "next-endpoint";

/** The bindings of one client. They share one connection, which is open only while there are any. */
export class Bindings {
  readonly #runtime: Runtime;
  readonly #transport: Transport;
  readonly #connectionOptions: WorkerConnection | null;
  readonly #reporter = new ErrorReporter("fast failover", "CONCLAVE_FAILOVER");
  #connection: BindingConnection | null = null;
  /** Selects the endpoint of the next connection. Starts at random, so that clients spread over the members. */
  #endpointIndex: number | null = null;
  /** Never tried again: through a proxy that preserves addresses, each connection is a chance that the ports match too. */
  readonly #proxies = new Set<string>();
  #count = 0;
  #boundCount = 0;

  constructor(runtime: Runtime, connection: WorkerConnection | null, transport: Transport) {
    this.#transport = transport;
    this.#runtime = runtime;
    this.#connectionOptions = connection;
  }

  /** Keeps `target` bound to the life of this process, at whichever member accepts it, until one of the signals aborts. */
  bind(target: BindingTarget, ...signals: readonly AbortSignal[]): Binding {
    const { bindingNetwork, upkeep } = this.#runtime;
    const network = bindingNetwork ?? systemNetwork(this.#connectionOptions, upkeep);
    if (typeof network === "string") return { reason: network, settled: async () => {} };
    const first = Promise.withResolvers<void>();
    const binding = {
      reason: "connecting" as Reason,
      settled: async () => {
        await waitAtMost(this.#runtime.clock, SETTLE_MS_MAX, first.promise);
      },
    };
    const report = (reason: Reason): void => {
      binding.reason = reason;
      first.resolve();
    };
    void this.#keep(network, target, signals, report);
    return binding;
  }

  async #keep(
    network: BindingNetwork,
    target: BindingTarget,
    signals: readonly AbortSignal[],
    report: Attempts["report"],
  ): Promise<void> {
    using ended = new JointSignal(...signals);
    const { signal } = ended;
    const attempts = { target, signal, failed: new Map(), report };
    const owner = { runtime: this.#runtime, closed: signal };
    this.#count += 1;
    await supervise(owner, { signal, reporter: this.#reporter }, async () => {
      // One step tries every endpoint, so that the backoff grows during an outage.
      for (;;) {
        const next = await this.#attempt(network, attempts);
        if (next !== "next-endpoint") return next;
      }
    });
    report("no-lease");
    this.#count -= 1;
    if (this.#count === 0) this.#disconnect();
  }

  /** Requests the binding once, and returns when it has ended. */
  async #attempt(network: BindingNetwork, attempts: Attempts): Promise<NextAttempt> {
    const endpoints =
      this.#transport.members?.table.paths.map((path) => path.endpoint) ?? network.endpoints;
    const endpoint = this.#chooseEndpoint(endpoints, attempts);
    if (endpoint === null) return refused(attempts, "proxy");
    this.#connection ??= new BindingConnection(network, endpoint, this.#runtime, this.#transport);
    const tokens = this.#connectionOptions?.tokens;
    const token = tokens?.token ?? "";
    const ended = await this.#request(this.#connection, token, attempts);
    if (ended === null) return "done";
    if (this.#concernsOnlyItsBinding(ended)) return refused(attempts, ended.reason);
    if (isTokenRefusal(ended.status) && tokens !== undefined) {
      await tokens.replace(token).catch(() => {}); // The client's other calls report why.
    } else this.#leaveMember(ended, endpoints.length);
    return this.#nextAfter(ended, endpoints, attempts);
  }

  /** Prefers the member that is probed for a subscription anyway. Null if all are proxies. */
  #chooseEndpoint(endpoints: readonly string[], { failed }: Attempts): string | null {
    if (endpoints.every((each) => this.#proxies.has(each))) return null;
    const probed = this.#transport.routes.subscription?.endpoint ?? "";
    if (endpoints.includes(probed) && !failed.has(probed))
      this.#endpointIndex = endpoints.indexOf(probed);
    this.#endpointIndex ??= this.#runtime.prng.nextUint32();
    while (this.#proxies.has(endpoints[this.#endpointIndex % endpoints.length]!))
      this.#endpointIndex += 1;
    return endpoints[this.#endpointIndex % endpoints.length]!;
  }

  /** @returns null if the signal has ended the request */
  async #request(
    connection: BindingConnection,
    token: string,
    { target, signal, failed, report }: Attempts,
  ): Promise<Ended | null> {
    let wasBound = false;
    const status = await connection.bind(target, token, signal, () => {
      if (!wasBound) this.#boundCount += 1;
      wasBound = true;
      failed.clear();
      report("direct");
    });
    if (wasBound) this.#boundCount -= 1;
    if (signal.aborted) return null;
    if (wasBound) report("connecting");
    const reason = reasonOf(status);
    if (reason === "proxy") this.#proxies.add(connection.endpoint);
    return { connection, status, reason, wasBound };
  }

  /** The connection is kept after such a refusal, because it may be serving other bindings well. */
  #concernsOnlyItsBinding({ reason }: Ended): boolean {
    return reason === "denied" || (reason === "limit" && this.#boundCount > 0);
  }

  #leaveMember({ connection, wasBound }: Ended, endpointCount: number): void {
    if (this.#connection !== connection) return; // Another binding has left it.
    this.#disconnect();
    // Not simply the next member, or a rolling restart would gather all bindings on one.
    this.#endpointIndex! +=
      1 + (wasBound ? nextBelow(this.#runtime.prng, endpointCount - 1 || 1) : 0);
  }

  /** Decides when to try again. @throws ConclaveError in an outage, which causes a backoff */
  #nextAfter(ended: Ended, endpoints: readonly string[], attempts: Attempts): NextAttempt {
    const { connection, status, reason, wasBound } = ended;
    const { failed, report } = attempts;
    const isRepeated = failed.has(connection.endpoint);
    failed.set(connection.endpoint, reason);
    // All clients of a member lose their bindings together, and each needs a new connection.
    const spreadMs = Math.ceil(this.#transport.fleetSpreadMs);
    if (wasBound) return spreadMs > 0 ? nextBelow(this.#runtime.prng, spreadMs) : "again";
    const isUntried = (each: string): boolean => !failed.has(each) && !this.#proxies.has(each);
    if (!isRepeated && endpoints.some(isUntried)) return "next-endpoint";
    const isOutage = [...failed.values()].includes("connecting");
    failed.clear();
    if (!isOutage) return refused(attempts, reason);
    report("connecting");
    throw new ConclaveError("UNAVAILABLE", "not-applied", status.message);
  }

  #disconnect(): void {
    this.#connection?.close();
    this.#connection = null;
  }
}

function refused({ report }: Attempts, reason: Reason): NextStep {
  report(reason);
  return REFUSED_RETRY_MS;
}

function reasonOf({ code, message }: CallStatus): Reason {
  if (message === notDirect.message) return "proxy";
  if (message === tooManyBindings.message) return "limit";
  if (code === Status.PERMISSION_DENIED) return "denied";
  return code === Status.UNIMPLEMENTED ? "unsupported" : "connecting";
}
