import { type ByteString, bytesOf } from "@conclave/base";
import { ConclaveError } from "../errors.ts";
import { textOf } from "../kv/keys.ts";

/** Conflicts over one key, one after the other, before a warning. Count. Others that take turns end sooner. */
const WARNED_AT = 20;
/** Keys that a message names. Count. */
const SHOWN_MAX = 5;

let hasWarned = false;

/** The conflicts of one transaction: what tells a busy key from a body that changes what it has read. */
export class ConflictRecord {
  #count = 0;
  readonly #countByKey = new Map<ByteString, number>();

  /** An attempt failed because `key` changed; null if it is not known which did. */
  add(key: ByteString | null): void {
    this.#count += 1;
    if (key !== null) this.#countByKey.set(key, (this.#countByKey.get(key) ?? 0) + 1);
    if (this.#count < WARNED_AT || hasWarned || this.#constantKey() === null) return;
    hasWarned = true;
    const message = `a transaction has had ${this.#count} conflicts and is still retrying${this.keysText()}`;
    process.emitWarning(message, { code: "CONCLAVE_TRANSACT_CONFLICTS" });
  }

  /** Which keys changed, to follow a message. Empty if that is not known. */
  keysText(): string {
    const constant = this.#constantKey();
    if (constant !== null && this.#count > 1) {
      return `: key ${shown(constant)} changes on every attempt; is it written outside \`tx\`?`;
    }
    const keys = [...this.#countByKey.keys()];
    if (keys.length === 0) return "";
    const more = keys.length > SHOWN_MAX ? ` and ${keys.length - SHOWN_MAX} more` : "";
    return `: other writers changed ${keys.slice(0, SHOWN_MAX).map(shown).join(", ")}${more}`;
  }

  /** The error of a transaction that was ended; a timeout tells how many attempts there were. */
  explain(error: unknown): unknown {
    if (!(error instanceof ConclaveError) || error.code !== "TIMEOUT") return error;
    const { code, outcome, message, cause } = error;
    const text = `${message}, on attempt ${this.#count + 1}${this.keysText()}`;
    return new ConclaveError(code, outcome, text, { cause });
  }

  /** The key that changed whenever it is known what did. */
  #constantKey(): ByteString | null {
    const [key, ...others] = this.#countByKey.keys();
    return key === undefined || others.length > 0 ? null : key;
  }
}

const shown = (key: ByteString): string => JSON.stringify(textOf(bytesOf(key)));
