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
 * Who may call a method, once users are asked for:
 * - "anybody": it tells nothing of keys, or says in its own answers who may not;
 * - "user": any user. Where the method is about keys, the right to them is checked at the moment in which they are read or written;
 * - "root": whoever has the role root.
 */
type Need = "anybody" | "user" | "root";

/** Of every method; whatever is not named is for root. */
const NEEDS: ReadonlyMap<string, Need> = new Map<string, Need>([
  // AuthStatus: clients ask it to learn whether they must sign in. etcd 3.7 answers anybody too.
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
    // To raise or end an alarm is root's.
    Maintenance.Alarm,
    // Of oneself; others are root's.
    Auth.UserGet,
    Auth.RoleGet,
    Limits.GetLimits,
  ].map(({ path }) => [path, "user"] as const),
]);

/** Services that answer with no codes of their own, as etcd's: see abortable.ts. */
const CODELESS: ReadonlySet<string> = new Set(
  [...Object.values(Lock), ...Object.values(Election)].map(({ path }) => path),
);

export interface AccessOptions {
  readonly users: UserDirectory;
  readonly callers: Callers;
  readonly limits: Member["limits"];
}

/** Stands before every method: finds out who calls, and turns away who may not. It asks nobody until users are asked for. */
export class Access {
  readonly #o: AccessOptions;

  constructor(options: AccessOptions) {
    this.#o = options;
  }

  /** Takes its place before all methods that are registered now, whatever way a call comes. */
  guard(server: RpcServer): void {
    for (const [path, method] of [...server.methods]) {
      const need = NEEDS.get(path) ?? "root";
      if (need === "anybody") continue;
      server.methods.set(
        path,
        method.kind === "unary"
          ? { ...method, handler: this.#guardUnary(method.handler, need) }
          : { ...method, opener: this.#guardStream(method.opener, need, CODELESS.has(path)) },
      );
    }
  }

  #guardUnary(handler: UnaryHandler, need: Need): UnaryHandler {
    const { users, callers, limits } = this.#o;
    const serve = (call: UnaryCall, message: Uint8Array, caller: Caller): void => {
      // Before a refusal, too: the audit log tells who is refused.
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

  #guardStream(opener: StreamOpener, need: Need, isCodeless: boolean): StreamOpener {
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

  #refusal(caller: Caller, need: Need): EtcdError | null {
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
