import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, op } from "@conclave/client";
import { check } from "../../simulation/checks/violation.ts";
import { eventually } from "../../support/eventually.ts";
import { Backup } from "../backup.ts";
import { ChaosCluster } from "../cluster.ts";
import { ignoreSdkErrors } from "../workers/sdk-writer.ts";
import { DEFAULT_CLUSTER, type MeasurementOptions } from "./failover.ts";

/** The leases outlast the trial, so nothing is released by expiry. */
const SESSION = { ttl: "20m", margin: "1s" } as const;
/** Only detects hangs. */
const WAIT_MS = 60_000;

/**
 * Restores the cluster while two clients contend for a lock. The backup contains a lock, a term, a registration and a job claim that
 * were released later. Checks that the clients notice, that all of these are released again, and that no fence repeats.
 * In every other trial, one member is restored only after these checks.
 * @returns for each trial, the time from when the restored members are healthy until all of that holds
 */
export async function restore(options: MeasurementOptions): Promise<readonly number[]> {
  await using cluster = await ChaosCluster.start({
    ...options,
    ...DEFAULT_CLUSTER,
    isPlain: false,
  });
  await using app = await connect(cluster.endpoints, { ...cluster.app, session: SESSION });
  await using other = await connect(cluster.endpoints, { ...cluster.app, session: SESSION });
  const fences: number[] = [];
  const served = new Set<Client>();
  let isOver = false;
  const loops = [app, other].map(async (client) => {
    for (; !isOver; await sleep(options.isBrief ? 100 : 20)) {
      const request = client.locks.request("contended", ({ fence }) => {
        fences.push(fence.revision);
        served.add(client);
      });
      await request.catch(ignoreSdkErrors);
    }
  });
  const untilBothServed = () => {
    served.clear();
    return eventually(() => check(served.size === 2, () => "a client gets no lock"), WAIT_MS);
  };

  const stallsMs: number[] = [];
  for (let trial = 0; trial < options.trials; trial += 1) {
    const name = `trial-${trial}`;
    const release = await holdEverything(app, name);
    // By default, the leases would get new IDs, and their keys would stay for the whole TTL.
    const backup = await Backup.save(cluster, ["--keep-leases"]);
    await release();
    await untilBothServed();
    const sessions = [app.session, other.session];
    const missing = trial % 2 === 0 ? cluster.members.slice(-1) : [];
    await backup.replaceCluster(missing);
    const sinceMs = performance.now();
    await using _worker = other.queue(name).work((job) => job.kv.put(`${name}-rerun`, ""));
    await untilBothServed();
    await eventually(async () => {
      const reads = ["lock", "term", "service"].map((kind) => op.getAll(`${name}-${kind}/`));
      const { results } = await other
        .txn()
        .then(...reads)
        .commit();
      const held = results.flatMap(({ items }) => items.map(({ keyText }) => keyText));
      check(held.length === 0, () => `still held after the restore: ${held}`);
      check((await other.kv.get(`${name}-rerun`)) !== null, () => "the job did not run again");
    }, WAIT_MS);
    stallsMs.push(Math.round(performance.now() - sinceMs));
    check(
      sessions.every(({ signal }) => String(signal.reason).includes("the cluster was restored")),
      () => `a client did not notice the restore: ${sessions.map(({ signal }) => signal.reason)}`,
    );
    await backup.restore(missing);
  }
  isOver = true;
  await Promise.all(loops);
  const at = fences.findIndex((fence, at) => fence <= (fences[at - 1] ?? 0));
  check(at === -1, () => `fence ${fences[at]} was issued after fence ${fences[at - 1]}`);
  return stallsMs;
}

/** @returns the function that releases the lock, the term and the registration, and completes the job */
async function holdEverything(client: Client, name: string): Promise<() => Promise<unknown>> {
  const lock = await client.locks.acquire(`${name}-lock`);
  const term = await client.election(`${name}-term`).campaign();
  const instance = await client.services.register(
    `${name}-service`,
    { addr: "app:80" },
    { drain: 0 },
  );
  const [started, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  await client.queue(name).add("job");
  const worker = client.queue(name).work(() => {
    started.resolve();
    return released.promise;
  });
  await started.promise;
  return () => {
    released.resolve();
    return Promise.all([lock.release(), term.resign(), instance.close(), worker.close()]);
  };
}
