/**
 * Decides whether a call that was admitted may go on after users or roles have changed. The state
 * machine reports each loss of rights before it applies another write, and before watchers read a
 * state from a snapshot. So the right to read ends at the same revision for every open stream.
 */
import { Status } from "@conclave/base";
import type { CallIdentity, ServerStream } from "@conclave/rpc";
import {
  errorOfRefusal,
  type KeyRange,
  type StateMachine,
  type UserDirectory,
} from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import { maybeIdentifyByCertificate } from "../auth/callers.ts";
import type { MethodTraits } from "./method-table.ts";

/** The handler of a stream that follows changes. */
export interface RangeFollower {
  /** Stops following the ranges that are refused. */
  endForbidden?(refusalOf: (range: KeyRange) => EtcdError | null): void;
}

interface OpenStream extends Pick<ServerStream, keyof CallIdentity | "metadata" | "peer"> {
  readonly method: MethodTraits;
  readonly handler: RangeFollower | null;
  cutOff(error: EtcdError): void;
}

/** Clients repeat a call after UNAVAILABLE, and then learn whether their credentials still work. */
export const SIGN_IN_AGAIN: EtcdError = {
  code: Status.UNAVAILABLE,
  message:
    "etcdserver: the user's password has changed, or authentication was enabled; sign in again",
};

/** Whether the user got a new password, or was created again, after the call was authenticated. */
export function isOutdated(users: UserDirectory, { user, authRevision }: CallIdentity): boolean {
  return users.isEnabled && (users.since(user) ?? 0) > authRevision;
}

/** @returns why the caller may not use methods with this access, or null */
export function accessRefusal(
  users: UserDirectory,
  { user }: CallIdentity,
  access: MethodTraits["access"],
): EtcdError | null {
  if (access === "anybody") return null;
  const refusal = access === "root" ? users.refusalButRoot(user) : users.refusal(user, () => true);
  return refusal === null ? null : errorOfRefusal(refusal);
}

/** @returns why the caller may not follow the changes of a range, or null */
export function watchRefusal(
  users: UserDirectory,
  { user }: CallIdentity,
  range: KeyRange,
): EtcdError | null {
  const refusal = users.refusal(user, (rights) => rights.mayWatch(range));
  return refusal === null ? null : errorOfRefusal(refusal);
}

/** @returns why a stream must end, or null */
export function streamRefusal(users: UserDirectory, stream: OpenStream): EtcdError | null {
  const { access, outlivesRights, isCodeless } = stream.method;
  if (!users.isEnabled || outlivesRights) return null;
  if (isOutdated(users, stream)) return SIGN_IN_AGAIN;
  const refusal = accessRefusal(users, stream, access);
  return refusal !== null && isCodeless ? { ...refusal, code: Status.UNKNOWN } : refusal;
}

/**
 * Ends the streams and the watches whose users lose the right to them.
 * @param strangerRefusal why a stream must end now that authentication is disabled, or null
 */
export function superviseStreams(
  { users, watchHub }: Pick<StateMachine, "users" | "watchHub">,
  streams: ReadonlySet<OpenStream>,
  strangerRefusal: (stream: OpenStream) => EtcdError | null,
): void {
  users.observeLosses((isAffected) => {
    // Deliver the events that were written before the loss.
    watchHub.flush();
    for (const stream of streams) {
      const refusal = strangerRefusal(stream);
      if (refusal !== null) stream.cutOff(refusal);
      else if (users.isEnabled && isAffected(stream.user)) review(users, stream);
    }
  });
}

function review(users: UserDirectory, stream: OpenStream): void {
  if (stream.method.outlivesRights) return;
  // A password or a token takes time to verify, and the next write does not wait for that.
  // Go's client has no token before authentication is enabled, and signs in only after UNAVAILABLE.
  const isIdentified =
    stream.authRevision > 0 ||
    (maybeIdentifyByCertificate(stream, users) && users.since(stream.user) !== null);
  const refusal = isIdentified ? streamRefusal(users, stream) : SIGN_IN_AGAIN;
  if (refusal !== null) stream.cutOff(refusal);
  else stream.handler?.endForbidden?.((range) => watchRefusal(users, stream, range));
}
