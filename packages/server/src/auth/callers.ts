import { type ByteString, Status, utf8ByteString } from "@conclave/base";
import { firstValueOf, type Metadata, type PeerAddress } from "@conclave/rpc";
import type { StateMachine } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Consensus } from "../member/consensus.ts";
import type { Passwords } from "./passwords.ts";
import type { SimpleTokens } from "./simple-tokens.ts";

/** What tells who a request is from. */
export interface Credentials {
  readonly metadata: Metadata;
  readonly peer: PeerAddress;
}

/** A user's name; empty: nobody said anything. Or why what was said is not believed. */
export type Caller = ByteString | EtcdError;

/** Tokens that tell by themselves whose they are. */
interface TokenReader {
  userOf(text: string): ByteString | null | Promise<ByteString | null>;
}

export interface CallersOptions {
  readonly machine: Pick<StateMachine, "appliedIndex" | "users">;
  readonly consensus: Pick<Consensus, "readLinearizable">;
  readonly passwords: Passwords;
  readonly simple: SimpleTokens | null;
  /** The last of them may take its time. */
  readonly signed: readonly TokenReader[];
}

/** In the words of Authenticate. The code makes HTTP's clients ask for another password. */
const WRONG_PASSWORD: EtcdError = {
  code: Status.UNAUTHENTICATED,
  message: EtcdErrors.authFailed.message,
};

const BEARER = /^bearer /i;
const BASIC = /^basic (.*)$/i;

/** etcd reads the first of several values. python-etcd3 sends its token twice. */
function proofIn(metadata: Metadata): string | undefined {
  return firstValueOf(metadata, "token") ?? firstValueOf(metadata, "authorization");
}

/** The name in the credentials that HTTP's clients send, whether the password is right or not; null: there are none. */
export function basicNameOf(metadata: Metadata): string | null {
  const basic = BASIC.exec(proofIn(metadata) ?? "")?.[1];
  return basic === undefined ? null : namedIn(basic).name;
}

function namedIn(basic: string): { readonly name: string; readonly password: string } {
  const [name = "", ...rest] = Buffer.from(basic, "base64").toString().split(":");
  return { name, password: rest.join(":") };
}

/**
 * Finds out who calls: by a token, as `token` or `authorization`; by name and password, as HTTP's clients send them; or else by the common
 * name of the client's certificate.
 */
export class Callers {
  readonly #o: CallersOptions;

  constructor(options: CallersOptions) {
    this.#o = options;
  }

  /** Says so at once where it can. */
  identify({ metadata, peer }: Credentials): Caller | Promise<Caller> {
    const text = proofIn(metadata);
    if (text === undefined) return utf8ByteString(peer.certificateName ?? "");
    const known = this.#o.simple?.userOfKnown(text) ?? null;
    if (known !== null) return known;
    const basic = BASIC.exec(text)?.[1];
    return basic === undefined ? this.#byToken(text.replace(BEARER, "")) : this.#byPassword(basic);
  }

  #byToken(text: string): Caller | Promise<Caller> {
    const { simple, signed, machine } = this.#o;
    const index = simple?.indexOf(text) ?? null;
    if (simple === null || index === null) {
      for (const reader of signed) {
        const user = reader.userOf(text);
        if (user instanceof Promise)
          return user.then((found) => found ?? EtcdErrors.invalidAuthToken);
        if (user !== null) return user;
      }
      return EtcdErrors.invalidAuthToken;
    }
    if (index <= machine.appliedIndex) return simple.userOf(text) ?? EtcdErrors.invalidAuthToken;
    // Another member gave it out, and this one is a little behind.
    return new Promise((resolve) => {
      this.#o.consensus.readLinearizable({
        onReadable: () => resolve(simple.userOf(text) ?? EtcdErrors.invalidAuthToken),
        onRefused: resolve,
      });
    });
  }

  #byPassword(encoded: string): Caller | Promise<Caller> {
    const { name, password } = namedIn(encoded);
    const user = utf8ByteString(name);
    const { users } = this.#o.machine;
    const known = users.user(user);
    if (known === null || known.options?.noPassword === true) return WRONG_PASSWORD;
    const hash = Buffer.from(known.password).toString();
    const matches = this.#o.passwords.matches(user, password, hash);
    if (matches === true) return user;
    const since = users.since(user);
    return matches.then(
      // A password that was changed while it was compared proves nothing.
      (isRight) => (isRight && users.since(user) === since ? user : WRONG_PASSWORD),
      () => EtcdErrors.tooManyRequests,
    );
  }
}
