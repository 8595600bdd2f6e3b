import { isIP } from "node:net";
import { assert, type Clock } from "@conclave/base";
import { type Dial, type Resolve, systemResolve } from "@conclave/rpc";
import { serverDefaults } from "../config/options.ts";

/** Longer than a working resolver takes, and well below an election timeout. Milliseconds. */
export const LOOKUP_PATIENCE_MS = 250;
assert(
  4 * LOOKUP_PATIENCE_MS <= serverDefaults.electionTimeoutMs,
  "a lookup must not cause an election",
);

/**
 * Connects to the previous addresses of a host if its lookup is slow. Lookups run in Node's thread
 * pool, so an application that keeps the pool busy would otherwise keep members from reconnecting.
 */
export function rememberingAddresses(
  dial: Dial,
  clock: Clock,
  resolve: Resolve = systemResolve,
): Dial {
  /** By host name. Bounded by the peer URLs that the cluster has had since this start. */
  const known = new Map<string, readonly string[]>();
  return (target, result) => {
    const { address } = target;
    if (address.kind !== "tcp" || target.resolved || isIP(address.host))
      return dial(target, result);
    let isWaiting = true;
    let cancel = (): void => {};
    const stopWaiting = (): boolean => {
      const wasWaiting = isWaiting;
      isWaiting = false;
      timer.cancel();
      return wasWaiting;
    };
    const connect = (): void => {
      const resolved = known.get(address.host);
      if (resolved !== undefined && stopWaiting()) cancel = dial({ ...target, resolved }, result);
    };
    const timer = clock.setTimer(LOOKUP_PATIENCE_MS, connect);
    resolve(address.host).then(
      (found) => {
        known.set(
          address.host,
          found.map((each) => each.address),
        );
        connect();
      },
      (error: Error) => {
        if (stopWaiting()) result.onFailed(error.message);
      },
    );
    return () => {
      stopWaiting();
      cancel();
    };
  };
}
