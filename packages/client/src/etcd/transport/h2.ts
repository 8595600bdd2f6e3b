import { createChannel, systemResolve } from "@conclave/rpc";
import type { Upkeep } from "../../support/runtime/upkeep.ts";
import { type TlsOptions, tlsDial } from "./tls-files.ts";
import type { ClosableCaller } from "./transport.ts";

export type { TlsOptions };

/**
 * The connection to an unresponsive member is dropped after ten seconds, so that its watches are
 * rerouted to another member instead of looking idle. etcd disconnects clients that ping more often
 * than every five seconds.
 */
export const LIMITS = { keepaliveTimeMs: 7_000, keepaliveTimeoutMs: 3_000 } as const;

/**
 * The type of {@link ConnectOptions.transport}: a function that creates a client's channel. Connections are opened on the first call.
 * @throws TypeError for an invalid endpoint
 */
export type OpenTransport = (
  endpoints: readonly string[],
  tls: TlsOptions | undefined,
) => ClosableCaller;

/** gRPC over HTTP/2 on sockets, balanced over the endpoints. */
export function openChannel(
  endpoints: readonly string[],
  tls: TlsOptions | undefined,
  upkeep?: Upkeep,
): ClosableCaller {
  const dial = tlsDial(tls, { onSocket: upkeep?.addSocket });
  return createChannel({ endpoints, limits: LIMITS, resolve: systemResolve, dial });
}
