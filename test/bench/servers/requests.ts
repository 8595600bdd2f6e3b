import { h2loadRows } from "./rows/h2load.ts";
import { httpRows } from "./rows/http.ts";
import { requestRows } from "./rows/requests.ts";
import { serverSection } from "./section.ts";

export const requestsSection = serverSection({
  name: "requests",
  title: "Requests compared with etcd",
  notes: [
    [
      "etcd's own Go client puts the same load on both servers: 16-byte keys, 256-byte values, and connections spread evenly over the members.",
      "Both servers sync every write to disk before they respond. Pairs of figures are Conclave : etcd. A linked workload has a chart",
      "of its latencies.",
    ].join("\n"),
    [
      "The Go client shares the machine's cores, which limits the ratios: see [the baseline](inside/decisions.md#where-the-time-goes).",
      "`h2load` repeats one request and uses almost no CPU, so its rows show the servers alone.",
    ].join("\n"),
  ],
  rows: [...requestRows, ...h2loadRows, ...httpRows],
});
