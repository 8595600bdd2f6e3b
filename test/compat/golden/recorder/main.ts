import { join } from "node:path";
import { recordAlone } from "./alone.ts";
import { recordBackups } from "./backups.ts";
import { recordCluster } from "./cluster.ts";
import { recordOffered } from "./offered.ts";
import { recordSdkKeys } from "./sdk-keys.ts";

const [checkout = "", target = "", ...parts] = process.argv.slice(2);
const recordings = {
  alone: recordAlone,
  cluster: recordCluster,
  backups: recordBackups,
  offered: recordOffered,
  sdk: recordSdkKeys,
};

for (const [name, record] of Object.entries(recordings)) {
  if (parts.includes(name)) await record(join(checkout, "packages/server/dist/cli.js"), target);
}
process.exit();
