/** The state of a registration, and how each event changes it. Pure: `Registration` performs the writes and reports their results. */
import type { EndpointStatus, Holder, Instance } from "./endpoint.ts";
import type { Health } from "./health.ts";

/**
 * The state of a registration.
 * - `starting`: not registered yet
 * - `registered`: the address is visible to callers, also while it drains or is listed by another worker on the same port
 * - `unhealthy`: removed or marked because of the health check
 * - `blocked`: waiting for another registration to give up the key
 * - `healing`: the key was lost or could not be written, and is being retried; `error` has the cause
 * - `ended`: closed
 */
export type RegistrationState =
  "starting" | "registered" | "unhealthy" | "blocked" | "healing" | "ended";

/** The result of the last attempt to make the store match the machine. */
type Outcome =
  | { readonly state: "starting" | "registered" | "unhealthy" }
  | { readonly state: "blocked" | "healing"; readonly error: unknown };

export interface Machine {
  readonly instanceId: string;
  /** The option `replace`. */
  readonly isReplacing: boolean;
  readonly instance: Instance;
  /** Only moves forward. `opening` lasts until the first write, and during `leaving` only the deletion of the key remains. */
  readonly phase: "opening" | "open" | "draining" | "leaving" | "ended";
  readonly health: Health;
  readonly outcome: Outcome;
  /** Whether an operator has drained the instance. Kept here, because the key does not survive a lost lease. */
  readonly isDrained: boolean;
  /** Whether the next write replaces another worker's: at first, and after an update, a failure or a recovery. */
  readonly isClaiming: boolean;
  /** Increases whenever the store has to be written again. */
  readonly version: number;
  /** The last version that was written; 0 if there is none. */
  readonly writtenVersion: number;
  /** When callers were last told to stop using the instance, in monotonic ms. Infinity while it may be listed as `up`. */
  readonly withdrawnAtMs: number;
}

export type RegistrationEvent =
  | { readonly kind: "updated"; readonly instance: Instance }
  /** The key has to be attached to another session. */
  | { readonly kind: "moved" }
  | { readonly kind: "checked"; readonly health: Health }
  /** The key has a value that this registration has not written or seen yet. */
  | { readonly kind: "found"; readonly holder: Holder | null }
  /** The store matches `version`. `isOurs` is false if the key is absent, or belongs to another worker on the same port. */
  | { readonly kind: "written"; readonly version: number; readonly isOurs: boolean }
  | { readonly kind: "blocked" | "failed"; readonly error: unknown }
  | { readonly kind: "closed"; readonly phase: "draining" | "leaving" | "ended" };

export function newMachine(
  given: Pick<Machine, "instanceId" | "isReplacing" | "instance" | "health">,
): Machine {
  return {
    ...given,
    phase: "opening",
    outcome: { state: "starting" },
    isDrained: false,
    isClaiming: true,
    version: 1,
    writtenVersion: 0,
    withdrawnAtMs: Number.NEGATIVE_INFINITY,
  };
}

export function step(machine: Machine, event: RegistrationEvent, nowMs: number): Machine {
  const next = { ...machine, ...changeOf(machine, event) };
  const isBlocked = next.outcome.state === "blocked";
  // A write may take effect before its response arrives, so the instance counts as listed from the moment that it should be.
  if (statusOf(next) === "up" && !isBlocked) {
    return { ...next, withdrawnAtMs: Number.POSITIVE_INFINITY };
  }
  const isWithdrawn = isBlocked || next.writtenVersion === next.version;
  return isWithdrawn ? { ...next, withdrawnAtMs: Math.min(next.withdrawnAtMs, nowMs) } : next;
}

function changeOf(machine: Machine, event: RegistrationEvent): Partial<Machine> {
  const version = machine.version + 1;
  const isHealthy = machine.health.kind === "healthy";
  switch (event.kind) {
    case "updated":
      return { version, instance: event.instance, isClaiming: true };
    case "moved":
      return { version };
    case "checked": {
      const { health } = event;
      if (health.kind === machine.health.kind) return { health };
      // Go's resolver ignores the status, and would return to an instance that is about to stop.
      if (health.kind === "healthy" && isClosing(machine)) return {};
      return { version, health, isClaiming: machine.isClaiming || health.kind === "healthy" };
    }
    case "found": {
      const isDrained = isDrainedIn(machine, event.holder);
      return isDrained === machine.isDrained || isClosing(machine) ? {} : { version, isDrained };
    }
    case "written":
      return {
        phase: machine.phase === "opening" ? "open" : machine.phase,
        outcome: { state: isHealthy ? "registered" : "unhealthy" },
        writtenVersion: event.version,
        isClaiming: machine.isClaiming && !(event.isOurs && event.version === machine.version),
      };
    case "blocked":
      return { outcome: { state: "blocked", error: event.error } };
    case "failed": {
      const outcome = { state: "healing", error: event.error } as const;
      return { outcome, isClaiming: machine.isClaiming || isHealthy };
    }
    case "closed":
      return { version, phase: event.phase };
  }
}

/** Operators drain an instance by writing to its key, which may be held by another worker on the same port. */
function isDrainedIn(machine: Machine, holder: Holder | null): boolean {
  if (isSibling(machine, holder)) return holder?.isDrained === true;
  const isTelling = holder?.instanceId === machine.instanceId && holder.status !== "unhealthy";
  return isTelling ? holder.status === "draining" : machine.isDrained;
}

export function isClosing({ phase }: Machine): boolean {
  return phase !== "opening" && phase !== "open";
}

/** The status that the key should have. */
export function statusOf(machine: Machine): EndpointStatus {
  if (machine.health.kind !== "healthy") return "unhealthy";
  return isClosing(machine) || machine.isDrained ? "draining" : "up";
}

/** Why the instance is not registered, or null. */
export function errorOf({ outcome, health }: Machine): unknown {
  if ("error" in outcome) return outcome.error;
  return health.kind === "unhealthy" ? health.error : null;
}

/** Whether `holder` is another worker that listens on the same address. */
export function isSibling(machine: Machine, holder: Holder | null): boolean {
  if (!machine.isReplacing || holder === null || holder.instanceId === null) return false;
  return holder.instanceId !== machine.instanceId && holder.addr === machine.instance.addr;
}

/** A worker also takes the key from one that is closing or unhealthy, so that the address stays `up`. */
export function mayOverwrite(machine: Machine, holder: Holder | null): boolean {
  if (!isSibling(machine, holder)) {
    return machine.isReplacing || holder?.instanceId === machine.instanceId;
  }
  if (isClosing(machine)) return false;
  return machine.isClaiming || (holder?.status !== "up" && statusOf(machine) === "up");
}

/** How long requests may still arrive if the registration closes now, and callers need `drainMs` to notice a change. */
export function drainLeftMs(machine: Machine, drainMs: number, nowMs: number): number {
  if (machine.phase === "opening") return 0;
  if (machine.outcome.state === "registered") return drainMs;
  return Math.max(0, Math.min(drainMs, machine.withdrawnAtMs + drainMs - nowMs));
}
