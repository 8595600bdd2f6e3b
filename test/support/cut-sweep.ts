import { nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import type { Cut, CutKind, Direction } from "./cutting-proxy.ts";
import { scaled } from "./scale.ts";

/** The bytes in each direction of an uninterrupted exchange. */
export type ExchangeSize = Readonly<Record<Direction, number>>;

const KINDS: readonly CutKind[] = ["reset", "half-close", "black-hole"];
const DIRECTIONS: readonly Direction[] = ["up", "down"];
/** IDs are random, so their encoded size varies. */
const SIZE_VARIES_BY_BYTES = 4;
/** Runs mostly wait, so several run concurrently. */
const CONCURRENCY = 10;

/**
 * The cuts to make in an exchange, of every kind and in both directions. Positions are evenly spaced from a random offset, with at most
 * `runsMax` per kind and direction. A large `CONCLAVE_SCALE` cuts at every byte.
 */
export function cutsOf(size: ExchangeSize, runsMax: Readonly<Record<CutKind, number>>): Cut[] {
  const prng = seededPrng(testSeed());
  return KINDS.flatMap((kind) =>
    DIRECTIONS.flatMap((direction) => {
      const boundaries = size[direction] + 1 + SIZE_VARIES_BY_BYTES;
      const step = Math.max(1, Math.ceil(boundaries / scaled(runsMax[kind])));
      const cuts: Cut[] = [];
      const first = nextBelow(prng, step);
      for (let afterBytes = first; afterBytes < boundaries; afterBytes += step) {
        cuts.push({ kind, direction, afterBytes });
      }
      return cuts;
    }),
  );
}

/** Runs the cuts concurrently. @returns a description of each failure and its cut */
export async function sweep(
  cuts: readonly Cut[],
  run: (cut: Cut) => Promise<void>,
): Promise<string[]> {
  const waiting = [...cuts];
  const failures: string[] = [];
  const worker = async () => {
    for (let cut = waiting.shift(); cut !== undefined; cut = waiting.shift()) {
      try {
        await run(cut);
      } catch (error) {
        const { kind, direction, afterBytes } = cut;
        failures.push(`${kind} ${direction} after ${afterBytes} bytes: ${error}`);
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  return failures;
}

/** Sockets and timers that keep this process alive, by kind. */
export function handlesOpen(): Record<string, number> {
  const counts: Record<string, number> = { TCPSocketWrap: 0, TCPServerWrap: 0, Timeout: 0 };
  for (const kind of process.getActiveResourcesInfo()) {
    if (kind in counts) counts[kind] = (counts[kind] ?? 0) + 1;
  }
  return counts;
}
