import { assert } from "@conclave/base";
import { EventType } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import type { ConclaveError } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import { KeyValue } from "../kv/key-value.ts";
import { type DeleteResult, op } from "../kv/op.ts";
import { isUncertain } from "../retry.ts";
import type { Session } from "../session/session.ts";
import type { Sessions } from "../session/sessions.ts";
import type { Subscription } from "../watch/subscription.ts";
import { instanceIdOf } from "./endpoint.ts";
import type { RegisterTerms } from "./options.ts";

/** How a write went; `revision` is that of the answer, to watch from the next one on. */
interface PutOutcome {
  /** `foreign`: another registration has the key, and keeps it. */
  readonly holder: "ours" | "foreign";
  readonly revision: number;
}

type Removed = Pick<DeleteResult, "revision" | "deleted">;

/**
 * The key of one registration. Every write is guarded by what was last seen there, so that it never replaces another's
 * registration unasked, and one whose answer was lost is settled by reading who has the key now.
 */
export class RegistrationKey {
  readonly key: string;
  readonly #context: ClientContext;
  readonly #instanceId: string;
  readonly #replaces: boolean;
  /** Mod revision under which the key was last seen to be ours; 0: it is not there. */
  #knownModRevision = 0;
  #mayExist = false;
  #wasUncertain = false;

  /** `replaces`: whoever else has the key has to give way. */
  constructor(context: ClientContext, key: string, instanceId: string, replaces: boolean) {
    this.#context = context;
    this.key = key;
    this.#instanceId = instanceId;
    this.#replaces = replaces;
  }

  /** Whether the key may be there, as far as we wrote it. */
  get mayExist(): boolean {
    return this.#mayExist;
  }

  /** Whether a write was answered by silence, and may still be under way. */
  get wasUncertain(): boolean {
    return this.#wasUncertain;
  }

  /** @throws ConclaveError; after an unknown outcome calling it again is safe */
  async put(value: string, leaseId: bigint, signal: AbortSignal): Promise<PutOutcome> {
    this.#mayExist = true;
    for (;;) {
      const { succeeded, revision, results } = await this.#putOver(value, leaseId, signal);
      if (succeeded) {
        this.#knownModRevision = revision;
        return { holder: "ours", revision };
      }
      const [found] = results as [KeyValue | null];
      if (found !== null && !this.#isOurs(found) && !this.#replaces) {
        return { holder: "foreign", revision };
      }
      this.#knownModRevision = found?.modRevision ?? 0;
    }
  }

  /** Deletes the key if it is ours. @throws ConclaveError; calling it again is safe */
  async remove(signal: AbortSignal): Promise<Removed> {
    let removed: Removed | null = null;
    while (removed === null) {
      const { items, revision } = await this.#context.kv.getAll({ key: this.key }, { signal });
      const own = items.find((pair) => this.#isOurs(pair));
      removed = own === undefined ? { revision, deleted: 0 } : await this.#delete(own, signal);
    }
    this.#knownModRevision = 0;
    this.#mayExist = this.#wasUncertain;
    return removed;
  }

  /** Calls back once when the key is deleted, or overwritten by another registration, after `revision`. */
  onTaken(
    revision: number,
    callback: () => void,
    onFailed: (error: ConclaveError) => void,
  ): Subscription {
    const { hub, namespace } = this.#context;
    const subscription = hub.open(
      { ...namespace.rangeOf({ key: this.key }), startRevision: revision + 1 },
      {
        onEvents: (events) => {
          const isTaken = events.some(
            ({ type, kv }) =>
              type === EventType.DELETE ||
              kv === null ||
              !this.#isOurs(new KeyValue(namespace, kv)),
          );
          if (!isTaken) return;
          subscription.close();
          callback();
        },
        onFailed,
      },
    );
    return subscription;
  }

  async #putOver(value: string, leaseId: bigint, signal: AbortSignal) {
    try {
      return await this.#context
        .txn()
        .if(compare({ key: this.key }).modRevision.eq(this.#knownModRevision))
        .then(op.put(this.key, value, { leaseId }))
        .else(op.get(this.key))
        .commit({ signal });
    } catch (error) {
      if (isUncertain(error)) this.#wasUncertain = true;
      throw error;
    }
  }

  /** @returns null if it has changed since it was found */
  async #delete(found: KeyValue, signal: AbortSignal): Promise<Removed | null> {
    const { succeeded, revision } = await this.#context
      .txn()
      .if(compare({ key: this.key }).modRevision.eq(found.modRevision))
      .then(op.delete(this.key))
      .commit({ signal });
    return succeeded ? { revision, deleted: 1 } : null;
  }

  #isOurs(pair: KeyValue): boolean {
    return instanceIdOf(pair) === this.#instanceId;
  }
}

/** The sessions that one registration rests on, one after the other: ownership ends with its session, a registration heals. */
export class SessionSource {
  readonly #sessions: Sessions;
  readonly #terms: RegisterTerms;
  readonly #given: Session | null;
  #own: Session | null = null;
  #last: Session | null = null;

  constructor(sessions: Sessions, terms: RegisterTerms) {
    this.#sessions = sessions;
    this.#terms = terms;
    this.#given = terms.session;
  }

  /** The last that was used. Requires: there is one. */
  get last(): Session {
    assert(this.#last !== null, "nothing was registered without a session");
    return this.#last;
  }

  /** One that was not lost. @throws ConclaveError CLOSED when the client is */
  usable(): Session {
    this.#last = this.#choose();
    return this.#last;
  }

  #choose(): Session {
    if (this.#own !== null && this.#own.state !== "lost") return this.#own;
    if (this.#given !== null) {
      if (this.#given.state !== "lost") return this.#given;
      this.#own = this.#given.fork();
      return this.#own;
    }
    const { ttl } = this.#terms;
    if (ttl === null) return this.#sessions.usable();
    this.#own = this.#sessions.usable().fork({ ttl });
    return this.#own;
  }

  /** Ends what nobody else uses, and with it what rests on it. */
  async close(): Promise<void> {
    await this.#own?.close();
  }
}
