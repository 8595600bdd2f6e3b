import { nextBelow, nextChance, type Prng } from "@conclave/base";
import type { RaftConfig } from "../config.ts";

/** The fault rates of one run, drawn from the seed. Probabilities per event, from 0 to 1. */
export interface FaultRates {
  readonly loss: number;
  readonly duplication: number;
  readonly reordering: number;
  /** An old message is delivered again. */
  readonly replay: number;
  readonly crash: number;
  /** Probability that a crash also damages the disk. */
  readonly damage: number;
  readonly partition: number;
  /** A leader is partitioned with unreplicated proposals, which causes log conflicts. */
  readonly stranding: number;
  /** A leader is paused while the others continue, which risks stale reads. */
  readonly pause: number;
  readonly membership: number;
  readonly compaction: number;
  readonly lazyTurn: number;
  /** Fraction of events that complete a write. A low value models a slow disk. */
  readonly diskSpeed: number;
}

export function drawFaultRates(prng: Prng): FaultRates {
  /** Often zero, and occasionally high. */
  const chance = (max: number) =>
    nextChance(prng, 0.3) ? 0 : (nextBelow(prng, 1000) / 1000) ** 2 * max;
  const damage = nextChance(prng, 0.5) ? 0.2 + nextBelow(prng, 80) / 100 : 0;
  return {
    loss: chance(0.3),
    duplication: chance(0.2),
    reordering: chance(1),
    replay: chance(0.05),
    crash: chance(0.03) + (damage > 0 ? 0.005 : 0),
    damage,
    partition: chance(0.03),
    stranding: chance(0.03),
    pause: chance(0.02),
    // With two voters, each might wait for entries that the other lost.
    membership: damage > 0 ? 0 : chance(0.05),
    compaction: chance(0.1),
    lazyTurn: chance(0.5),
    diskSpeed: 0.1 + nextBelow(prng, 90) / 100,
  };
}

export function drawConfig(prng: Prng): Partial<RaftConfig> {
  const electionTicks = 3 + nextBelow(prng, 8);
  return {
    electionTicks,
    heartbeatTicks: 1,
    preVote: nextChance(prng, 0.8),
    checkQuorum: nextChance(prng, 0.8),
    appendBytesMax: 1 + nextBelow(prng, 300),
    smallAppendsMax: 1 + nextBelow(prng, 4),
    inflightMessagesMax: 1 + nextBelow(prng, 8),
    inflightBytesMax: 1 + nextBelow(prng, 1000),
    uncommittedBytesMax: 200 + nextBelow(prng, 2000),
    committedBytesMax: 1 + nextBelow(prng, 300),
    pendingReadsMax: 1 + nextBelow(prng, 20),
  };
}
