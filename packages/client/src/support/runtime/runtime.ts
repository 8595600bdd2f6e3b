import { hostname } from "node:os";
import { type Clock, nextUint64, type Prng } from "@conclave/base";
import type { AtTurnEnd, ChannelOptions, Dial } from "@conclave/rpc";
import type { Claim } from "@conclave/wire";
import type { Wording } from "../errors/wording.ts";
import type { Upkeep } from "./upkeep.ts";

/** The part of a hold that a simulation records. */
export interface BegunHold {
  readonly names: readonly string[];
  readonly fence: { readonly revision: number };
  readonly signal: AbortSignal;
  /** Aborts when the hold has ended. */
  readonly lost: AbortSignal;
  /** {@link lost}, for an observer that is not the holder. @internal */
  readonly ended?: AbortSignal;
  /** Default: exclusive. @internal */
  readonly claim?: Claim;
}

/**
 * What a client has learned about a timed lock, which a simulation records.
 * - `granted`: it was acquired or extended, and lasts for `remainingMs`
 * - `extending`: an extension has begun, so it may last for no more than `remainingMs`
 * - `released`, `lost`: it has ended
 */
export interface TimedLockChange {
  readonly kind: "granted" | "extending" | "released" | "lost";
  readonly name: string;
  readonly key: string;
  readonly fence: number;
  readonly remainingMs: number;
}

/** State that has invariants. */
export interface Checkable {
  /** @throws InvariantViolation */
  assertInvariants(): void;
}

/** Where fast failover connects. Requires: the links of `dial` announce every close. */
export type BindingNetwork = Pick<ChannelOptions, "endpoints" | "atTurnEnd"> & {
  readonly dial: Dial;
  /** Lets a member recognize a client in its own process. */
  readonly processId?: string;
};

/** The source of time and randomness. Tests supply a virtual clock and a seeded generator. */
export interface Runtime {
  readonly clock: Clock;
  /**
   * The wall clock, in ms since 1970. It differs between machines and can jump, so it is used for schedules, due times and timestamps, but
   * never for ownership. Default: `Date.now`.
   */
  readonly wallMs?: () => number;
  readonly prng: Prng;
  /**
   * Calls `check` before code resumes from an `await`, whenever the time that it last returned has been reached. Returns a function that
   * stops the calls.
   */
  readonly beforeContinuations?: (check: () => number) => () => void;
  /** Called when a hold begins, so that a simulation can record it. */
  readonly onHold?: (hold: BegunHold) => void;
  /** The same for timed locks, which any client may extend or release. @internal */
  readonly onTimedLock?: (change: TimedLockChange) => void;
  /**
   * Receives state that has changed, so that a simulation can check its invariants when the
   * current step has ended.
   * @internal
   */
  readonly checkAfterStep?: (changed: Checkable) => void;
  /** For timers that must not keep the process alive. Default: `clock`. @internal */
  readonly backgroundClock?: Clock;
  /** Absent unless it is the runtime of a real process. @internal */
  readonly upkeep?: Upkeep;
  /**
   * Paces the requests of a burst. Default: `setImmediate`, which a simulation must replace,
   * because it advances without iterations of the real event loop. Tests also pass it to the
   * clients of earlier releases, so it keeps its name. @internal
   */
  readonly atTurnEnd?: AtTurnEnd;
  /** How often watches ask for progress. A simulation shortens it to provoke races. @internal */
  readonly progressIntervalMs?: number;
  /**
   * Receives the warnings about outages and lost sessions. Default: they become process warnings.
   * @internal
   */
  readonly onOutage?: (message: string) => void;
  /** How error messages name options and methods. Default: as a program does. @internal */
  readonly wording?: Wording;
  /** Default: sockets to the client's endpoints. @internal */
  readonly bindingNetwork?: BindingNetwork;
  /** The value of the header `conclave-process`. Default: no header is sent. @internal */
  readonly process?: string;
  /**
   * Whether requests must contain nothing of the real machine, such as its name or the paths in a
   * stack trace. Their sizes would change the course of a simulation. @internal
   */
  readonly isSimulated?: boolean;
}

/** The runtime for work that goes on by itself, and must not keep a closed client's process alive. */
export function forUpkeep(runtime: Runtime): Runtime {
  const clock = runtime.upkeep?.clockOf(runtime.clock);
  return clock === undefined ? runtime : { ...runtime, clock };
}

/** The process that a stored value names as its writer. */
export interface Origin {
  readonly host: string;
  readonly pid: number;
}

const SYSTEM_ORIGIN: Origin = { host: hostname(), pid: process.pid };
const SIMULATED_ORIGIN: Origin = { host: "simulation", pid: 1 };

export function originOf({ isSimulated }: Runtime): Origin {
  return isSimulated ? SIMULATED_ORIGIN : SYSTEM_ORIGIN;
}

/** Reads {@link Runtime.wallMs}. */
export function wallNowMs({ wallMs = Date.now }: Runtime): number {
  return wallMs();
}

/** A unique lease id: 63 random bits, and never 0, which asks the server to choose. */
export function drawLeaseId(prng: Prng): bigint {
  const id = nextUint64(prng) & 0x7fff_ffff_ffff_ffffn;
  return id === 0n ? 1n : id;
}

/** Identifies one attempt, so that its outcome can be looked up after a lost response. 64 random bits, in hex. */
export function drawNonce(prng: Prng): string {
  return nextUint64(prng).toString(16).padStart(16, "0");
}
