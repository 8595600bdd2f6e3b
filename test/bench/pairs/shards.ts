import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, type Shard } from "@conclave/client";
import type { Deployment, ServerKind } from "../../support/server-process.ts";
import { cpuMicrosOf } from "../process-cost.ts";
import { installedServers, start } from "../servers/runner.ts";
import { type Figures, type PairRow, pairSection } from "./section.ts";

const SHARDS_PER_WORKER = 100;
const SETTLE_LIMIT_MS = 120_000;

/** Workers in this process, each with its own connection and session. It fails if a shard has two bodies at once. */
class Fleet {
  /** How long each shard that changed hands was without a body, ms. */
  readonly gapsMs: number[] = [];
  readonly #count: number;
  readonly #sizes = new Map<Client, number>();
  readonly #running = new Set<string>();
  readonly #endedMs = new Map<string, number>();
  #error: unknown = null;
  #lastStartMs = 0;

  constructor(count: number) {
    this.#count = count;
  }

  join(client: Client): void {
    const onError = (error: unknown) => {
      this.#error ??= error;
    };
    this.#sizes.set(client, 0);
    const shards = client.shards("feeds", { count: this.#count });
    shards.run((shard) => this.#own(client, shard), { onError }).catch(onError);
  }

  async leave(client: Client): Promise<void> {
    await client.close({ grace: "10s" });
    this.#sizes.delete(client);
  }

  /** The time from `change` until the last shard has started and the fleet is balanced, ms. */
  async settle(change: () => unknown): Promise<number> {
    const startMs = performance.now();
    this.gapsMs.length = 0;
    await change();
    const share = this.#count / this.#sizes.size;
    const isEven = () => [...this.#sizes.values()].every((size) => Math.abs(size - share) < 1);
    while (this.#error === null && (this.#running.size < this.#count || !isEven())) {
      if (performance.now() - startMs > SETTLE_LIMIT_MS) {
        throw new Error(`shards did not settle; the workers own ${[...this.#sizes.values()]}`);
      }
      await sleep(10);
    }
    if (this.#error !== null) throw this.#error;
    return this.#lastStartMs - startMs;
  }

  async #own(client: Client, { id, signal }: Shard): Promise<void> {
    if (this.#running.has(id)) throw new Error(`shard ${id} has two owners`);
    this.#lastStartMs = performance.now();
    if (this.#endedMs.has(id)) this.gapsMs.push(this.#lastStartMs - this.#endedMs.get(id)!);
    this.#running.add(id);
    this.#sizes.set(client, this.#sizes.get(client)! + 1);
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    this.#sizes.set(client, this.#sizes.get(client)! - 1);
    this.#running.delete(id);
    this.#endedMs.set(id, performance.now());
  }
}

let groups = 0;

async function measure(server: Deployment, workers: number, idleMs: number): Promise<Figures> {
  const namespace = `${++groups}/`;
  const connecting = Array.from({ length: workers + 1 }, () =>
    connect(server.endpoints, { namespace }),
  );
  const clients = await Promise.all(connecting);
  const [joiner, ...first] = clients as [Client, ...Client[]];
  const revision = async () => (await joiner.kv.getAll({ key: "none" })).revision;
  const cpuMs = () => cpuMicrosOf(server.members[0]!.pid) / 1_000;
  try {
    const fleet = new Fleet(workers * SHARDS_PER_WORKER);
    const settleMs = await fleet.settle(() => first.map((client) => fleet.join(client)));
    await sleep(idleMs);
    const busyMs = cpuMs();
    await sleep(idleMs);
    const idleCpu = ((cpuMs() - busyMs) / idleMs) * 1_000;
    const before = await revision();
    const joinMs = await fleet.settle(() => fleet.join(joiner));
    const joinGapMs = Math.max(...fleet.gapsMs);
    const joinWrites = (await revision()) - before;
    await fleet.settle(() => fleet.leave(joiner));
    return {
      "startup, ms": settleMs,
      "idle server CPU, ms/s": idleCpu,
      "join, ms": joinMs,
      "join, write transactions": joinWrites,
      "join, longest gap, ms": joinGapMs,
      "leave, longest gap, ms": Math.max(...fleet.gapsMs),
    };
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
}

function row(kind: ServerKind): PairRow {
  return {
    name: `shards-${kind}`,
    title: `Shards on ${kind === "etcd" ? "etcd" : "Conclave"}`,
    async open({ isQuick, durationMs }, keep) {
      const server = keep(await start({ members: 1 }, kind));
      const run = (workers: number) => () => measure(server, workers, durationMs);
      return isQuick ? [run(4), run(2)] : [run(100), run(10)];
    },
  };
}

export const shardsSection = pairSection({
  name: "shards",
  title: "Shards",
  notes: [
    "All workers run in one process, each with its own connection, on one member. They start together; then one more joins, and leaves gracefully.",
    "A gap is the time from the end of a shard's body to the start of the next one. The larger group has 100 times as many shards × workers.",
  ],
  contestants: ["10,000 shards on 100 workers", "1,000 on 10"],
  rows: installedServers().map(row),
});
