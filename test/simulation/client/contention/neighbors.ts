/** Unusual transactions that run beside a workload, on its first key. */

import type { Client, Transaction } from "@conclave/client";
import type { Simulation } from "@conclave/testing";
import { asOtherTask } from "../../../support/other-task.ts";
import type { Workload } from "./workloads.ts";

export const FIRST_KEY = "k/0";
const SLOW_BODY_MS = 800;

export interface Scene {
  readonly sim: Simulation;
  /** A client of the workload. */
  readonly client: Client;
  /** A client that makes no other calls. */
  readonly outsider: Client;
  /** Aborts when the last call of the workload has started. */
  readonly signal: AbortSignal;
}

async function rewrite(tx: Transaction, key = FIRST_KEY): Promise<void> {
  tx.put(key, (await tx.get(key)) ?? "0");
}

const outpace = ({ kv }: Client) =>
  Promise.all([1, 2, 3].map(() => asOtherTask(() => kv.put("plain", ""))));

/** Loses its attempts before `attempt`, and then runs `step`. */
function inAttempt({ client, signal }: Scene, attempt: number, step: () => Promise<unknown>) {
  const body = async (tx: Transaction): Promise<void> => {
    await rewrite(tx);
    await tx.get("plain");
    if (tx.attempt < attempt) await Promise.all([outpace(client), client.sleep(100)]);
    if (tx.attempt === attempt) await step();
  };
  return client.transact(body, { signal });
}

const forever = (): Promise<never> => new Promise(() => {});

/** Ends the outsider in the attempt in which it has a turn. */
async function endInTurn(scene: Scene, end: () => unknown): Promise<void> {
  const step = () => Promise.all([end(), forever()]);
  inAttempt({ ...scene, client: scene.outsider }, 8, step).catch(() => {});
}

/** Each rejects if a transaction that should commit beside the workload does not. */
export const NEIGHBORS: Record<Workload["neighbor"], (scene: Scene) => Promise<unknown>> = {
  none: async () => {},
  slow: ({ client, signal }) =>
    client.transact((tx) => rewrite(tx).then(() => client.sleep(SLOW_BODY_MS)), { signal }),
  stalls: (scene) => inAttempt(scene, 2, () => scene.client.sleep("3s")),
  hung: (scene) => inAttempt(scene, 2, forever).catch(() => {}),
  awaits: (scene) => inAttempt(scene, 2, () => asOtherTask(() => scene.client.transact(rewrite))),
  /** A report that cannot commit, because it also reads the key of a plain writer. */
  async plain({ client, outsider, signal }) {
    const report = async (tx: Transaction): Promise<void> => {
      tx.put("report", (await tx.get([FIRST_KEY, "plain"])).join());
      await Promise.all([outpace(outsider), client.sleep(100)]);
    };
    await client.transact(report, { signal }).catch(() => {});
  },
  closes: (scene) => endInTurn(scene, () => scene.outsider.close()),
  dies: (scene) => endInTurn(scene, () => scene.sim.crash(scene.outsider)),
};
