import { uptime } from "node:os";
import { performance } from "node:perf_hooks";
import type { Clock, Timer } from "./clock.ts";
import { SuspendCounter } from "./suspend-counter.ts";

/** setTimeout overflows above 2^31 - 1 ms and fires immediately, so longer delays are split into several timeouts. */
const LAP_MS_MAX = 2 ** 31 - 1;

const setTimeoutAtLoad = globalThis.setTimeout;

/**
 * The published bundles call the real `setTimeout`, so that fake timers cannot stop the SDK. A test that advances its fake timers still expects
 * sleeps and timeouts to end, so their timers are set there too.
 * @returns a function that cancels it; null without fake timers
 */
function maybeSetFakeTimer(delayMs: number, callback: () => void): (() => void) | null {
  const { setTimeout: set, clearTimeout: clear } = globalThis;
  if (set === setTimeout || (set === setTimeoutAtLoad && !("clock" in set))) return null;
  let isPending = true;
  const handle = set(() => {
    if (!isPending) return;
    isPending = false;
    callback();
  }, delayMs);
  return () => {
    if (isPending && globalThis.setTimeout === set) clear(handle);
    isPending = false;
  };
}

class SystemTimer implements Timer {
  #handle: NodeJS.Timeout | null = null;
  #cancelFake: (() => void) | null = null;
  #keepsProcessAlive: boolean;
  readonly #isSkippable: boolean;

  constructor(
    delayMs: number,
    callback: () => void,
    keepsProcessAlive: boolean,
    isSkippable: boolean,
  ) {
    this.#isSkippable = isSkippable;
    this.#keepsProcessAlive = keepsProcessAlive;
    this.#start(Math.max(0, delayMs), callback);
  }

  #start(remainingMs: number, callback: () => void): void {
    const lapMs = Math.min(remainingMs, LAP_MS_MAX);
    const onLap = (): void => {
      this.cancel();
      if (remainingMs > lapMs) this.#start(remainingMs - lapMs, callback);
      else callback();
    };
    this.#handle = setTimeout(onLap, lapMs);
    if (!this.#keepsProcessAlive) this.#handle.unref();
    if (this.#isSkippable) this.#cancelFake = maybeSetFakeTimer(lapMs, onLap);
  }

  unref(): void {
    this.#keepsProcessAlive = false;
    this.#handle?.unref();
  }

  cancel(): void {
    if (this.#handle !== null) clearTimeout(this.#handle);
    this.#handle = null;
    this.#cancelFake?.();
  }
}

interface DenoGlobal {
  readonly permissions: { querySync(permission: object): { readonly state: string } };
}

/** Without the permission, Deno would stop the program to ask for it on the terminal. */
function mayReadUptime(): boolean {
  const { Deno } = globalThis as { readonly Deno?: DenoGlobal };
  if (Deno === undefined) return true;
  return Deno.permissions.querySync({ name: "sys", kind: "osUptime" }).state === "granted";
}

/** Only Linux needs it. Elsewhere, it may be derived from the wall clock. */
function uptimeMs(): number {
  try {
    return process.platform === "linux" && mayReadUptime() ? uptime() * 1_000 : Number.NaN;
  } catch {
    return Number.NaN; // A sandbox may deny it.
  }
}

const monotonicMs = (): number => performance.now();
let suspends: SuspendCounter | null = null;

/** How much time the monotonic clock has missed in suspends, since this thread first asked. */
export function suspendedMs(nowMs: number = monotonicMs()): number {
  suspends ??= new SuspendCounter({ monotonicMs, wallMs: Date.now, uptimeMs });
  return suspends.totalMs(nowMs);
}

function elapsedMs(): number {
  const nowMs = monotonicMs();
  return nowMs + suspendedMs(nowMs);
}

interface SystemClockOptions {
  readonly keepsProcessAlive?: boolean;
  /**
   * Whether readings include {@link suspendedMs}, as the holder of a lease needs. A suspend still
   * delays the timers.
   */
  readonly countsSuspends?: boolean;
}

/** The system's monotonic clock. By default, its timers do not keep the process alive. */
export function systemClock(options: SystemClockOptions = {}): Clock {
  const keepsProcessAlive = options.keepsProcessAlive ?? false;
  return {
    nowMs: options.countsSuspends ? elapsedMs : monotonicMs,
    setTimer: (delayMs, callback, isSkippable = false) =>
      new SystemTimer(delayMs, callback, keepsProcessAlive, isSkippable),
  };
}
