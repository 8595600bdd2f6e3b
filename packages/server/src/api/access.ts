import { Status, type StatusCode } from "@conclave/base";
import type {
  ServerStream,
  ServerStreamHandler,
  StreamOpener,
  UnaryCall,
  UnaryHandler,
} from "@conclave/rpc";
import type { UserDirectory } from "@conclave/state-machine";
import { Cluster, type EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Callers } from "../auth/callers.ts";
import type { Member } from "../member/member.ts";
import { failWith } from "./answers.ts";
import { accessRefusal } from "./continued-access.ts";
import { HeldStream, IGNORING } from "./held-stream.ts";
import type { Layer } from "./method-registry.ts";
import type { ClientMethod } from "./method-table.ts";
import { requiresLeader } from "./move-client.ts";

export interface AccessOptions {
  readonly users: UserDirectory;
  readonly callers: Callers;
  readonly limits: Member["limits"];
  readonly hasLeader: () => boolean;
}

/** Identifies the caller of every method and rejects unauthorized calls. Does nothing while authentication is disabled. */
export class Access implements Layer {
  readonly #o: AccessOptions;

  constructor(options: AccessOptions) {
    this.#o = options;
  }

  wrapUnary(handler: UnaryHandler, { access, rate, path }: ClientMethod): UnaryHandler {
    if (access === "anybody") return handler;
    const { users, callers, limits, hasLeader } = this.#o;
    const serve = (call: UnaryCall, message: Uint8Array, rejection: EtcdError | null): void => {
      const refusal =
        rejection ?? accessRefusal(users, call, access) ?? limits.checkRequest(call, rate, message);
      if (refusal !== null) {
        // A client cannot sign in without a leader, and takes a denied probe for a sign of health.
        const isProbe = path === Cluster.MemberList.path && requiresLeader(call.metadata);
        failWith(call, isProbe && !hasLeader() ? EtcdErrors.noLeader : refusal);
        return;
      }
      handler(call, message);
    };
    return (call, message) => {
      if (!users.isEnabled) {
        handler(call, message);
        return;
      }
      const rejection = callers.identify(call);
      if (!(rejection instanceof Promise)) serve(call, message, rejection);
      else {
        const owned = Uint8Array.from(message);
        void rejection.then((known) => serve(call, owned, known));
      }
    };
  }

  wrapStream(opener: StreamOpener, { access, rate, isCodeless }: ClientMethod): StreamOpener {
    if (access === "anybody") return opener;
    const { users, callers, limits } = this.#o;
    const open = (stream: ServerStream, rejection: EtcdError | null): ServerStreamHandler => {
      const refusal =
        rejection ??
        accessRefusal(users, stream, access) ??
        limits.checkRequest(stream, rate, null);
      if (refusal !== null) {
        const code = isCodeless ? Status.UNKNOWN : (refusal.code as StatusCode);
        stream.end(code, refusal.message);
        return IGNORING;
      }
      return opener(stream);
    };
    return (stream) => {
      if (!users.isEnabled) return opener(stream);
      const rejection = callers.identify(stream);
      if (!(rejection instanceof Promise)) return open(stream, rejection);
      const opening = rejection.then((known) => open(stream, known));
      return new HeldStream(stream, opening);
    };
  }
}
