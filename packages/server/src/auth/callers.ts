import { type ByteString, Status, utf8ByteString } from "@conclave/base";
import { type CallIdentity, firstValueOf, type Metadata, type PeerAddress } from "@conclave/rpc";
import type { StateMachine, UserDirectory } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import type { Consensus } from "../member/consensus/consensus.ts";
import type { Passwords } from "./passwords.ts";
import type { SimpleTokens } from "./simple-tokens.ts";

/** The parts of a request that identify its caller, and the fields for the result. */
interface Credentials extends CallIdentity {
  readonly metadata: Metadata;
  readonly peer: PeerAddress;
}

/** A user name, which is empty for an anonymous caller, or the reason why the credentials were rejected. */
type Caller = ByteString | EtcdError;

/**
 * A source of JSON Web Tokens. Both methods return the token's user, null if the token is rejected, or undefined if the source does not
 * recognize it, in which case the next source is tried.
 */
interface TokenSource {
  cachedUserOf(token: string): ByteString | null | undefined;
  /** Rejects with EtcdFailure if too many tokens are waiting for verification. */
  userOf(token: string): Promise<ByteString | null | undefined>;
}

export interface CallersOptions {
  readonly machine: Pick<StateMachine, "appliedIndex" | "users">;
  readonly consensus: Pick<Consensus, "readLinearizable">;
  readonly passwords: Passwords;
  readonly simple: SimpleTokens | null;
  readonly signed: readonly TokenSource[];
}

/** The message is that of Authenticate. The status code makes HTTP clients prompt for a password. */
const WRONG_PASSWORD: EtcdError = {
  code: Status.UNAUTHENTICATED,
  message: EtcdErrors.authFailed.message,
};

const BEARER = /^bearer +/i;
const BASIC = /^basic (.*)$/i;

/** etcd reads the first of several values. python-etcd3 sends its token twice. */
function authorizationIn(metadata: Metadata): string | undefined {
  return firstValueOf(metadata, "token") ?? firstValueOf(metadata, "authorization");
}

/** The user name in HTTP Basic credentials, whether or not the password is correct; null if there are none. */
export function basicNameOf(metadata: Metadata): string | null {
  const basic = BASIC.exec(authorizationIn(metadata) ?? "")?.[1];
  return basic === undefined ? null : decodeBasic(basic).name;
}

function decodeBasic(basic: string): { readonly name: string; readonly password: string } {
  const [name = "", ...rest] = Buffer.from(basic, "base64").toString().split(":");
  return { name, password: rest.join(":") };
}

/** Identifies a caller that sent neither a token nor a password. @returns whether it did */
export function maybeIdentifyByCertificate(call: Credentials, users: UserDirectory): boolean {
  if (authorizationIn(call.metadata) !== undefined) return false;
  call.user = utf8ByteString(call.peer.certificateName ?? "");
  call.authRevision = users.revision;
  return true;
}

/**
 * Identifies the caller of a request: by a token in `token` or `authorization`, by HTTP Basic
 * credentials, or otherwise by the common name of the client certificate.
 */
export class Callers {
  readonly #o: CallersOptions;

  constructor(options: CallersOptions) {
    this.#o = options;
  }

  /**
   * Sets the call's identity. Returns synchronously for credentials that were verified before.
   * @returns why the credentials were rejected, or null
   */
  identify(call: Credentials): EtcdError | null | Promise<EtcdError | null> {
    const { users } = this.#o.machine;
    if (maybeIdentifyByCertificate(call, users)) return null;
    const { revision } = users;
    const caller = this.#callerOf(authorizationIn(call.metadata)!);
    if (caller instanceof Promise) return caller.then((it) => this.#accept(call, it, revision));
    return this.#accept(call, caller, revision);
  }

  /** @param revision that of the users when the verification began */
  #accept(call: Credentials, caller: Caller, revision: number): ReturnType<Callers["identify"]> {
    if (typeof caller !== "string") return caller;
    // The password was set meanwhile, and the credentials may be those of the previous one.
    if ((this.#o.machine.users.since(caller) ?? 0) > revision) return this.identify(call);
    call.user = caller;
    call.authRevision = revision;
    return null;
  }

  #callerOf(text: string): Caller | Promise<Caller> {
    const known = this.#o.simple?.cachedUserOf(text) ?? null;
    if (known !== null) return known;
    const basic = BASIC.exec(text)?.[1];
    return basic === undefined ? this.#byToken(text.replace(BEARER, "")) : this.#byPassword(basic);
  }

  #byToken(text: string): Caller | Promise<Caller> {
    const { simple, machine } = this.#o;
    const index = simple?.indexOf(text) ?? null;
    if (simple === null || index === null) return this.#bySignedToken(text);
    if (index <= machine.appliedIndex) return simple.userOf(text) ?? EtcdErrors.invalidAuthToken;
    // Another member issued the token, and this member has not applied that entry yet.
    return new Promise((resolve) => {
      this.#o.consensus.readLinearizable({
        onReadable: () => resolve(simple.userOf(text) ?? EtcdErrors.invalidAuthToken),
        onRefused: resolve,
      });
    });
  }

  #bySignedToken(token: string): Caller | Promise<Caller> {
    const { signed } = this.#o;
    for (const source of signed) {
      const user = source.cachedUserOf(token);
      if (user !== undefined) return user ?? EtcdErrors.invalidAuthToken;
    }
    return signed.length === 0 ? EtcdErrors.invalidAuthToken : this.#verify(token);
  }

  async #verify(token: string): Promise<Caller> {
    try {
      for (const source of this.#o.signed) {
        const user = await source.userOf(token);
        if (user !== undefined) return user ?? EtcdErrors.invalidAuthToken;
      }
      return EtcdErrors.invalidAuthToken;
    } catch (error) {
      if (error instanceof EtcdFailure) return error.error;
      throw error;
    }
  }

  #byPassword(encoded: string): Caller | Promise<Caller> {
    const { name, password } = decodeBasic(encoded);
    const user = utf8ByteString(name);
    const { users } = this.#o.machine;
    const known = users.user(user);
    if (known === null || known.options?.noPassword === true) return WRONG_PASSWORD;
    const hash = Buffer.from(known.password).toString();
    const matches = this.#o.passwords.matches(user, password, hash);
    if (matches === true) return user;
    const since = users.since(user);
    return matches.then(
      // The password may have been changed during the comparison.
      (isCorrect) => (isCorrect && users.since(user) === since ? user : WRONG_PASSWORD),
      () => EtcdErrors.tooManyRequests,
    );
  }
}
