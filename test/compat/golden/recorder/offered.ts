import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { offeredToday } from "../offered.ts";
import { productionMetrics } from "../production-metrics.ts";

/** Records the interfaces of a release, which later releases must keep. */
export async function recordOffered(serverPath: string, target: string): Promise<void> {
  const common = await offeredToday(join(serverPath, "../../../.."));
  const all = Object.entries(await productionMetrics(serverPath));
  const further = Object.fromEntries(all.filter(([name]) => !(name in common.metrics)));
  const offered = JSON.stringify({ ...common, productionMetrics: further }, null, 1);
  await writeFile(join(target, "offered.json"), `${offered}\n`);
}
