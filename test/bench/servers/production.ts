import type { Section } from "../section.ts";
import { sizeDrawing } from "./drawings.ts";
import { FIRST_WARM_UP_FACTOR, productionRows, putRows } from "./rows/production.ts";
import { serverSection } from "./section.ts";

/** The servers stay warm between rounds, so a round only has to warm up its new connections. */
const WARM_UP_SHARE = 1 / 4;

const section = serverSection({
  name: "production",
  title: "Requests in a production configuration",
  notes: [
    [
      "Conclave and etcd run with the same flags: three members, TLS to clients and between members, an hour of history, and a quota of 8 GiB.",
      "Up to six of etcd's Go clients log in with the password of an ordinary user, and send their requests to all members in turn.",
      "Values are random bytes that differ in every put. Only the listing reads JSON, in the format of the SDK's registrations.",
    ].join("\n"),
    [
      "A guarded update is a transaction that compares the key's revision, as in Kubernetes. Its callers wait if a watcher falls 500 events behind.",
      `Each row has new clusters, which first run its workload for ${FIRST_WARM_UP_FACTOR} times the warm-up. A warm-up or a round of puts ends early after 512 MiB, so that`,
      "the history fits the quota. The next round starts when the servers are idle. No request may fail.",
    ].join("\n"),
    "Pairs of figures are Conclave : etcd. A linked workload has a chart of its latencies.",
  ],
  rows: productionRows,
  overview: {
    file: "production-value-size.svg",
    title: "The rate of puts relative to etcd, by value size",
    draw: (results) => sizeDrawing(putRows, results),
  },
});

export const productionSection: Section = {
  ...section,
  run({ effort, ...order }) {
    const warmUpMs = effort.warmUpMs * WARM_UP_SHARE;
    return section.run({ ...order, effort: { ...effort, warmUpMs } });
  },
};
