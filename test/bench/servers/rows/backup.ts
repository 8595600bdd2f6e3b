import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ProcessCluster } from "../../../support/process-cluster.ts";
import { runCommand } from "../../../support/run-command.ts";
import { etcdctl } from "../../../support/tools.ts";
import type { Effort } from "../../section.ts";
import { fillQuickly, loadTimes, measureLoad, quantileMs } from "../measure-load.ts";
import type { Figure, Sample, ServerRow } from "../row.ts";

const CALLERS = { connections: 4, callers: 16 } as const;
/** Makes the baseline run about as long as a backup. */
const ALONE_TIMES_LONGER = 2;
const SAVE_TIMEOUT_MS = 120_000;

const keysFor = ({ isQuick }: Effort): number => (isQuick ? 2_000 : 1_000_000);

export const backup: ServerRow = {
  name: "save",
  title: "Backup of a million keys while 16 callers write",
  members: 1,
  needs: etcdctl,
  figures: [
    ...figuresOf("", "backup"),
    ...figuresOf("Nice", "backup by `nice etcdctl`"),
    { name: "alone", title: "p99 of puts without a backup, ms", isBetter: "less" },
    { name: "rateAlone", title: "puts/s without a backup", isBetter: "more" },
  ],
  prepare: (deployment, effort) => fillQuickly(deployment, keysFor(effort)),
  async measure(deployment, effort) {
    const { seconds, warm } = loadTimes(effort);
    const load = { ...CALLERS, keys: keysFor(effort), warm };
    const lone = await measureLoad(deployment, "put", {
      ...load,
      seconds: seconds * ALONE_TIMES_LONGER,
    });
    const alone = quantileMs(lone, 0.99);
    const save = async (suffix: string, niceness: number): Promise<Required<Sample>> => {
      let saveMs = 0;
      let pairs = 0;
      const during = await measureLoad(deployment, "put", { ...load, seconds: 0 }, async () => {
        pairs = await putsSoFar(deployment);
        saveMs = await saveMsOf(deployment, niceness);
      });
      return {
        quantiles: during.quantiles,
        figures: {
          [`save${suffix}`]: saveMs / 1000,
          [`saveMillion${suffix}`]: (1000 * saveMs) / pairs,
          [`during${suffix}`]: quantileMs(during, 0.99),
          [`growth${suffix}`]: quantileMs(during, 0.99) / alone,
          [`rate${suffix}`]: during.operations / during.seconds,
          [`cpu${suffix}`]: during.serverCpuMicros / 1e6,
        },
      };
    };
    const equal = await save("", 0);
    const nice = await save("Nice", 19);
    const rateAlone = lone.operations / lone.seconds;
    return { ...equal, figures: { ...equal.figures, ...nice.figures, alone, rateAlone } };
  },
};

function figuresOf(suffix: string, title: string): Figure[] {
  const figures: readonly Figure[] = [
    { name: "save", title: `${title}, s`, isBetter: "less" },
    { name: "saveMillion", title: "… per million records, s", isBetter: "less", ratioGoal: 1 },
    { name: "during", title: "… p99 of concurrent puts, ms", isBetter: "less" },
    { name: "growth", title: "… p99 relative to no backup", isBetter: "less", valueGoal: 2 },
    { name: "rate", title: "… concurrent puts/s", isBetter: "more" },
    { name: "cpu", title: "… server CPU, s", isBetter: "less" },
  ];
  return figures.map((figure) => ({ ...figure, name: figure.name + suffix }));
}

/** Nothing is compacted, so each put is a pair in the backup. */
async function putsSoFar({ endpoints }: ProcessCluster): Promise<number> {
  const metrics = await (await fetch(`http://${endpoints[0]}/metrics`)).text();
  return Number(/^etcd_mvcc_put_total (\S+)$/m.exec(metrics)?.[1]);
}

/** How long `etcdctl` takes for a snapshot, its own `fsync` included. */
async function saveMsOf({ endpoints }: ProcessCluster, niceness: number): Promise<number> {
  await using directory = await mkdtempDisposable(join(tmpdir(), "bench-backup-"));
  const args = ["--endpoints", endpoints[0]!, "snapshot", "save", join(directory.path, "saved.db")];
  const env = { ...process.env, ETCDCTL_API: "3" };
  const startedMs = performance.now();
  const saved = await runCommand("nice", ["-n", `${niceness}`, etcdctl.path, ...args], {
    env,
    timeoutMs: SAVE_TIMEOUT_MS,
  });
  const tookMs = performance.now() - startedMs;
  if (saved.code !== 0) throw new Error(`etcdctl snapshot save: ${saved.stderr}`);
  return tookMs;
}
