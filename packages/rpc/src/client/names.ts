import type { LookupAddress } from "node:dns";
import type { Clock, Timer } from "@conclave/base";
import { onDemand } from "../on-demand.ts";

/** Time between two lookups of a name while no connection fails. ms */
const REFRESH_MS = 30_000;
/** Time between two lookups of a name while connections fail. ms */
const REFRESH_MIN_MS = 1_000;
/** The endpoints that one name can stand for. Further addresses are ignored. Count. */
export const ENDPOINTS_PER_NAME_MAX = 9;

/** Returns all addresses of a host name. */
export type Resolve = (host: string) => Promise<readonly LookupAddress[]>;

const lookups = new Map<string, Promise<LookupAddress[]>>();

/**
 * The system's resolver. Concurrent lookups of a name are merged: they cannot be cancelled, and those of a name that gets no
 * answer would fill Node's thread pool.
 */
export function systemResolve(host: string): Promise<LookupAddress[]> {
  const lookup =
    lookups.get(host) ??
    new Promise<LookupAddress[]>((resolve, reject) => {
      // The hint is the one that `net.connect` uses.
      const options = {
        all: true,
        hints: process.platform === "win32" ? 0 : onDemand.dns.ADDRCONFIG,
      } as const;
      onDemand.dns.lookup(host, options, (error, found) =>
        error ? reject(error) : resolve(found),
      );
    }).finally(() => lookups.delete(host));
  lookups.set(host, lookup);
  return lookup;
}

/**
 * The endpoints that `endpoint` stands for, such as `10.0.0.1 of db:2379`. A server can have an IPv4 and an IPv6 address, so each
 * endpoint gets one of either family. A name that has no more than that is left as it is.
 */
export function endpointsAt(endpoint: string, found: readonly LookupAddress[]): string[] {
  const families = [4, 6].map((family) =>
    [
      ...new Set(found.filter((each) => each.family === family).map(({ address }) => address)),
    ].sort(),
  );
  const count = Math.min(ENDPOINTS_PER_NAME_MAX, Math.max(...families.map(({ length }) => length)));
  if (count < 2) return [endpoint];
  const addressesAt = (at: number) => families.flatMap((addresses) => addresses[at] ?? []);
  return Array.from({ length: count }, (_, at) => `${addressesAt(at).join("/")} of ${endpoint}`);
}

/** Follows the addresses of the host name in one endpoint. A failed lookup keeps the previous ones. */
export class FollowedName {
  endpoints: readonly string[];
  readonly #clock: Clock;
  readonly #lookUp: () => Promise<void>;
  #timer: Timer | null = null;
  #lookedUpAtMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(
    endpoint: string,
    resolve: () => ReturnType<Resolve>,
    clock: Clock,
    onAnswer: () => void,
  ) {
    this.endpoints = [endpoint];
    this.#clock = clock;
    this.#lookUp = async () => {
      this.#lookedUpAtMs = clock.nowMs();
      this.#schedule(REFRESH_MS);
      const found = await resolve().catch(() => []); // A dial reports the error.
      if (found.length === 0 || this.#isStopped) return;
      this.endpoints = endpointsAt(endpoint, found);
      onAnswer();
    };
  }

  /** Looks the name up as soon as {@link REFRESH_MIN_MS} allows. */
  refresh(): void {
    if (this.#isStopped) return;
    const waitMs = this.#lookedUpAtMs + REFRESH_MIN_MS - this.#clock.nowMs();
    if (waitMs > 0) this.#schedule(waitMs);
    else void this.#lookUp();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(delayMs, () => void this.#lookUp());
  }
}
