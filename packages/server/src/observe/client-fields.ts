import { type ByteString, bytesOf } from "@conclave/base";
import type { PeerAddress } from "@conclave/rpc";
import type { LogFields } from "./logger.ts";

/** The origin of a request, as far as it is known. Every call is one. */
export interface Requester {
  readonly peer?: Pick<PeerAddress, "remoteAddress" | "remotePort"> | undefined;
  /** Empty if authentication is disabled, or has not taken place yet. */
  readonly user?: ByteString | undefined;
}

/** The fields that name a client in the log. A Unix socket has no address. */
export function clientFields({ peer, user }: Requester): LogFields {
  const host = peer?.remoteAddress.includes(":") ? `[${peer.remoteAddress}]` : peer?.remoteAddress;
  return {
    ...(host && { client: `${host}:${peer?.remotePort}` }),
    ...(user && { user: bytesOf(user).toString() }),
  };
}
