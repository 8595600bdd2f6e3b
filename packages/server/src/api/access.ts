import { Status, type StatusCode } from "@conclave/base";
import type {
  RpcServer,
  ServerStreamHandler,
  StreamOpener,
  UnaryCall,
  UnaryHandler,
} from "@conclave/rpc";
import { errorOfRefusal, type UserDirectory } from "@conclave/state-machine";
import {
  Auth,
  Cluster,
  Election,
  type EtcdError,
  FailoverBind,
  Health,
  KV,
  Lease,
  Limits,
  Lock,
  Maintenance,
  Watch,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Caller, Callers } from "../auth/callers.ts";
import type { Member } from "../member/member.ts";
import { failWith } from "./answers.ts";
import { HeldStream, IGNORING } from "./held-stream.ts";

/**
 * The access that a method requires when authentication is enabled:
 * - "anybody": the method reveals nothing about keys, or checks access itself;
 * - "user": any user. Permissions on keys are checked when the keys are read or written;
 * - "root": a user with the root role.
 */
type RequiredAccess = "anybody" | "user" | "root";

/** Methods that are not listed require root. */
const REQUIRED_ACCESS: ReadonlyMap<string, RequiredAccess> = new Map<string, RequiredAccess>([
  // Clients call AuthStatus to learn whether they must authenticate. etcd 3.7 also allows it for everyone.
  ...[Health.Check, Health.Watch, Auth.Authenticate, Auth.AuthStatus, Watch.Watch].map(
    ({ path }) => [path, "anybody"] as const,
  ),
  ...[
    KV.Range,
    KV.RangeStream,
    KV.Put,
    KV.DeleteRange,
    KV.Txn,
    Lease.LeaseGrant,
    Lease.LeaseRevoke,
    Lease.LeaseKeepAlive,
    Lease.LeaseTimeToLive,
    Lease.LeaseLeases,
    FailoverBind,
    Lock.Lock,
    Lock.Unlock,
    Election.Campaign,
    Election.Proclaim,
    Election.Leader,
    Election.Observe,
    Election.Resign,
    Cluster.MemberList,
    Maintenance.Status,
    // Activating or deactivating an alarm requires root.
    Maintenance.Alarm,
    // Users may query themselves. Querying others requires root.
    Auth.UserGet,
    Auth.RoleGet,
    Limits.GetLimits,
  ].map(({ path }) => [path, "user"] as const),
]);

/** Methods that report every error as UNKNOWN, as in etcd. See abortable.ts. */
const CODELESS: ReadonlySet<string> = new Set(
  [...Object.values(Lock), ...Object.values(Election)].map(({ path }) => path),
);

export interface AccessOptions {
  readonly users: UserDirectory;
  readonly callers: Callers;
  readonly limits: Member["limits"];
}

/** Identifies the caller of every method and rejects unauthorized calls. Does nothing while authentication is disabled. */
export class Access {
  readonly #o: AccessOptions;

  constructor(options: AccessOptions) {
    this.#o = options;
  }

  /** Wraps all methods that are registered so far, for gRPC and the gateway alike. */
  guard(server: RpcServer): void {
    for (const [path, method] of [...server.methods]) {
      const need = REQUIRED_ACCESS.get(path) ?? "root";
      if (need === "anybody") continue;
      server.methods.set(
        path,
        method.kind === "unary"
          ? { ...method, handler: this.#guardUnary(method.handler, need) }
          : { ...method, opener: this.#guardStream(method.opener, need, CODELESS.has(path)) },
      );
    }
  }

  #guardUnary(handler: UnaryHandler, need: RequiredAccess): UnaryHandler {
    const { users, callers, limits } = this.#o;
    const serve = (call: UnaryCall, message: Uint8Array, caller: Caller): void => {
      // Also set for a rejected call, so that the audit log has the user.
      if (typeof caller === "string") call.user = caller;
      const refusal =
        this.#refusal(caller, need) ?? limits.admitRequest(call.user, call.path, message);
      if (refusal !== null) {
        failWith(call, refusal);
        return;
      }
      handler(call, message);
    };
    return (call, message) => {
      if (!users.isEnabled) {
        handler(call, message);
        return;
      }
      const caller = callers.identify(call);
      if (!(caller instanceof Promise)) serve(call, message, caller);
      else {
        const owned = Uint8Array.from(message);
        void caller.then((known) => serve(call, owned, known));
      }
    };
  }

  #guardStream(opener: StreamOpener, need: RequiredAccess, isCodeless: boolean): StreamOpener {
    const { users, callers, limits } = this.#o;
    return (stream) => {
      if (!users.isEnabled) return opener(stream);
      const open = (caller: Caller): ServerStreamHandler => {
        if (typeof caller === "string") stream.user = caller;
        const refusal =
          this.#refusal(caller, need) ?? limits.admitRequest(stream.user, stream.path, null);
        if (refusal !== null) {
          const code = isCodeless ? Status.UNKNOWN : (refusal.code as StatusCode);
          stream.end(code, refusal.message);
          return IGNORING;
        }
        return opener(stream);
      };
      const caller = callers.identify(stream);
      return caller instanceof Promise ? new HeldStream(stream, caller.then(open)) : open(caller);
    };
  }

  #refusal(caller: Caller, need: RequiredAccess): EtcdError | null {
    if (typeof caller !== "string") return caller;
    const { users } = this.#o;
    if (need === "root") {
      const refusal = users.refusalButRoot(caller);
      return refusal === null ? null : errorOfRefusal(refusal);
    }
    if (caller === "") return EtcdErrors.userEmpty;
    return users.since(caller) === null ? EtcdErrors.permissionDenied : null;
  }
}
