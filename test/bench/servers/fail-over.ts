import { failOver } from "./rows/fail-over.ts";
import { serverSection } from "./section.ts";

export const failOverSection = serverSection({
  name: "fail-over",
  title: "Leader failover",
  notes: [
    [
      "Eight writers are connected to all members, and start a put every 20 ms. After a SIGKILL to the leader, the table shows the time until a new put",
      "succeeds. After a SIGTERM, it shows the longest time without a response.",
    ].join("\n"),
  ],
  rows: [failOver],
});
