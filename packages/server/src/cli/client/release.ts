import { checkedTls } from "@conclave/client/internal";
import { parseTarget } from "@conclave/rpc";
import { encodeRevokeAfterExit, Lease } from "@conclave/wire";
import type { HoldArguments } from "./hold-options.ts";
import type { Release } from "./watchdog-release.ts";

/**
 * What the watchdog sends for `--fast-failover`; null without the flag. The SDK's fast failover would release the lock when this
 * process dies, which is before its command has ended.
 * @param lockKey ends with the lease's id and a nonce
 */
export function releaseOf(args: HoldArguments, lockKey: string): Release | null {
  if (!args.isFastFailover) return null;
  const { tls, auth } = args.connection;
  const leaseId = BigInt(`0x${lockKey.slice(lockKey.lastIndexOf("/") + 1).split("-")[0]}`);
  const urls = args.endpoints
    .map(parseTarget)
    .filter(({ address }) => address.kind === "tcp")
    .map((each) => `${(each.tls ?? tls !== undefined) ? "https" : "http"}://${each.authority}`);
  // A token may have expired by then.
  const basic = auth && "username" in auth && Buffer.from(`${auth.username}:${auth.password}`);
  const headers = {
    ":method": "POST",
    ":path": Lease.LeaseRevoke.path,
    "content-type": "application/grpc",
    te: "trailers",
    ...(basic && { authorization: `Basic ${basic.toString("base64")}` }),
  };
  // The files are bytes, and only the PEM text made of them survives as JSON.
  const pem = tls && checkedTls(tls);
  // As in the SDK, an intermediate CA is trusted without its root.
  const trust = { allowPartialTrustChain: tls?.ca !== undefined, ...pem };
  return { urls, tls: trust, headers, request: [...encodeRevokeAfterExit(leaseId)] };
}
