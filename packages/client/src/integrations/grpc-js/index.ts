/**
 * Runs the SDK over `@grpc/grpc-js` instead of its built-in gRPC transport, for applications whose interceptors, proxies or tracing depend on
 * it. `@grpc/grpc-js` is a peer dependency, so the application's own copy is used.
 * @module
 */

import type { OpenTransport } from "../../etcd/transport/h2.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { GrpcCaller, type GrpcTransportOptions } from "./grpc-caller.ts";

export type { OpenTransport } from "../../etcd/transport/h2.ts";
export type { ClosableCaller } from "../../etcd/transport/transport.ts";
export type { GrpcTransportOptions } from "./grpc-caller.ts";
export { type GrpcResolverOptions, registerGrpcResolver } from "./resolver.ts";

/**
 * Returns a transport for `createClient` that uses `@grpc/grpc-js`. Endpoints, failover, deadlines and outcomes behave as with the built-in
 * transport.
 *
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 * import { grpcTransport } from "conclave/client/grpc-js";
 *
 * const transport = grpcTransport({ channelOptions: { "grpc.max_receive_message_length": 64 * 2 ** 20 } });
 * await using overGrpc = createClient(["http://127.0.0.1:2379"], { transport });
 * await overGrpc.kv.put("greeting", "hello");
 * ```
 */
export function grpcTransport(options: GrpcTransportOptions = {}): OpenTransport {
  checkSurplus(arguments, 1);
  checkOptions(options, {
    channelOptions: 0,
    credentials: 0,
    pendingCallsMax: 0,
  } satisfies Rules<GrpcTransportOptions>);
  return (endpoints, tls) => new GrpcCaller(endpoints, tls, options);
}
