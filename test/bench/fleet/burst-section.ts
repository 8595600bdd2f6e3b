import { connect } from "@conclave/client";
import type { ServerKind } from "../../support/member-process.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";
import { etcdServer } from "../../support/tools.ts";
import { type Figures, type PairRow, pairSection } from "../pairs/section.ts";
import { cpuMicrosOf } from "../process-cost.ts";
import type { Section } from "../section.ts";
import { buildLoadProgram, LoadProcess } from "../servers/load-process.ts";
import { start } from "../servers/runner.ts";
import { Program } from "./programs.ts";
import type { BurstKind, SenderReport } from "./sender.ts";
import type { WitnessReport } from "./witness.ts";

/** Sends a burst from a new process. */
type Send = (cluster: ProcessCluster, count: number) => Promise<SenderReport>;

function fromSdk(kind: BurstKind): Send {
  return async ({ endpoints }, count) => {
    using sender = new Program<SenderReport>("sender", [endpoints.join(), kind, `${count}`]);
    return await sender.next();
  };
}

function fromGo(valueBytes: number): Send {
  return async ({ endpoints }, count) => {
    await using sender = new LoadProcess("burst", endpoints, { count, value: valueBytes });
    return await sender.next<SenderReport>("sent");
  };
}

async function termOf({ endpoints }: ProcessCluster): Promise<number> {
  await using client = await connect(endpoints, { timeout: "30s" });
  return (await client.admin.status()).raftTerm;
}

async function measure(
  kind: ServerKind,
  members: 1 | 3,
  send: Send,
  count: number,
): Promise<Figures> {
  await using cluster = await start({ members }, kind);
  const cpuMicros = () => cluster.members.reduce((sum, { pid }) => sum + cpuMicrosOf(pid), 0);
  using witness = new Program<WitnessReport>("witness", [cluster.endpoints.join()]);
  await witness.next();
  const termBefore = await termOf(cluster);
  await witness.ask();
  const [startedMs, microsBefore] = [performance.now(), cpuMicros()];
  const sent = await send(cluster, count).catch((error: unknown) => {
    if (members === 1) throw error;
    console.error(`the burst did not complete on ${kind}:`, error);
    return null;
  });
  const [tookMs, micros] = [performance.now() - startedMs, cpuMicros() - microsBefore];
  const { renewalMs, lockMs, failures } = await witness.ask();
  const missing = Number.POSITIVE_INFINITY;
  return {
    "time, s": sent === null ? missing : tookMs / 1_000,
    "members' CPU time, s": micros / 1e6,
    "requests that failed": sent?.failed ?? missing,
    "sender's sessions lost": sent === null ? missing : Number(sent.isLost),
    elections: (await termOf(cluster)) - termBefore,
    "witness: slowest renewal, ms": renewalMs,
    "witness: slowest lock, ms": lockMs,
    "witness: failures": failures,
  };
}

function row(name: string, what: string, fullCount: number, send: Send): PairRow {
  return {
    name,
    title: `${fullCount.toLocaleString("en")} ${what}`,
    async open({ isQuick }) {
      // The first use of the Go program compiles it, which must not count as part of a burst.
      buildLoadProgram();
      const count = isQuick ? fullCount / 200 : fullCount;
      const run = (kind: ServerKind) => () => measure(kind, isQuick ? 1 : 3, send, count);
      return [run("conclave"), run("etcd")];
    },
  };
}

export const burstSection: Section = pairSection({
  name: "bursts",
  title: "Bursts",
  notes: [
    "Three members. One client with a session starts all its requests at once, through the SDK or through etcd's Go client, which uses one",
    "connection. A witness in another process renews a lease and acquires a free lock every 50 ms. The clients share the cores with the members.",
    "Values are one repeated letter. There is one round.",
  ],
  contestants: ["Conclave", "etcd"],
  needs: etcdServer,
  isFixed: true,
  rows: [
    row("burst-gets", "gets", 200_000, fromSdk("gets")),
    row("burst-puts", "puts", 200_000, fromSdk("puts")),
    row("burst-locks", "lock requests", 200_000, fromSdk("locks")),
    row("burst-large-puts", "puts of 1 MB", 600, fromSdk("large-puts")),
    row("burst-go-puts", "puts, Go", 200_000, fromGo(256)),
    row("burst-go-large-puts", "puts of 1 MB, Go", 600, fromGo(1_000_000)),
  ],
});
