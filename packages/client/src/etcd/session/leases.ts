import { Lease } from "@conclave/wire";
import { must, type Rules } from "../../support/arguments/arguments.ts";
import {
  CALL_RULES,
  type CallOptions,
  type Duration,
  leaseTtlMs,
  limitsOf,
} from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt, OperationLimit, orAborted } from "../../support/async/abort.ts";
import { type CallTracker, UNTRACKED } from "../../support/async/call-tracker.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import { isOutage, retry } from "../../support/runtime/retry.ts";
import { drawLeaseId, type Runtime } from "../../support/runtime/runtime.ts";
import type { Namespace } from "../kv/keys.ts";
import { type CallLimits, PRIORITY, type Transport } from "../transport/transport.ts";
import { assertHadSpace } from "./full-store.ts";
import { KeepAliveStream, type KeepAliveStreamListener } from "./keep-alive.ts";

/** A newly granted lease. */
export interface GrantedLease {
  /** The lease ID. Pass it to puts and to {@link Leases.revoke}. */
  readonly leaseId: bigint;
  /** The granted TTL in milliseconds. It may be longer than requested. */
  readonly ttl: number;
}

/** The status of a lease. */
export interface LeaseTime {
  /** The remaining time in milliseconds, rounded down to whole seconds by the server. */
  readonly remaining: number;
  /** The granted TTL in milliseconds. */
  readonly grantedTtl: number;
  /** The keys attached to the lease. Empty unless the `keys` option was set. */
  readonly keys: readonly Uint8Array[];
}

const GRANT_RULES: Rules<CallOptions & { leaseId?: bigint }> = { ...CALL_RULES, leaseId: "bigint" };
const TIME_RULES: Rules<CallOptions & { keys?: boolean }> = { ...CALL_RULES, keys: 0 };

/**
 * The low-level lease API. These leases are not renewed automatically. Use a session for a lease that should stay alive.
 *
 * @example
 * ```ts
 * const { leaseId } = await client.leases.grant("10s");
 * await client.kv.put("seen/host-a", "1", { leaseId }); // expires in ten seconds
 * await client.leases.keepAliveOnce(leaseId);
 * console.log((await client.leases.timeToLive(leaseId))?.remaining);
 * await client.leases.revoke(leaseId);
 * ```
 */
export class Leases {
  readonly #transport: Transport;
  readonly #calls: CallTracker;
  readonly #namespace: Namespace;
  readonly #runtime: Runtime;

  /** @internal */
  constructor(
    transport: Transport,
    namespace: Namespace,
    runtime: Runtime,
    calls: CallTracker = UNTRACKED,
  ) {
    this.#transport = transport;
    this.#calls = calls;
    this.#namespace = namespace;
    this.#runtime = runtime;
  }

  /**
   * Grants a lease. `ttl` is rounded up to whole seconds. Numbers are milliseconds, so one below
   * 1000 causes a warning; write `"10s"` for ten seconds.
   * @throws RangeError if `ttl` is not a duration, or is a number below 1000
   * @throws ConclaveError ALREADY_EXISTS if `leaseId` is already in use
   * @example
   * ```ts
   * const { leaseId, ttl } = await client.leases.grant("90s");
   * await client.kv.put("seat/12", "ada", { leaseId });
   * console.log(ttl); // 90000
   *
   * const lease = await client.leases.timeToLive(leaseId, { keys: true });
   * console.log(lease?.grantedTtl, lease?.keys.length); // 90000 1
   * ```
   */
  async grant(
    ttl: Duration,
    options: CallOptions & { readonly leaseId?: bigint | undefined } = {},
  ): Promise<GrantedLease> {
    checkSurplus(arguments, 2);
    const TTL = Math.ceil(leaseTtlMs(ttl, "ttl") / 1_000);
    const limits = limitsOf(options, GRANT_RULES);
    const ID = options.leaseId ?? drawLeaseId(this.#runtime.prng);
    const granted = await this.#calls.trackCall(
      this.#transport.call(Lease.LeaseGrant, { TTL, ID }, "once", limits),
    );
    return printed({ leaseId: granted.ID, ttl: granted.TTL * 1_000 });
  }

  /** Revokes a lease and deletes its keys. @throws ConclaveError LEASE_NOT_FOUND */
  async revoke(leaseId: bigint, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const request = { ID: checkedId(leaseId) };
    await this.#calls.trackCall(
      this.#transport.call(Lease.LeaseRevoke, request, "once", limitsOf(options)),
    );
  }

  /**
   * Returns the remaining time of a lease, or `null` if the lease does not exist.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   */
  async timeToLive(
    leaseId: bigint,
    options: CallOptions & { readonly keys?: boolean | undefined } = {},
  ): Promise<LeaseTime | null> {
    checkSurplus(arguments, 2);
    const answer = await this.#calls.trackCall(
      this.#transport.call(
        Lease.LeaseTimeToLive,
        { ID: checkedId(leaseId), keys: options.keys },
        "read",
        limitsOf(options, TIME_RULES),
      ),
    );
    if (answer.TTL < 0) return null;
    return printed({
      remaining: answer.TTL * 1_000,
      grantedTtl: answer.grantedTTL * 1_000,
      keys: answer.keys.map((key) => new Uint8Array(this.#namespace.strip(key))),
    });
  }

  /** Renews a lease once, and returns its TTL in milliseconds. @throws ConclaveError LEASE_NOT_FOUND, UNAVAILABLE, TIMEOUT */
  async keepAliveOnce(leaseId: bigint, options: CallOptions = {}): Promise<number> {
    checkSurplus(arguments, 2);
    return this.#calls.trackCall(
      renewOnce(this.#transport, this.#runtime, checkedId(leaseId), limitsOf(options)),
    );
  }

  /**
   * Lists the IDs of all leases known to the responding member.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * for (const leaseId of await client.leases.list()) {
   *   const lease = await client.leases.timeToLive(leaseId, { keys: true });
   *   if (lease?.keys.length === 0) console.log(`${leaseId.toString(16)}: no keys are attached`);
   * }
   * ```
   */
  async list(options: CallOptions = {}): Promise<readonly bigint[]> {
    checkSurplus(arguments, 1);
    const answer = await this.#calls.trackCall(
      this.#transport.call(Lease.LeaseLeases, {}, "read", limitsOf(options)),
    );
    return printed(answer.leases.map((lease) => lease.ID));
  }
}

function checkedId(leaseId: bigint): bigint {
  must(typeof leaseId === "bigint", "leaseId", "a bigint, as returned by grant()", leaseId);
  return leaseId;
}

/** A learner does not renew leases, nor does a member that has just lost its leader. The delays span an election or two. */
const RENEW_RETRIES = { retries: 7, delay: { minMs: 25, maxMs: 1_000 } } as const;

/** Renews a lease on a dedicated stream, and returns its TTL in milliseconds. @throws ConclaveError LEASE_NOT_FOUND, UNAVAILABLE, TIMEOUT */
export async function renewOnce(
  transport: Transport,
  runtime: Runtime,
  leaseId: bigint,
  limits: CallLimits,
): Promise<number> {
  const timed = transport.withTimeout(limits);
  using limit = new OperationLimit(runtime.clock, `keep-alive at ${transport.where}`, timed);
  const { signal } = limit;
  let avoidEndpoint: string | null = null;
  const retryIf = (error: unknown) => avoidEndpoint !== null && isOutage(error);
  // A keep-alive stream does not wait for a sign-in, but a unary call does.
  const renewWithNewToken = async (error: unknown): Promise<number> => {
    if (!(error instanceof ConclaveError) || error.code !== "UNAUTHENTICATED") throw error;
    const bounds = { ...timed, ...PRIORITY, signal };
    return (await transport.call(Lease.LeaseKeepAlive, { ID: leaseId }, "idempotent", bounds)).TTL;
  };
  return await retry(runtime, { ...RENEW_RETRIES, signal, retryIf }, async () => {
    const answer = Promise.withResolvers<number>();
    const listener: KeepAliveStreamListener = {
      onResponse: (_stream, _sentAtMs, ttlSeconds) => answer.resolve(ttlSeconds),
      onBroken: (_stream, error) => answer.reject(error),
    };
    const stream = new KeepAliveStream(transport, leaseId, listener, { avoidEndpoint });
    stream.renew(runtime.clock.nowMs());
    const ttlSeconds = await orAborted(answer.promise, signal)
      .finally(() => {
        avoidEndpoint = stream.endpoint;
        stream.close();
      })
      .catch(renewWithNewToken);
    if (ttlSeconds > 0) return ttlSeconds * 1_000;
    const message = "keep-alive: the lease has expired or was revoked";
    throw new ConclaveError("LEASE_NOT_FOUND", "not-applied", message);
  }).catch((error: unknown) => {
    throw signal.aborted || isOutage(error) ? inDoubt(error) : error;
  });
}

/**
 * Grants a lease with a client-chosen ID, so that the request can be retried after a lost response: if the lease already exists, an earlier
 * attempt created it.
 * @returns the granted TTL in milliseconds
 */
export async function grantLease(
  transport: Transport,
  leaseId: bigint,
  ttlMs: number,
): Promise<number> {
  try {
    const request = { ID: leaseId, TTL: Math.ceil(ttlMs / 1_000) };
    const known = transport.restores.mark;
    const { header, TTL } = await transport.call(Lease.LeaseGrant, request, "idempotent", PRIORITY);
    // Detect an earlier restore now. If the first renewal detected it, this lease would be ended too.
    await transport.restores.verify(header, known);
    return TTL * 1_000;
  } catch (error) {
    assertHadSpace(error); // A lease that was granted anyway has no keys, and will expire.
    if (!(error instanceof ConclaveError) || error.code !== "ALREADY_EXISTS") throw error;
    const found = await transport.call(Lease.LeaseTimeToLive, { ID: leaseId }, "read", PRIORITY);
    if (found.TTL > 0) return found.grantedTTL * 1_000;
    // Callers that wait out an outage then grant another lease.
    const message = "the lease expired before its grant was confirmed";
    throw new ConclaveError("TIMEOUT", "not-applied", message, { cause: error });
  }
}

/** Revokes a lease if possible, and otherwise leaves it to expire. Never rejects. */
export async function revokeLease(
  transport: Transport,
  leaseId: bigint,
  limits: CallLimits = {},
): Promise<void> {
  await transport
    .call(Lease.LeaseRevoke, { ID: leaseId }, "idempotent", { ...limits, ...PRIORITY })
    .catch(() => {});
}
