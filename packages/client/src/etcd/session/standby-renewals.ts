/** The standby thread during a block: it renews leases, with one connection for each client. */
import type { Clock } from "@conclave/base";
import { adoptDefaultCas } from "./default-cas.ts";
import { RENEW_AFTER_TTL_PART, Renewer } from "./renewer.ts";
import type { SharedLease } from "./shared-cells.ts";
import type { Renewals, Takeover, WatchedLease } from "./standby-protocol.ts";
import { ThreadConnection } from "./thread-connection.ts";

interface OpenClient {
  readonly connection: ThreadConnection;
  readonly renewers: Set<Renewer>;
}

/** The main thread learns of every failure by itself, when it runs again. */
const ignore = (): void => {};

export class StandbyRenewals implements Renewals {
  readonly #clock: Clock;
  readonly #clients = new Map<number, OpenClient>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  trust(certificates: readonly string[]): void {
    adoptDefaultCas(certificates);
  }

  start(watched: WatchedLease, shared: SharedLease, mayRenew: () => boolean): Takeover {
    const client = this.#clients.get(watched.clientId) ?? this.#maybeOpen(watched);
    if (client === null) return { stop: ignore };
    const { connection, renewers } = client;
    const onUpdate = (): void => {
      const renewal = renewer.takeUpdate();
      if (renewal !== null) shared.onRenewed(renewal);
    };
    const listener = { onUpdate, onLate: ignore, onFailed: ignore, onGone: ignore };
    // The first renewal is due at once.
    const sentAtMs = this.#clock.nowMs() - watched.lease.ttlMs * RENEW_AFTER_TTL_PART;
    const lease = { ...watched.lease, sentAtMs };
    const { transport, runtime } = connection;
    const renewer: Renewer = new Renewer(transport, runtime, lease, listener, mayRenew);
    renewer.companions = watched.companions;
    renewers.add(renewer);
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
      connection = new ThreadConnection(options, this.#clock, ignore);
    } catch {
      return null;
    }
    const client = { connection, renewers: new Set<Renewer>() };
    connection.transport.restores.mark = cluster;
    connection.transport.restores.onRestore = () => {
      for (const renewer of client.renewers) renewer.stop();
    };
    this.#clients.set(clientId, client);
    return client;
  }
}
