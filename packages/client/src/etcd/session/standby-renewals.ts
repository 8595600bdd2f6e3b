/** The standby thread during a block: it renews leases, with one connection for each client. */
import type { Clock } from "@conclave/base";
import { parseTarget } from "@conclave/rpc";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { adoptDefaultCas } from "./default-cas.ts";
import { RENEW_AFTER_TTL_PART, Renewer } from "./renewer.ts";
import { SharedLease, type ThreadConnectionOptions } from "./shared-cells.ts";
import type { Renewals, Takeover, TakeoverOwner, WatchedLease } from "./standby-protocol.ts";
import { ThreadConnection } from "./thread-connection.ts";

/** A rehearsal without a response ends after this long. ms */
const REHEARSAL_MS_MAX = 3_000;

interface OpenClient {
  readonly connection: ThreadConnection;
  readonly renewers: Map<Renewer, TakeoverOwner>;
}

export class StandbyRenewals implements Renewals {
  readonly #clock: Clock;
  readonly #clients = new Map<number, OpenClient>();
  readonly #rehearsedKinds = new Set<string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  trust(certificates: readonly string[]): void {
    adoptDefaultCas(certificates);
  }

  rehearse(watched: WatchedLease): void {
    const kind = kindOf(watched.connection);
    if (this.#rehearsedKinds.has(kind)) return;
    this.#rehearsedKinds.add(kind);
    const { promise, resolve: end } = Promise.withResolvers<void>();
    const lease = { ...watched.lease, leaseId: 0n };
    // No client has a negative id, so a takeover never inherits this connection and its token.
    const clientId = -watched.clientId;
    const takeover = this.start({ ...watched, lease, clientId }, new SharedLease(), {
      mayRenew: () => true,
      onObstacle: (obstacle) => obstacle !== "unanswered" && end(),
    });
    this.#clock.setTimer(REHEARSAL_MS_MAX, end);
    void promise.then(takeover.stop);
  }

  start(watched: WatchedLease, shared: SharedLease, owner: TakeoverOwner): Takeover {
    // The main thread learns of every failure by itself. The obstacle only explains a loss.
    owner.onObstacle("unanswered");
    const client = this.#clients.get(watched.clientId) ?? this.#maybeOpen(watched);
    if (client === null) return { stop: () => {} };
    const { connection, renewers } = client;
    const onUpdate = (): void => {
      const renewal = renewer.takeUpdate();
      if (renewal !== null) shared.onRenewed(renewal);
    };
    const listener = {
      onUpdate,
      onLate: () => shared.obstacle === null && owner.onObstacle("unanswered"),
      onFailed: ({ code }: ConclaveError) =>
        owner.onObstacle(code === "UNAUTHENTICATED" ? "refused" : "unanswered"),
      onGone: () => owner.onObstacle("gone"),
    };
    // The first renewal is due at once.
    const sentAtMs = this.#clock.nowMs() - watched.lease.ttlMs * RENEW_AFTER_TTL_PART;
    const lease = { ...watched.lease, sentAtMs };
    const { transport, runtime } = connection;
    const renewer: Renewer = new Renewer(transport, runtime, lease, listener, owner.mayRenew);
    renewer.companions = watched.companions;
    renewers.set(renewer, owner);
    const stop = (): void => {
      renewer.stop();
      renewers.delete(renewer);
      if (renewers.size > 0) return;
      this.#clients.delete(watched.clientId);
      connection.close();
    };
    return { stop };
  }

  /** @returns null if its options are unusable here, which must not affect other clients */
  #maybeOpen({ clientId, connection: options, cluster }: WatchedLease): OpenClient | null {
    let connection: ThreadConnection;
    try {
      connection = new ThreadConnection(options, this.#clock);
    } catch {
      return null;
    }
    const client = { connection, renewers: new Map<Renewer, TakeoverOwner>() };
    connection.transport.restores.mark = cluster;
    connection.transport.restores.onRestore = () => {
      for (const [renewer, owner] of client.renewers) {
        renewer.stop();
        owner.onObstacle("gone");
      }
    };
    this.#clients.set(clientId, client);
    return client;
  }
}

/** Connections of one kind run the same code: with or without TLS, default CAs, files and so on. */
function kindOf({ endpoints, tls }: ThreadConnectionOptions): string {
  const hasTls = endpoints.some((endpoint) => parseTarget(endpoint).tls ?? tls !== undefined);
  const given = Object.entries(tls ?? {}).flatMap(([name, value]) => (value == null ? [] : name));
  return `${hasTls} ${given.sort()}`;
}
