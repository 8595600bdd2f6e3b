import { type Clock, nextUint64, type Prng, seededPrng, systemClock } from "@conclave/base";
import type { ChannelOptions, Dial } from "@conclave/rpc";
import { beforeContinuations } from "./stall-guard.ts";

/** A hold, as far as whoever records a run needs to know it. */
export interface BegunHold {
  readonly names: readonly string[];
  readonly fence: { readonly revision: number };
  readonly signal: AbortSignal;
  /** Aborts when it is over. */
  readonly lost: AbortSignal;
}

/** Where fast failover connects. Requires: the links of `dial` announce every close. */
export type BindingNetwork = Pick<ChannelOptions, "endpoints" | "atTurnEnd"> & {
  readonly dial: Dial;
};

/** Where time and chance come from. Tests put a virtual clock and a seeded generator here. */
export interface Runtime {
  readonly clock: Clock;
  /**
   * What this machine takes the time of day for: ms since 1970. It differs between machines and jumps, so it tells which moment of a
   * timetable has come, and nothing else. Default: `Date.now`.
   */
  readonly wallMs?: () => number;
  readonly prng: Prng;
  /**
   * Calls `look` before code goes on after an await, whenever the time has come that it returned, until told to stop. Simulated
   * time has no use for it.
   */
  readonly beforeContinuations?: (look: () => number) => () => void;
  /** Told of every hold as it begins, by which a simulated run knows who held what and when. */
  readonly onHold?: (hold: BegunHold) => void;
  /** Default: sockets to the client's endpoints. @internal */
  readonly bindingNetwork?: BindingNetwork;
}

export function systemRuntime(): Runtime {
  const [low, high] = crypto.getRandomValues(new Uint32Array(2));
  // What the caller awaits must keep the process alive, also while no connection is open.
  const clock = systemClock({ keepsProcessAlive: true });
  return { clock, prng: seededPrng((high! & 0x1f_ffff) * 2 ** 32 + low!), beforeContinuations };
}

/** The time of day, as {@link Runtime.wallMs} has it. */
export function wallNowMs({ wallMs = Date.now }: Runtime): number {
  return wallMs();
}

/** A lease id that no one else will pick: 63 random bits, never 0 (0 asks the server to choose). */
export function drawLeaseId(prng: Prng): bigint {
  const id = nextUint64(prng) & 0x7fff_ffff_ffff_ffffn;
  return id === 0n ? 1n : id;
}

/** Names one attempt to own something, so that a lost answer can be settled by looking for it. 64 random bits, hex. */
export function drawNonce(prng: Prng): string {
  return nextUint64(prng).toString(16).padStart(16, "0");
}
