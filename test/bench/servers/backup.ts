import { backup } from "./rows/backup.ts";
import { serverSection } from "./section.ts";

export const backupSection = serverSection({
  name: "backup",
  title: "Backup under load",
  notes: [
    [
      "Sixteen callers write continuously to a store of a million keys, first alone, then while `etcdctl snapshot save` writes all of it to the",
      "server's own disk. `etcdctl` shares the cores with the callers. With `nice -n 19`, it is closer to a backup taken from another machine.",
      "The puts stay in the history, so the faster server has more records to save.",
    ].join("\n"),
  ],
  rows: [backup],
  omitted: ["growth", "cpu", "saveMillionNice", "growthNice", "cpuNice"],
});
