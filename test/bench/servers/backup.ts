import { backup } from "./rows/backup.ts";
import { serverSection } from "./section.ts";

export const backupSection = serverSection({
  name: "backup",
  title: "Backup under load",
  notes: [
    [
      "Sixteen callers write continuously to a store of a million keys, first alone, then while `etcdctl snapshot save` writes all of it to the",
      "server's own disk. `etcdctl` shares the cores with the callers.",
    ].join("\n"),
  ],
  rows: [backup],
  omitted: [
    "saveMillion",
    "growth",
    "cpu",
    "saveNice",
    "saveMillionNice",
    "duringNice",
    "rateNice",
    "growthNice",
    "cpuNice",
  ],
});
