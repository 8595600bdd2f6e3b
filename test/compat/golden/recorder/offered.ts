import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { offeredToday } from "../offered.ts";

/** Records the interfaces of a release, which later releases must keep. */
export async function recordOffered(_serverPath: string, target: string): Promise<void> {
  const offered = JSON.stringify(await offeredToday(), null, 1);
  await writeFile(join(target, "offered.json"), `${offered}\n`);
}
