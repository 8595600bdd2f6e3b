import type { Effort } from "../section.ts";
import { loadTimes, type MeasuredLoad, measureLoad } from "../servers/measure-load.ts";
import { productionClient } from "../servers/production-cluster.ts";
import { start } from "../servers/runner.ts";
import type { Figures, PairRow } from "./section.ts";

const VALUE_BYTES = 64 * 1024;
const VALUES_PER_PAGE = 20;

/** Writes the values to a new cluster, and then reads them in pages. */
async function measure(keys: number, effort: Effort): Promise<Figures> {
  const shape = { members: effort.isQuick ? 1 : 3, isProduction: true } as const;
  await using cluster = await start(shape, "conclave");
  const { seconds, warm } = loadTimes(effort);
  const client = { ...(await productionClient()), connections: effort.isQuick ? 1 : 4, keys };
  // Small values warm up the members without adding much data.
  await measureLoad(cluster, "put", { ...client, callers: 16, keys: 10, warm, seconds });
  const large = { ...client, value: VALUE_BYTES };
  const written = await measureLoad(cluster, "fill", { ...large, callers: 16, count: 0 });
  const paging = { ...large, callers: 4, count: VALUES_PER_PAGE, warm, seconds };
  const read = await measureLoad(cluster, "pages", paging);
  return {
    ...costsOf("writing", written, 1),
    ...costsOf("reading", read, keys / (read.operations * VALUES_PER_PAGE)),
  };
}

/** @param scale converts the cost of the load to that of all values */
function costsOf(activity: string, load: MeasuredLoad, scale: number): Figures {
  return {
    [`${activity} all values, s`]: load.seconds * scale,
    [`${activity}: server CPU, s`]: (load.serverCpuMicros / 1e6) * scale,
    [`${activity}: peak RSS, MiB`]: load.peakResidentMiB,
    [`${activity}: peak RSS without mapped files, MiB`]: load.peakAnonymousMiB,
  };
}

/** Its figures are totals, so a ratio above 10 means that a cost grows faster than the data. */
export const largeValuesRow: PairRow = {
  name: "large-values",
  title: "20,000 and 2,000 values of 64 KiB on 3 members with TLS; no ratio should exceed 10",
  async open(effort) {
    const keys = effort.isQuick ? VALUES_PER_PAGE : 2_000;
    return [() => measure(10 * keys, effort), () => measure(keys, effort)];
  },
};
