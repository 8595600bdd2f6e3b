import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { eventually } from "../../support/eventually.ts";
import { zookeeper } from "../../support/tools.ts";
import type { LoadSettings } from "../servers/load-process.ts";
import { start } from "../servers/runner.ts";
import { loadRun } from "./load-run.ts";
import { startOther } from "./other-server.ts";
import { type PairRow, pairSection } from "./section.ts";

/** The JVM needs a longer warm-up than Node, by this factor. */
const JAVA_WARM_UPS = 4;
const START_MS_MAX = 120_000;

/** By default, ZooKeeper syncs its log before it responds (`forceSync`). */
function commandFor(port: number, directory: string): string[] {
  const file = join(directory, "zoo.cfg");
  const place = [`dataDir=${directory}`, `clientPort=${port}`, "clientPortAddress=127.0.0.1"];
  writeFileSync(file, [...place, "maxClientCnxns=0", "admin.enableServer=false"].join("\n"));
  return ["java", "-cp", zookeeper.path, "org.apache.zookeeper.server.ZooKeeperServerMain", file];
}

/** ZooKeeper listens before it serves, and may never answer a session request that arrives in between. */
async function checkServing(endpoint: string): Promise<void> {
  const { hostname: host, port } = new URL(`tcp://${endpoint}`);
  const socket = connect({ host, port: Number(port), signal: AbortSignal.timeout(2_000) });
  socket.write("srvr");
  const answer = await text(socket);
  if (!answer.includes("Mode: standalone")) throw new Error(`ZooKeeper is not serving: ${answer}`);
}

function row(name: string, title: string, workload: string, load: LoadSettings): PairRow {
  return {
    name,
    title,
    async open(effort, keep) {
      const theirs = await startOther(keep, commandFor);
      await eventually(() => checkServing(theirs.endpoints[0] ?? ""), START_MS_MAX, 200);
      const ours = keep(await start({ members: 1 }, "conclave"));
      return [
        await loadRun(ours, workload, load, effort),
        await loadRun(theirs, `zookeeper-${workload}`, load, effort, JAVA_WARM_UPS),
      ];
    },
  };
}

export const zookeeperSection = pairSection({
  name: "zookeeper",
  title: "Comparison with ZooKeeper",
  notes: [
    "One Conclave member, and one server from Debian's ZooKeeper package. Both sync their logs before they respond. The same Go program drives Conclave with `clientv3`",
    "and ZooKeeper with `go-zookeeper`, each with its own lock recipe. A session connects, registers one ephemeral key, and closes.",
  ],
  contestants: ["Conclave", "ZooKeeper"],
  needs: zookeeper,
  isOmitted: true,
  rows: [
    row("put", "Writes of 256 bytes, 256 callers", "put", { connections: 16, callers: 256 }),
    row("put-lone", "Writes of 256 bytes, one caller", "put", { connections: 1, callers: 1 }),
    row("session", "Sessions, 16 callers", "session", { connections: 1, callers: 16 }),
    row("lock", "One lock, 8 callers", "lock", { connections: 8, callers: 8 }),
    row("locks", "64 locks, 64 callers", "locks", { connections: 16, callers: 64 }),
  ],
});
