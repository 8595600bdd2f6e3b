import { million } from "./rows/million.ts";
import { serverSection } from "./section.ts";

export const millionSection = serverSection({
  name: "million-keys",
  title: "A million keys",
  notes: [
    [
      "256 callers fill an empty store with a million 16-byte keys and 256-byte values. Then 10,000 puts are scheduled per second. Latency is measured",
      "from the scheduled time, so a stall affects every put queued behind it. Finally the server is restarted.",
    ].join("\n"),
  ],
  rows: [million],
  omitted: ["fillP99", "p999"],
});
