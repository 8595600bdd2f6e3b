import { backup } from "./rows/backup.ts";
import { serverSection } from "./section.ts";

export const backupSection = serverSection({
  name: "backup",
  title: "A backup under load, beside etcd",
  notes: [
    [
      "Sixteen callers put without a pause into a store of a million keys, first alone, then while `etcdctl snapshot save` writes all of it to the",
      "disk that the server uses, too. `etcdctl` runs twice: with the priority of the callers, with whom it shares the cores, and with `nice -n 19`.",
      "The first run also measures how long the callers wait for `etcdctl`. The second is nearer to a backup that another machine takes.",
      "The puts stay in the history, so the faster server has more pairs to save. The goal for the p99 counts as missed if one round misses it.",
    ].join("\n"),
  ],
  rows: [backup],
});
