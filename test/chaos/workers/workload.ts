import { seededPrng } from "@conclave/base";
import { countChecked } from "../../simulation/checks/coverage.ts";
import { placeOrders, reactToOrders } from "../../simulation/workload/orders.ts";
import { eventually } from "../../support/eventually.ts";
import type { Ledger } from "../checks/ledger.ts";
import { itemAt } from "../faults/active-fault.ts";
import { countKeys } from "../ledger.ts";
import type { ChaosProxies } from "../proxies.ts";
import { ClosingWorker } from "./closing-worker.ts";
import { PREFIX } from "./key-names.ts";
import { LeaseWorker } from "./lease-worker.ts";
import { LockWorker } from "./lock-worker.ts";
import { OrderWorker } from "./order-worker.ts";
import { RawClient } from "./raw-client.ts";
import { RawWorker } from "./raw-worker.ts";
import { SdkWriter } from "./sdk-writer.ts";
import { ServiceWorker } from "./service-worker.ts";
import { WatchWorker } from "./watch-worker.ts";
import type { RunContext, Worker } from "./worker.ts";

const STOP_TIMEOUT_MS = 20_000;
const LEASES_TIMEOUT_MS = 20_000;
const WATCH_TIMEOUT_MS = 20_000;
const SERVED_TIMEOUT_MS = 60_000;
const POLL_MS = 20;

/** All clients of a run. */
export class Workload implements AsyncDisposable {
  readonly #context: RunContext;
  /** Shared, because TLS handshakes would otherwise take most of the CPU time. */
  readonly #raw: RawClient;
  /** The writers that connect to members directly, and record each success. */
  readonly #direct: readonly Worker[];
  readonly #writers: readonly Worker[];
  readonly #watchers: readonly WatchWorker[];
  readonly #running = new Map<Worker, Promise<void>>();
  /** The time at which a watch first saw each revision. */
  readonly #seenMs = new Map<number, number>();
  /** The latest revision of each watch. */
  readonly #watchedRevisions = new Map<string, number>();

  constructor(context: RunContext, proxies: ChaosProxies) {
    this.#context = context;
    const own = (at: number): RunContext => ({
      ...context,
      prng: seededPrng(context.prng.nextUint32() + at),
    });
    const raw = new RawClient(own(0));
    this.#raw = raw;
    this.#direct = [
      ...["r1", "r2", "r3"].map((name, at) => new RawWorker(name, own(at), raw)),
      ...["s1", "s2"].map((name, at) => new SdkWriter(name, own(at))),
      new LeaseWorker("l1", own(0)),
      ...["k1", "k2"].map((name, at) => new LockWorker(name, own(at), "lock")),
      ...["e1", "e2"].map((name, at) => new LockWorker(name, own(at), "election")),
      ...["vl1", "vl2"].map((name, at) => new ServiceWorker(name, own(at), raw, "v3lock")),
      ...["ve1", "ve2"].map((name, at) => new ServiceWorker(name, own(at), raw, "v3election")),
      new ClosingWorker("c1", own(0)),
    ];
    this.#writers = [
      ...this.#direct,
      new OrderWorker("o1", own(0), placeOrders),
      new OrderWorker("o2", own(1), reactToOrders),
      ...[...proxies.running].map(([name, { url }], at) => new SdkWriter(name, own(at), url)),
    ];
    this.#watchers = [
      this.#watcher("w1", PREFIX.shared, own(0)),
      this.#watcher("w2", PREFIX.shared, own(1)),
      this.#watcher("w3", PREFIX.leased, own(2)),
      this.#watcher("w4", "", own(3)),
    ];
  }

  start(): void {
    for (const worker of [...this.#watchers, ...this.#writers]) {
      const ended = worker.run().catch((error: unknown) => {
        const reason = error instanceof Error ? error.stack : String(error);
        this.#context.fail(`${worker.name}: ${reason}`);
      });
      this.#running.set(worker, ended);
    }
  }

  seenMs(revision: number): number {
    return this.#seenMs.get(revision) ?? Number.POSITIVE_INFINITY;
  }

  /** Resolves once `count` more writes have been acknowledged. @throws Error on timeout, which makes the run inconclusive */
  async progress(count: number, timeoutMs: number): Promise<void> {
    const target = this.#acknowledged() + count;
    await eventually(
      () => {
        const have = this.#acknowledged();
        if (have < target)
          throw new Error(`inconclusive: ${have} of ${target} writes were acknowledged`);
      },
      timeoutMs,
      POLL_MS,
    );
  }

  nextWrite(timeoutMs: number): Promise<void> {
    return this.progress(1, timeoutMs);
  }

  /** V1: every client recovers, not only the cluster. */
  async allServedSince(sinceMs: number): Promise<void> {
    const { operations, holds } = this.#context;
    await eventually(
      () => {
        const successes = [
          ...operations.writes.filter((write) => write.revision > 0 && write.invokedMs > sinceMs),
          ...operations.grants.filter(({ completedMs }) => completedMs > sinceMs),
          ...holds.holds.filter(({ fromMs }) => fromMs > sinceMs),
        ];
        const served = new Set(successes.map(({ client }) => client));
        const left = this.#direct.map(({ name }) => name).filter((name) => !served.has(name));
        if (left.length > 0) throw new Error(`V1: not served after the faults ended: ${left}`);
      },
      SERVED_TIMEOUT_MS,
      POLL_MS * 5,
    );
    countChecked("recovery", this.#direct.length);
  }

  stopWriting(): void {
    for (const worker of this.#writers) worker.stop();
  }

  /** V1: every call completes. */
  async writersEnded(): Promise<void> {
    let isOver = false;
    const over = Promise.all(this.#writers.map((worker) => this.#running.get(worker)));
    void over.then(() => {
      isOver = true;
    });
    await eventually(
      () => {
        if (!isOver) throw new Error("V1: calls did not complete after the faults ended");
      },
      STOP_TIMEOUT_MS,
      POLL_MS,
    );
    countChecked("endedCalls", this.#writers.length);
  }

  /** L2: leases that are not renewed expire. */
  async leasesEnded(): Promise<void> {
    const { members, app } = this.#context.cluster;
    const { channel } = itemAt(members, 0);
    await eventually(
      async () => {
        const left = await countKeys(channel, (app.namespace ?? "") + PREFIX.leased);
        if (left > 0) throw new Error(`L2: ${left} leases did not expire`);
      },
      LEASES_TIMEOUT_MS,
      POLL_MS * 5,
    );
  }

  /** W5: every watch has received the last change in its range. */
  async watchersHaveSeen(ledger: Ledger): Promise<void> {
    for (const { name, prefix } of this.#watchers) {
      const last = ledger.findLast(({ key }) => key.startsWith(prefix))?.revision ?? 0;
      await eventually(
        () => {
          const at = this.#watchedRevisions.get(name) ?? 0;
          if (at < last) throw new Error(`W5: the watch ${name} is at revision ${at} of ${last}`);
        },
        WATCH_TIMEOUT_MS,
        POLL_MS,
      );
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async close(): Promise<void> {
    for (const worker of [...this.#writers, ...this.#watchers]) worker.stop();
    await Promise.all([...this.#running.keys()].map((worker) => worker.close?.()));
    this.#raw.close();
  }

  #watcher(name: string, prefix: string, context: RunContext): WatchWorker {
    return new WatchWorker(name, context, prefix, (revision) => {
      this.#watchedRevisions.set(name, revision);
      if (!this.#seenMs.has(revision)) this.#seenMs.set(revision, context.nowMs());
    });
  }

  #acknowledged(): number {
    return this.#context.operations.writes.filter(({ revision }) => revision > 0).length;
  }
}
