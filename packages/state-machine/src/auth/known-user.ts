import { utf8ByteString } from "@conclave/base";
import { User } from "@conclave/wire";
import { countAt, encodeCounts } from "../store/records.ts";
import { firstReached } from "./sorted-search.ts";

/** One user. It may have thousands of roles, so they are changed in place. */
export class KnownUser {
  /** The revision that created the user or last set the password. Earlier sign-ins are invalid. */
  since: number;
  /** Replaced when the password changes. */
  message: User;
  /** A user that was restored from a backup may have its roles in any order, until it gets one. */
  #isSorted: boolean;

  constructor(message: User, since: number) {
    this.message = message;
    this.since = since;
    const roles = message.roles.map(utf8ByteString);
    this.#isSorted = roles.every((role, at) => at === 0 || roles[at - 1]! < role);
  }

  static decode(record: Uint8Array): KnownUser {
    return new KnownUser(User.decode(record.subarray(8)), countAt(record, 0));
  }

  encode(): Uint8Array {
    return Buffer.concat([encodeCounts(this.since), User.encode(this.message)]);
  }

  setPassword(password: Uint8Array, since: number): void {
    this.message = { ...this.message, password };
    this.since = since;
  }

  /** Requires: the user lacks the role. */
  addRole(role: string): void {
    const { roles } = this.message;
    if (!this.#isSorted) roles.sort((a, b) => (utf8ByteString(a) < utf8ByteString(b) ? -1 : 1));
    this.#isSorted = true;
    roles.splice(this.#placeOf(role), 0, role);
  }

  removeRole(role: string): void {
    const { roles } = this.message;
    let at = roles.indexOf(role, this.#isSorted ? this.#placeOf(role) : 0);
    while (at >= 0) {
      roles.splice(at, 1);
      at = this.#isSorted && roles[at] !== role ? -1 : roles.indexOf(role, at);
    }
  }

  #placeOf(role: string): number {
    const bytes = utf8ByteString(role);
    return firstReached(this.message.roles, (other) => utf8ByteString(other) >= bytes);
  }
}
