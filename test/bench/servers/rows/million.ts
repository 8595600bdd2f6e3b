import type { ProcessCluster } from "../../../support/process-cluster.ts";
import { residentMiB } from "../cost.ts";
import { LoadProcess } from "../load-process.ts";
import { measureLoad, quantileMs } from "../measure-load.ts";
import type { ServerRow } from "../row.ts";

const MANY_CALLERS = { connections: 16, callers: 256 } as const;
/** The rate of the steady load on the filled store. */
const PUTS_PER_SECOND = 10_000;
/** The measurement must be long enough to include a stall of several seconds. */
const STEADY_TIMES_LONGER = 5;

/** Fills a store with a million keys, runs a steady load, and restarts it. */
export const million: ServerRow = {
  name: "million",
  title: "A million keys: fill, 10,000 puts/s, restart",
  members: 1,
  isFresh: true,
  figures: [
    { name: "fill", title: "filling, puts/s", isBetter: "more", ratioGoal: 2 },
    { name: "fillP99", title: "p99 while filling, ms", isBetter: "less" },
    { name: "resident", title: "RSS after filling, MiB", isBetter: "less", ratioGoal: 0.75 },
    { name: "p50", title: "steady puts, p50, ms", isBetter: "less" },
    { name: "p99", title: "steady puts, p99, ms", isBetter: "less" },
    { name: "p999", title: "steady puts, p99.9, ms", isBetter: "less", ratioGoal: 1 },
    { name: "longest", title: "steady puts, maximum, ms", isBetter: "less" },
    { name: "restart", title: "restart until the first read, s", isBetter: "less", ratioGoal: 0.5 },
    { name: "residentAgain", title: "RSS after the restart, MiB", isBetter: "less" },
  ],
  async measure(deployment, { durationMs, isQuick }) {
    const keys = isQuick ? 2_000 : 1_000_000;
    const fill = await measureLoad(deployment, "fill", { ...MANY_CALLERS, keys, count: 0 });
    const steady = await measureLoad(deployment, "steady-put", {
      ...MANY_CALLERS,
      keys,
      rate: isQuick ? 500 : PUTS_PER_SECOND,
      seconds: (durationMs / 1000) * STEADY_TIMES_LONGER,
    });
    const restart = await restartSeconds(deployment, keys);
    return {
      quantiles: steady.quantiles,
      figures: {
        fill: fill.operations / fill.seconds,
        fillP99: quantileMs(fill, 0.99),
        resident: fill.residentMiB,
        p50: quantileMs(steady, 0.5),
        p99: quantileMs(steady, 0.99),
        p999: quantileMs(steady, 0.999),
        longest: quantileMs(steady, 1),
        restart,
        residentAgain: residentMiB(deployment),
      },
    };
  },
};

/** The time from process start until a linearizable read succeeds. */
async function restartSeconds(deployment: ProcessCluster, keys: number): Promise<number> {
  const member = deployment.nextMember();
  await member.terminate();
  await using reader = new LoadProcess("first-read", [member.endpoint], { keys });
  await reader.next("waiting");
  const startedMs = performance.now();
  member.start();
  await reader.next("read");
  return (performance.now() - startedMs) / 1000;
}
