import { type ByteString, bytesOf } from "@conclave/base";
import { textOf } from "../../etcd/kv/keys.ts";
import { ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { ONCE, warn } from "../../support/errors/warn.ts";
import { TURN_MS_MAX } from "./contention/limits.ts";

/** Conflicts on a single key after which a warning is issued. Count. Ordinary contention is resolved sooner. */
const WARNED_AT = 20;
/** The most keys listed in a message. Count. */
const SHOWN_MAX = 5;

/** Records the conflicts of one transaction, to distinguish a contended key from a body that modifies what it has read. */
export class ConflictRecord {
  #count = 0;
  #warnedAt = WARNED_AT;
  #isTooSlow = false;
  readonly #countByKey = new Map<ByteString, number>();

  /**
   * Records that an attempt failed because `key` changed; null if the key is unknown.
   * @param isTooSlow whether its body ran for longer than a turn
   */
  add(key: ByteString | null, isTooSlow = false): void {
    this.#isTooSlow = isTooSlow;
    this.#count += 1;
    if (key !== null) this.#countByKey.set(key, (this.#countByKey.get(key) ?? 0) + 1);
    if (this.#count < this.#warnedAt || this.#constantKey() === null) return;
    const message = `a transaction has had ${this.#count} conflicts and is still retrying${this.keysText()}`;
    warn("CONCLAVE_TRANSACT_CONFLICTS", message, ONCE);
  }

  /** Allows one more conflict, which ordinary contention can explain. */
  postponeWarning(): void {
    this.#warnedAt += 1;
  }

  /** Describes the changed keys, as a suffix for a message. Empty if they are unknown. */
  keysText(): string {
    const constant = this.#constantKey();
    if (constant !== null && this.#count > 1) {
      const cause = this.#isTooSlow
        ? `other transactions wait for at most ${TURN_MS_MAX} ms, and the body takes longer`
        : "is it written outside `tx`?";
      return `: key ${shown(constant)} changes on every attempt; ${cause}`;
    }
    const keys = [...this.#countByKey.keys()];
    if (keys.length === 0) return "";
    const more = keys.length > SHOWN_MAX ? ` and ${keys.length - SHOWN_MAX} more` : "";
    return `: other writers changed ${keys.slice(0, SHOWN_MAX).map(shown).join(", ")}${more}`;
  }

  /** Adds the number of attempts and the changed keys to a timeout. Returns other errors unchanged. */
  explain(error: unknown): unknown {
    if (!hasCode(error, "TIMEOUT")) return error;
    const { code, outcome, message, cause } = error;
    const text = `${message}, on attempt ${this.#count + 1}${this.keysText()}`;
    return new ConclaveError(code, outcome, text, { cause });
  }

  /** The key that caused every conflict whose key is known, or null. */
  #constantKey(): ByteString | null {
    const [key, ...others] = this.#countByKey.keys();
    return key === undefined || others.length > 0 ? null : key;
  }
}

const shown = (key: ByteString): string => JSON.stringify(textOf(bytesOf(key)));
