import type { ByteString } from "@conclave/base";
import { onDemand } from "@conclave/rpc";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import { type Bcrypt, BcryptThread } from "./bcrypt-thread.ts";
import { BoundedMap } from "./bounded-map.ts";

/** bcrypt's input limit. */
export const PASSWORD_BYTES_MAX = 72;
/** Users whose verified password is cached. Count. */
const VERIFIED_MAX = 10_000;

export const newPassword = (): string => onDemand.crypto.randomBytes(18).toString("base64url");

/** Records that a password matched a hash. */
interface VerifiedPassword {
  readonly hash: string;
  /** HMAC of the password under a per-process key, so that the password itself is not kept. */
  readonly digest: string;
}

/**
 * Hashes passwords with bcrypt, as etcd does.
 * A correct password is cached, and concurrent checks of the same password share one comparison.
 * A wrong password always costs a full comparison.
 */
export class Passwords {
  readonly #cost: number;
  readonly #key = onDemand.crypto.randomBytes(32);
  readonly #verified = new BoundedMap<ByteString, VerifiedPassword>(VERIFIED_MAX);
  readonly #comparing = new Map<string, Promise<boolean>>();
  readonly #bcrypt: Bcrypt;

  /** @param cost bcrypt's cost factor; each increment doubles the time */
  constructor(cost: number, bcrypt: Bcrypt = new BcryptThread()) {
    this.#bcrypt = bcrypt;
    this.#cost = cost;
  }

  /** @throws EtcdFailure if the password is too long, or too many requests are waiting */
  async hash(password: string): Promise<string> {
    if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
      throw new EtcdFailure(EtcdErrors.passwordTooLong);
    }
    return this.#bcrypt.hash(password, this.#cost);
  }

  /** Whether the password matches the user's hash. Rejects with EtcdFailure if too many requests are waiting. */
  matches(user: ByteString, password: string, hash: string): true | Promise<boolean> {
    const digest = onDemand.crypto
      .createHmac("sha256", this.#key)
      .update(password)
      .digest("base64");
    const verified = this.#verified.get(user);
    if (verified?.digest === digest && verified.hash === hash) return true;
    const comparisonKey = digest + hash;
    const comparing = this.#comparing.getOrInsertComputed(comparisonKey, () =>
      this.#bcrypt.compare(password, hash).finally(() => this.#comparing.delete(comparisonKey)),
    );
    return comparing.then((isCorrect) => {
      if (isCorrect) this.#verified.set(user, { hash, digest });
      return isCorrect;
    });
  }
}
