// @module-tag shards
// @module-tag needs/cpu
// @module-tag repeat/full

/**
 * The life of six workers with 60 shards and default options. `CONCLAVE_REPORT=1` prints the figures of each scenario, and a
 * `CONCLAVE_SCALE` above 1 adds the variants.
 */
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { exclusiveShards, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { HAS_SHORTCUTS } from "../../support/client-support.ts";
import { expectNoWorse } from "../../support/figures.ts";
import { isFullSuite } from "../../support/full.ts";
import { type Deploy, deploy, type Figures, Fleet, type Pod } from "./shards-fleet.ts";

const [WORKERS, COUNT] = [6, 60];
const TTL_MS = 10_000;
const LOOP_MS = 300_000;
/**
 * The `run` targets apply only to this seed, because that figure depends on the crashes that a seed
 * draws. shards-availability.test.ts checks the documented limit with any seed.
 */
const TARGET_SEED = 1;
/** The recorded moves are the mean of these. */
const RECORDED_SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];
/** CI compares the moves of this scenario, and `--with full` those of all. */
const RECORDED_SAMPLE = "a deploy of busy pods, 5 s per pod, without surge";

interface Scenario {
  readonly title: string;
  readonly isVariant?: boolean;
  /** What happens before the measurement. Default: the fleet starts, and runs for 45 s. */
  readonly before?: (fleet: Fleet) => Promise<unknown>;
  /** The time to balance counts from its end. */
  readonly events: (fleet: Fleet) => Promise<unknown>;
  /** Ends what `before` has started. */
  readonly after?: () => Promise<unknown>;
  /** Whether some pods stay sick, so that the spread is not meant to become even. */
  readonly staysSick?: boolean;
  /** `run` is a minimum, and the others are maximums. */
  readonly target: { run?: number; peak?: number; moves?: number; seconds?: number };
  /** Whether its moves are compared with those of the last release. */
  readonly hasRecordedMoves?: boolean;
}

async function startFleet(fleet: Fleet): Promise<void> {
  for (let at = 0; at < WORKERS; at += 1) fleet.start();
  await fleet.sim.sleep(fleet.between(41_000, 50_000));
}

async function startApart(fleet: Fleet): Promise<void> {
  for (let at = 0; at < WORKERS; at += 1) {
    if (at > 0) await fleet.sim.sleep(500);
    fleet.start();
  }
}

/** A pod joins, gets its share and crashes. */
async function crashOnce(fleet: Fleet): Promise<void> {
  await startFleet(fleet);
  const victim = fleet.start();
  await fleet.secondsUntilEven();
  fleet.crash(victim);
  await fleet.secondsUntilEven();
}

/** Takes pods at random, so that some seeds take the planner. */
function shuffled(fleet: Fleet): Pod[] {
  const left = [...fleet.pods];
  return fleet.pods.map(() => left.splice(fleet.between(0, left.length - 1), 1)[0]!);
}

const DEPLOYS: readonly Deploy[] = [5_000, 20_000].flatMap((perPodMs) =>
  [true, false].map((hasSurge) => ({ perPodMs, hasSurge })),
);
const titleOf = ({ perPodMs, hasSurge }: Deploy) =>
  `${perPodMs / 1_000} s per pod, ${hasSurge ? "with" : "without"} surge`;

/**
 * Every shard moves once. Without surge, the shards of the first pod that stops can only go to old pods, and the last pod that
 * starts can only get its shards from new ones.
 */
const fewestMoves = ({ hasSurge }: Deploy) => COUNT + (hasSurge ? 0 : (2 * COUNT) / WORKERS);

/** Trials can end one at a time, so the new pods take a share among seven, eight and nine. */
const MOVES_TO_NINE = [7, 8, 9].reduce((sum, pods) => sum + Math.floor(COUNT / pods), 0);

/** One round of a sickness. @returns the pod of the next round */
type Round = (fleet: Fleet, pod: Pod) => Promise<Pod>;

const crashAfter =
  (lowMs: number, highMs: number): Round =>
  async (fleet, pod) => {
    fleet.crash(pod);
    const next = fleet.start();
    await fleet.sim.sleep(fleet.between(lowMs, highMs));
    return next;
  };

const LOOPS: Record<"throw" | "hang" | "pause", Round> = {
  async throw(fleet, pod) {
    fleet.setBroken([pod], true);
    await fleet.sim.sleep("10s");
    return pod;
  },
  async hang(fleet, pod) {
    pod.hangs = true;
    await fleet.sim.expire(pod.client);
    await fleet.sim.sleep(fleet.between(40_000, 80_000));
    return pod;
  },
  async pause(fleet, pod) {
    await fleet.pause(pod, fleet.between(5_000, 20_000));
    await fleet.sim.sleep(fleet.between(1_000, 35_000));
    return pod;
  },
};

/** Two pods fall sick. The measurement starts `skippedMs` later, because no planner can take a shard from a live session. */
function looping(title: string, round: Round, skippedMs: number, loopMs: number): Scenario {
  let loops: Promise<unknown>;
  return {
    title: `two of six ${title}, in a loop`,
    async before(fleet) {
      await startFleet(fleet);
      await fleet.sim.sleep(skippedMs - TTL_MS); // The healthy pods have to outlive the sick ones.
      const endMs = fleet.sim.nowMs + skippedMs + loopMs;
      const loop = async (first: Pod) => {
        for (let pod = first; fleet.sim.nowMs < endMs;) pod = await round(fleet, pod);
      };
      loops = Promise.all(shuffled(fleet).slice(0, 2).map(loop));
      await fleet.sim.sleep(skippedMs);
    },
    events: () => loops,
    staysSick: true,
    target: { run: 99, peak: 15 },
  };
}

/** Kills each of these pods after 55 to 90 s and restarts it, for as long as it is in the set. */
function leak(fleet: Fleet, leaking: Set<Pod>): Promise<unknown> {
  const loop = async (first: Pod) => {
    for (let pod = first; ; leaking.add(pod)) {
      await fleet.sim.sleep(fleet.between(55_000, 90_000));
      if (!leaking.delete(pod)) return;
      fleet.crash(pod);
      pod = fleet.start();
    }
  };
  return Promise.all([...leaking].map(loop));
}

function leakScenarios(): Scenario[] {
  let leaking: Set<Pod>;
  let loops: Promise<unknown>;
  const after = () => {
    leaking.clear();
    return loops;
  };
  const before = async (fleet: Fleet) => {
    await startApart(fleet);
    leaking = new Set(fleet.pods);
    loops = leak(fleet, leaking);
    await fleet.sim.sleep("150s");
  };
  const fix = async (fleet: Fleet) => {
    while (leaking.size > 0) {
      fleet.start();
      await fleet.sim.sleep("20s");
      const [pod] = leaking;
      leaking.delete(pod!);
      await fleet.stop(pod!);
    }
  };
  return [
    {
      title: "every pod is killed after 55 to 90 s",
      before,
      events: (fleet) => fleet.sim.sleep(LOOP_MS),
      after,
      staysSick: true,
      target: { run: 80, peak: 30 },
    },
    {
      title: "the fix for that is deployed",
      before,
      events: fix,
      after,
      target: { run: 93, peak: 30 },
    },
  ];
}

/** A canary is killed after a minute, is restarted, is killed again, and is withdrawn. */
async function crashCanaryTwice(fleet: Fleet): Promise<void> {
  await startFleet(fleet);
  await fleet.sim.sleep("1m");
  for (let life = 0; life < 2; life += 1) {
    const canary = fleet.start();
    await fleet.sim.sleep("1m");
    fleet.crash(canary);
  }
  await fleet.sim.sleep("2m");
}

async function interruptCluster({ sim }: Fleet, durationMs: number): Promise<void> {
  sim.kill(0);
  await sim.sleep(durationMs);
  await sim.restart(0);
}

async function deployThroughOutage(fleet: Fleet): Promise<void> {
  const outage = async () => {
    await fleet.sim.sleep(fleet.between(45_000, 100_000));
    await interruptCluster(fleet, 12_000);
  };
  await Promise.all([
    outage(),
    deploy(fleet, shuffled(fleet), { perPodMs: 20_000, hasSurge: true }),
  ]);
}

/** All machines but the oldest are lost, and replaced half a minute later. */
async function loseMachines(fleet: Fleet): Promise<void> {
  const lost = fleet.pods.slice(1);
  for (const pod of lost) fleet.crash(pod);
  await fleet.sim.sleep("30s");
  for (const _ of lost) fleet.start();
}

const SCENARIOS: readonly Scenario[] = [
  { title: "first start", before: async () => {}, events: startApart, target: { seconds: 5 } },
  {
    title: "all pods crash, and start again a minute later",
    isVariant: true,
    async before(fleet) {
      await startApart(fleet);
      await fleet.sim.sleep("20s");
      for (const pod of [...fleet.pods]) fleet.crash(pod);
      await fleet.sim.sleep("1m");
    },
    events: startApart,
    target: { seconds: 5 },
  },
  ...DEPLOYS.flatMap((how): Scenario[] => [
    {
      title: `a calm deploy, ${titleOf(how)}`,
      isVariant: how.perPodMs === 5_000,
      events: (fleet) => deploy(fleet, shuffled(fleet), how),
      hasRecordedMoves: true,
      target: { peak: 15, moves: 1.25 * fewestMoves(how) },
    },
    {
      title: `a deploy after a crash, ${titleOf(how)}`,
      isVariant: how.perPodMs !== 5_000 || !how.hasSurge,
      before: crashOnce,
      events: (fleet) => deploy(fleet, shuffled(fleet), how),
      hasRecordedMoves: true,
      target: { peak: 15 },
    },
    {
      title: `a deploy of busy pods, ${titleOf(how)}`,
      isVariant: how.perPodMs !== 5_000 || how.hasSurge,
      events: (fleet) => deploy(fleet, [...fleet.pods], { ...how, isBusy: true }),
      hasRecordedMoves: true,
      target: { peak: 15 },
    },
  ]),
  {
    title: "scaling from 6 to 9",
    events: async (fleet) => [1, 2, 3].map(() => fleet.start()),
    target: { seconds: 15, moves: MOVES_TO_NINE },
  },
  // A replacement that starts before the session has expired may be in a crash loop, so it waits longer.
  ...[0, 11, 30].map((seconds) => ({
    title: `a crashed pod is replaced after ${seconds} s`,
    isVariant: seconds === 30,
    async events(fleet: Fleet) {
      fleet.crash(shuffled(fleet)[0]!);
      await fleet.sim.sleep(seconds * 1_000);
      fleet.start();
    },
    target: { seconds: seconds === 0 ? 45 : 15, peak: 15 },
  })),
  {
    title: "one pod is restarted",
    events: (fleet) => deploy(fleet, [shuffled(fleet)[0]!], { perPodMs: 0, hasSurge: false }),
    target: { seconds: 15 },
  },
  {
    title: "scaling from 6 to 12, two minutes after a canary has crashed twice",
    before: crashCanaryTwice,
    events: async (fleet) => Array.from({ length: WORKERS }, () => fleet.start()),
    target: { seconds: 45 },
  },
  {
    title: "the cluster is down for 12 s during a deploy",
    events: deployThroughOutage,
    target: { seconds: 30 },
  },
  ...[60, 20].map((seconds) => ({
    title: `two waves of lost machines, the second ${seconds} s after the replacement`,
    async before(fleet: Fleet) {
      await startFleet(fleet);
      await fleet.sim.sleep("2m");
      await loseMachines(fleet);
      await fleet.sim.sleep(seconds * 1_000);
    },
    events: loseMachines,
    isVariant: seconds === 20,
    target: { seconds: seconds === 20 ? 45 : 15 },
  })),
  {
    title: "five of six pods crash, and restart at once",
    async events(fleet) {
      for (const pod of fleet.pods.slice(1)) {
        fleet.crash(pod);
        fleet.start();
      }
    },
    target: { seconds: 45, peak: 15 },
  },
  {
    title: "the cluster is down for 12 s",
    isVariant: true,
    events: (fleet) => interruptCluster(fleet, 12_000).then(() => fleet.sim.sleep("1s")),
    target: { seconds: 10 },
  },
  {
    title: "scaling from 6 to 9, a minute after the cluster was down for 12 s",
    async before(fleet) {
      await startApart(fleet);
      await fleet.sim.sleep("20s");
      await interruptCluster(fleet, 12_000);
      await fleet.sim.sleep("1m");
    },
    events: async (fleet) => [1, 2, 3].map(() => fleet.start()),
    target: { seconds: 15, moves: MOVES_TO_NINE },
  },
  {
    title: "three broken pods join",
    isVariant: true,
    async events(fleet) {
      fleet.failAfterMs = 1_000;
      fleet.setBroken([fleet.start(), fleet.start(), fleet.start()], true);
      await fleet.sim.sleep("30s");
    },
    staysSick: true,
    target: { run: 98 },
  },
  {
    title: "one pod is cut off from the cluster, in a loop",
    isVariant: true,
    async events({ sim, pods }) {
      for (let round = 0; round < 5; round += 1) {
        sim.partition(pods[5]!.client, "all");
        await sim.sleep("15s");
        sim.heal();
        await sim.sleep("25s");
      }
    },
    staysSick: true,
    target: { run: 98, moves: 60 },
  },
  looping("crash after 1 to 8 s", crashAfter(1_000, 8_000), TTL_MS, 60_000),
  looping("crash after 15 to 35 s", crashAfter(15_000, 35_000), TTL_MS, 420_000),
  {
    ...looping("crash after 60 to 120 s", crashAfter(60_000, 120_000), 130_000, 150_000),
    isVariant: true,
    // A process that lives this long gets its share, which stops for one TTL at each crash.
    target: { run: 96, peak: 15 },
  },
  looping("throw", LOOPS.throw, TTL_MS, 90_000),
  looping("hang", LOOPS.hang, TTL_MS, LOOP_MS),
  looping("pause", LOOPS.pause, TTL_MS, 420_000),
  ...leakScenarios(),
  {
    title: "the application's database is down for 45 s",
    async events(fleet) {
      fleet.setBroken(fleet.pods, true);
      await fleet.sim.sleep("45s");
      fleet.setBroken(fleet.pods, false);
    },
    target: { seconds: 6 },
  },
];

const hasVariants = Number(process.env.CONCLAVE_SCALE ?? 1) > 1;

function runScenario(scenario: Scenario, seed: number): Promise<Figures & { seconds: number }> {
  const { before = startFleet, events, after, staysSick } = scenario;
  return simulate({ members: 1, seed, limit: "1h" }, async (sim) => {
    const fleet = new Fleet(sim, COUNT);
    await before(fleet);
    let seconds = 0;
    const figures = await fleet.measure(async () => {
      await events(fleet);
      if (!staysSick) seconds = await fleet.secondsUntilEven();
    });
    await after?.();
    sim.history.check(exclusiveShards("feeds"));
    return { ...figures, seconds };
  });
}

describe.each(SCENARIOS.filter(({ isVariant }) => hasVariants || !isVariant))(
  "$title",
  (scenario) => {
    const { title, staysSick, target } = scenario;
    test.each(testSeeds(TARGET_SEED, 1))("meets its target, seed %i", async (seed) => {
      printReplayOnFailure(seed);
      const { run, peak, moves, seconds } = await runScenario(scenario, seed);
      const balance = staysSick ? "" : `, even after ${seconds} s`;
      const figures = `${title}: ${run} % run, peak ${peak}, ${moves} moves${balance}`;
      if (process.env.CONCLAVE_REPORT) process.stdout.write(`${figures}\n`);
      if (!HAS_SHORTCUTS) return; // The targets are those of the SDK that users run.
      if (seed === TARGET_SEED) expect(run, figures).toBeGreaterThanOrEqual(target.run ?? 0);
      expect(peak, figures).toBeLessThanOrEqual(target.peak ?? COUNT);
      expect(moves, figures).toBeLessThanOrEqual(target.moves ?? Infinity);
      expect(seconds, figures).toBeLessThanOrEqual(target.seconds ?? 60);
    });
  },
);

for (const scenario of SCENARIOS.filter((each) => each.hasRecordedMoves && HAS_SHORTCUTS)) {
  const { title } = scenario;
  if (!isFullSuite && title !== RECORDED_SAMPLE) continue;
  test(`${title} moves no more shards than in the last release`, { timeout: 600_000 }, async () => {
    let sum = 0;
    for (const seed of RECORDED_SEEDS) sum += (await runScenario(scenario, seed)).moves;
    await expectNoWorse("shard moves", title, sum / RECORDED_SEEDS.length);
  });
}
