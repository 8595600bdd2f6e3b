import { nextBelow, type Prng } from "@conclave/base";
import { clientSettings } from "@conclave/client/simulation";
import { Channel } from "@conclave/rpc";
import type { MethodDescriptor } from "@conclave/wire";
import { AuthCaller, withAuth } from "../../../packages/client/src/etcd/transport/auth-caller.ts";
import type { ClosableCaller } from "../../../packages/client/src/etcd/transport/transport.ts";
import { systemRuntime } from "../../../packages/client/src/host/system-runtime.ts";
import { type CallResult, callUnary } from "../call-unary.ts";
import { bytesOf, textOf } from "./bytes.ts";
import type { RunContext } from "./worker.ts";

const CALL_TIMEOUT_MS = 1_500;

/**
 * A client of the raw protocol, with the application's user and one token for all members. Each
 * call goes to a random member, and is repeated only if that member rejects the token.
 */
export class RawClient {
  readonly #prng: Prng;
  readonly #namespace: string;
  readonly #members: readonly ClosableCaller[];
  readonly #signIn: ClosableCaller | undefined;

  constructor({ cluster, prng }: RunContext) {
    const { tls, auth, namespace = "" } = cluster.app;
    const open = (endpoints: readonly string[]): Channel =>
      new Channel({
        endpoints,
        ...(tls && { tls }),
        connectTimeoutMs: 3_000,
        limits: { keepaliveTimeMs: 2_000, keepaliveTimeoutMs: 3_000 }, // replaces a silent connection
        backoff: { initialMs: 100, maxMs: 500 },
      });
    const runtime = systemRuntime();
    const { transport } = clientSettings({ timeout: CALL_TIMEOUT_MS });
    const user = auth && withAuth(open(cluster.endpoints), auth, runtime, transport, {});
    this.#prng = prng;
    this.#namespace = namespace;
    this.#signIn = user?.caller;
    this.#members = cluster.endpoints
      .map((endpoint) => open([endpoint]))
      .map((channel) => (user ? new AuthCaller(channel, user.tokens, runtime.clock) : channel));
  }

  /** Adds the namespace. */
  keyOf(name: string): Uint8Array {
    return bytesOf(this.#namespace + name);
  }

  /** Removes the namespace. */
  nameOf(key: Uint8Array): string {
    return textOf(key).slice(this.#namespace.length);
  }

  call<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    init: RequestInit,
    timeoutMs = CALL_TIMEOUT_MS,
  ): Promise<CallResult<Response>> {
    const member = this.#members[nextBelow(this.#prng, this.#members.length)];
    if (member === undefined) throw new Error("the cluster has no members");
    return callUnary(member, method, init, timeoutMs);
  }

  close(): void {
    this.#signIn?.close();
    for (const member of this.#members) member.close();
  }
}
