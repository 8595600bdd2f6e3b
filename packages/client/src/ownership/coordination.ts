import { FilterType } from "@conclave/wire";
import { must } from "../arguments.ts";
import type { ConclaveError } from "../errors.ts";
import type { Bytes, Namespace } from "../kv/keys.ts";
import type { Kv } from "../kv/kv.ts";
import { Txn } from "../kv/txn.ts";
import type { Runtime } from "../runtime.ts";
import type { Leases } from "../session/leases.ts";
import type { Session } from "../session/session.ts";
import type { Sessions } from "../session/sessions.ts";
import type { Transport } from "../transport/transport.ts";
import type { Subscription } from "../watch/subscription.ts";
import type { WatchHub } from "../watch/watch-hub.ts";
import { EntryNonces } from "./entry-nonces.ts";
import { LocalLines } from "./local-line.ts";
import { PendingReleases } from "./pending-releases.ts";
import { Shutdown } from "./shutdown.ts";

/** What locks and elections of one client work with. */
export class Coordination {
  readonly kv: Kv;
  readonly leases: Leases;
  readonly sessions: Sessions;
  readonly runtime: Runtime;
  readonly hub: WatchHub;
  readonly namespace: Namespace;
  readonly localLines = new LocalLines();
  readonly shutdown = new Shutdown();
  readonly pendingReleases: PendingReleases;
  readonly nonces: EntryNonces;
  /** Aborts when the client is closed. */
  readonly closed: AbortSignal;
  readonly #transport: Transport;

  constructor(parts: {
    readonly transport: Transport;
    readonly namespace: Namespace;
    readonly kv: Kv;
    readonly leases: Leases;
    readonly hub: WatchHub;
    readonly sessions: Sessions;
    readonly runtime: Runtime;
    readonly closed: AbortSignal;
  }) {
    this.kv = parts.kv;
    this.leases = parts.leases;
    this.hub = parts.hub;
    this.sessions = parts.sessions;
    this.runtime = parts.runtime;
    this.namespace = parts.namespace;
    this.closed = parts.closed;
    this.#transport = parts.transport;
    this.nonces = new EntryNonces(parts.runtime.prng);
    this.pendingReleases = new PendingReleases(parts.runtime, {
      delete: (key, signal) => this.kv.delete(key, { signal }),
      onWritten: (...watch) => this.onWritten(...watch),
    });
  }

  txn(): Txn {
    return new Txn(this.#transport, this.namespace);
  }

  /**
   * Calls `onGone` once when `key` is deleted at `startRevision` or later. The caller read the key at the revision
   * before, so nothing can slip through between read and watch (failure mode 10).
   */
  onDeleted(
    key: Bytes,
    startRevision: number,
    onGone: () => void,
    onFailed: (error: ConclaveError) => void,
  ): Subscription {
    return this.#onFirst(FilterType.NOPUT, key, startRevision, onGone, onFailed);
  }

  /** As {@link onDeleted}, for a put. */
  onWritten(
    key: Bytes,
    startRevision: number,
    onWritten: () => void,
    onFailed: (error: ConclaveError) => void,
  ): Subscription {
    return this.#onFirst(FilterType.NODELETE, key, startRevision, onWritten, onFailed);
  }

  #onFirst(
    filter: FilterType,
    key: Bytes,
    startRevision: number,
    onEvent: () => void,
    onFailed: (error: ConclaveError) => void,
  ): Subscription {
    const subscription = this.hub.open(
      { ...this.namespace.rangeOf({ key }), startRevision, filters: [filter] },
      {
        onEvents: () => {
          subscription.close();
          onEvent();
        },
        onFailed,
      },
    );
    return subscription;
  }
}

/** @throws TypeError for `"own"`, which JavaScript may ask for: nobody would end such a session */
export function sessionFor(sessions: Sessions, choice: "shared" | Session | undefined): Session {
  must((choice as unknown) !== "own", "session", '"shared", or one you made', choice);
  return sessions.choose(choice).session;
}
