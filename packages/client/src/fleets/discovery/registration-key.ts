import { assert } from "@conclave/base";
import { EventType, type Event as WireEvent } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import { KeyValue } from "../../etcd/kv/key-value.ts";
import { NO_NAMESPACE } from "../../etcd/kv/keys.ts";
import { type DeleteResult, op } from "../../etcd/kv/op.ts";
import { Txn } from "../../etcd/kv/txn.ts";
import { isFull } from "../../etcd/session/full-store.ts";
import type { Session } from "../../etcd/session/session.ts";
import type { Sessions } from "../../etcd/session/sessions.ts";
import { Patience } from "../../etcd/transport/patience.ts";
import type { Subscription } from "../../etcd/watch/subscription.ts";
import { onFirst } from "../../etcd/watch/until-event.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { isKind, isUncertain } from "../../support/runtime/retry.ts";
import { type Holder, holderOf } from "./endpoint.ts";
import type { ResolvedRegisterOptions } from "./options.ts";
import type { Publication } from "./publish.ts";

/** What a registration writes, and how it treats what it finds in its key. */
export interface Claim {
  /** Called before every attempt. The keys of the publications that are not in `published` are deleted. */
  desired(): {
    readonly value: string;
    readonly weight: number;
    readonly published: readonly Publication[];
  };
  /** Receives a value that this registration has not written or seen yet. @returns whether to overwrite it */
  onFound(holder: Holder | null): boolean;
}

/** The result of a write. Changes are watched from the revision after `revision`. */
type PutOutcome = { readonly revision: number } & (
  | { readonly isOurs: true }
  | { readonly isOurs: false; readonly holder: Holder | null; readonly leaseId: bigint }
);

type Removed = Pick<DeleteResult, "revision" | "deleted">;

/**
 * The key of one registration, and the keys that are published with it in the same transaction. Every write is conditional on
 * the last revision seen, so it never replaces another registration by accident, and a write whose response was lost is
 * settled by reading the key. Published keys may be outside the client's namespace, so transactions use whole keys.
 */
export class RegistrationKey {
  readonly key: string;
  readonly #context: ClientContext;
  readonly #puts: Patience;
  readonly #instanceId: string;
  readonly #publications: readonly Publication[];
  /** Mod revision at which the key may be overwritten; 0: it does not exist. */
  #knownModRevision = 0;
  /** The lease of the last write that was attempted. */
  #leaseId = 0n;
  #mayExist = false;
  #wasUncertain = false;

  constructor(
    context: ClientContext,
    key: string,
    instanceId: string,
    publications: readonly Publication[],
  ) {
    this.#context = context;
    this.#puts = new Patience(context.transport);
    this.key = key;
    this.#instanceId = instanceId;
    this.#publications = publications;
  }

  /** Whether a key that this registration wrote may exist. */
  get mayExist(): boolean {
    return this.#mayExist;
  }

  /** Whether a write got no response, and may still be in flight. */
  get wasUncertain(): boolean {
    return this.#wasUncertain;
  }

  /** The registration's key and the published ones, with their namespaces. */
  get fullKeys(): readonly Uint8Array[] {
    return [this.#fullKey, ...this.#publishedKeys];
  }

  /** Writes nothing: a server also checks the permissions of the branch that it does not take. @throws ConclaveError PERMISSION_DENIED */
  async checkAccess(): Promise<void> {
    await new Txn(this.#context.transport, NO_NAMESPACE)
      .then(...this.fullKeys.map((key) => op.get(key)))
      .else(...this.fullKeys.map((key) => op.delete(key)))
      .commit();
  }

  /** @throws ConclaveError; after an unknown outcome calling it again is safe */
  async put(claim: Claim, leaseId: bigint, signal: AbortSignal): Promise<PutOutcome> {
    const mayHaveExisted = this.#mayExist;
    this.#mayExist = true;
    this.#leaseId = leaseId;
    const onError = (error: unknown): never => {
      // Its deletion would be denied too, and that ends the session.
      if (isKind(error, "denied")) this.#mayExist = mayHaveExisted;
      throw error;
    };
    for (;;) {
      const writing = this.#putOver(claim.desired(), signal);
      const { succeeded, revision, results } = await writing.catch(onError);
      if (succeeded) {
        this.#knownModRevision = revision;
        return { revision, isOurs: true };
      }
      const [found] = results as [KeyValue | null];
      const holder = found && holderOf(found);
      if (found !== null && !claim.onFound(holder)) {
        await this.#deleteLeftovers(found, signal);
        return { revision, isOurs: false, holder, leaseId: found.leaseId };
      }
      this.#knownModRevision = found?.modRevision ?? 0;
    }
  }

  /** Deletes the keys that are ours. @throws ConclaveError; calling it again is safe */
  async remove(signal: AbortSignal): Promise<Removed> {
    let removed: Removed | null = null;
    while (removed === null) {
      const { items, revision } = await this.#context.kv.getAll({ key: this.key }, { signal });
      const [found = null] = items;
      if (found !== null && holderOf(found)?.instanceId === this.#instanceId) {
        removed = await this.#delete(found, signal);
      } else {
        await this.#deleteLeftovers(found, signal);
        removed = { revision, deleted: 0 };
      }
    }
    this.#knownModRevision = 0;
    this.#mayExist = this.#wasUncertain;
    return removed;
  }

  /** Calls back for each change of the key after `revision`; with null if it was deleted or is not a registration. */
  onChange(
    revision: number,
    callback: (holder: Holder | null) => void,
    onFailed: (error: ConclaveError) => void,
  ): Subscription {
    const { hub, namespace } = this.#context;
    const spec = { ...namespace.rangeOf({ key: this.key }), startRevision: revision + 1 };
    const onEvent = ({ type, kv }: WireEvent) =>
      callback(type === EventType.DELETE || !kv ? null : holderOf(new KeyValue(namespace, kv)));
    return hub.open(spec, { onEvents: (events) => events.forEach(onEvent), onFailed });
  }

  /** Calls back when a published key is deleted after `revision`. */
  onUnpublished(
    revision: number,
    callback: () => void,
    onFailed: (error: ConclaveError) => void,
  ): Subscription[] {
    const store = { hub: this.#context.hub, namespace: NO_NAMESPACE };
    return this.#publishedKeys.map((key) =>
      onFirst(store, "delete", key, revision + 1, callback, onFailed),
    );
  }

  get #publishedKeys(): readonly Uint8Array[] {
    return this.#publications.flatMap(({ pairs }) => pairs.map(({ key }) => key));
  }

  get #fullKey(): Uint8Array {
    return this.#context.namespace.keyOf(this.key);
  }

  /** A transaction that applies only if the key still has this mod revision. */
  #ifAt(modRevision: number) {
    const txn = new Txn(this.#context.transport, NO_NAMESPACE);
    return txn.if(compare({ key: this.#fullKey }).modRevision.eq(modRevision));
  }

  async #putOver({ value, weight, published }: ReturnType<Claim["desired"]>, signal: AbortSignal) {
    const lease = { leaseId: this.#leaseId };
    const writes = this.#publications.flatMap((publication) =>
      publication.pairs.map((pair) => {
        const text = published.includes(publication) ? pair.value(weight) : null;
        return text === null ? op.delete(pair.key) : op.put(pair.key, text, lease);
      }),
    );
    try {
      const txn = this.#ifAt(this.#knownModRevision)
        .then(op.put(this.#fullKey, value, lease), ...writes)
        .else(op.get(this.#fullKey));
      return await this.#puts.run(signal, (limits) =>
        txn.commitAs("once", { ...limits, isReroutable: true }),
      );
    } catch (error) {
      if (isUncertain(error)) this.#wasUncertain = true;
      throw error;
    }
  }

  /** @returns null if the key has changed since it was read */
  async #delete(found: KeyValue, signal: AbortSignal): Promise<Removed | null> {
    const published = this.#publishedKeys.map((key) => op.delete(key));
    const { succeeded, revision } = await this.#ifAt(found.modRevision)
      .then(op.delete(this.#fullKey), ...published)
      .commitAs("once", { signal, isReroutable: true });
    return succeeded ? { revision, deleted: 1 } : null;
  }

  /**
   * Deletes published keys that outlived our registration, because it was deleted or was replaced by one that publishes
   * elsewhere. Keys that the new holder has written stay.
   * @param found what the key has instead of our registration
   */
  async #deleteLeftovers(found: KeyValue | null, signal: AbortSignal): Promise<void> {
    const leaseId = this.#leaseId;
    if (found?.leaseId === leaseId) return; // The holder shares our session, so its keys look like ours.
    for (const { pairs } of this.#publications) {
      await new Txn(this.#context.transport, NO_NAMESPACE)
        .if(compare({ key: pairs[0]!.key }).leaseId.eq(leaseId))
        .then(...pairs.map(({ key }) => op.delete(key)))
        .commitAs("once", { signal, isReroutable: true });
    }
  }
}

/** Supplies the successive sessions of one registration. Unlike a lock, a registration continues on a new session after a loss. */
export class SessionSource {
  readonly #sessions: Sessions;
  readonly #settings: ResolvedRegisterOptions;
  #own: Session | null = null;
  #last: Session | null = null;

  constructor(sessions: Sessions, settings: ResolvedRegisterOptions) {
    this.#sessions = sessions;
    this.#settings = settings;
  }

  /** The most recently used session. Requires: there is one. */
  get last(): Session {
    assert(this.#last !== null, "a registered key must have a session");
    return this.#last;
  }

  /** Whether it last used the client's shared session, without having been given that. */
  get isShared(): boolean {
    return this.#settings.session === null && this.#last === this.#sessions.shared;
  }

  /** Returns a session that is not lost. @throws ConclaveError CLOSED if the client is closed */
  usable(): Session {
    this.#last = this.#choose();
    return this.#last;
  }

  /**
   * Like {@link usable}, but opens it. If the second session is refused a lease, as at a limit, the
   * shared one serves: that a hung process stays listed is the lesser harm.
   * @throws ConclaveError
   */
  async opened(signal: AbortSignal, onRefused: (error: unknown) => void): Promise<Session> {
    const session = this.usable();
    try {
      await session.open({ signal });
      return session;
    } catch (error) {
      const isRefused = hasCode(error, "FAILED_PRECONDITION") || isFull(error);
      const isSecond =
        session !== this.#sessions.shared && session === this.#sessions.forRegistrations();
      if (!isRefused || !isSecond) throw error;
      onRefused(error);
      this.#last = this.#sessions.usable();
      return this.#last;
    }
  }

  #choose(): Session {
    if (this.#own !== null && this.#own.state !== "lost") return this.#own;
    const { session: given, ttl, publish } = this.#settings;
    if (given !== null) {
      if (given.state !== "lost") return given;
      this.#own = given.fork();
      return this.#own;
    }
    const shared = this.#sessions.forRegistrations();
    // When the process dies, published keys disappear in one revision with the registration only if a lease ends.
    const endsAtExit = Boolean(publish.traefik || publish.coredns) && shared.releasesRegistrations;
    if (ttl === null && !endsAtExit) return shared;
    this.#own = this.#fork(shared, endsAtExit ? { fastFailover: true } : {});
    return this.#own;
  }

  /** Returns a new session with the registration's TTL, which ends with the process if registrations do. */
  fork(): Session {
    const parent = this.#settings.session ?? this.#sessions.shared;
    return this.#fork(parent, { fastFailover: parent.releasesRegistrations });
  }

  #fork(parent: Session, options: { readonly fastFailover?: boolean }): Session {
    const { ttl } = this.#settings;
    return parent.fork(ttl === null ? options : { ttl, ...options });
  }

  /** Closes the registration's own session, if it has one, which deletes the keys on its lease. */
  async close(): Promise<void> {
    await this.#own?.close();
  }
}
