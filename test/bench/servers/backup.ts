import { backup } from "./rows/backup.ts";
import { serverSection } from "./section.ts";

export const backupSection = serverSection({
  name: "backup",
  title: "Backup under load",
  notes: [
    [
      "Sixteen callers write continuously to a store of a million keys, first alone, then while `etcdctl snapshot save` writes all of it to the",
      "server's own disk. `etcdctl` shares the cores with the callers, and runs twice: at their priority, and with `nice -n 19`.",
      "The first run also measures how long the callers wait for `etcdctl`. The second is closer to a backup taken from another machine.",
      "The puts stay in the history, so the faster server has more records to save.",
    ].join("\n"),
  ],
  rows: [backup],
});
