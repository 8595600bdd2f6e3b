import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Sdk from "@conclave/client";
import { releaseFolder } from "../../support/built-release.ts";
import { lockRow, newName, TTL_MS } from "../locks/rows.ts";
import { conclave, loadOf, redlock } from "../sdk/libraries.ts";
import type { Load, Row } from "../sdk/row.ts";
import type { Target } from "./report.ts";

/** The release with which handovers are compared. */
export const RELEASE = "384c1d0a";
const HANDOVER_NAME = "bench/handover";

export type ClusterRow = Row & { readonly target?: Target };

let grantedAtMs = 0;
const noteGrant = async (): Promise<void> => {
  grantedAtMs = performance.now();
};
/** 25 locks per second, each timed until its body starts. */
const paced = { tasks: 1, intervalMs: 40, timedUntilMs: () => grantedAtMs };

async function releasedSdk(address: string): Promise<Load> {
  const entry = join(releaseFolder(RELEASE), "packages/client/dist/index.js");
  const sdk: typeof Sdk = await import(pathToFileURL(entry).href);
  const client = await sdk.connect(address.split(","));
  const operate = () => client.locks.request(HANDOVER_NAME, async () => void (await null));
  return loadOf(operate, () => client.close());
}

/**
 * Contenders that split the servers among them keep their parts until they give up, so unlimited retries would stall for the TTL.
 * Each attempt therefore has redlock's default number of retries.
 */
const contendingRedlock = redlock(
  (locks) => async () => {
    let hasRun = false;
    const body = async () => {
      hasRun = true;
    };
    while (!hasRun) {
      await locks.using([HANDOVER_NAME], TTL_MS, body).catch((error: Error) => {
        if (error.name !== "ExecutionError") throw error;
      });
    }
  },
  10,
);

const handover = lockRow(
  { name: "handovers", title: "Handovers per second among four processes", tasks: 1, processes: 4 },
  () => HANDOVER_NAME,
);

/** The first row needs servers that have not run another. */
export const clusterRows: readonly ClusterRow[] = [
  {
    ...lockRow(
      { name: "acquire-new", title: "Median ms to acquire at 25 locks/s, new cluster", ...paced },
      newName,
      noteGrant,
    ),
    isCold: true,
    target: { is: "≤", bound: 1, of: "etcd" },
  },
  {
    ...lockRow({ name: "cycles", title: "Lock cycles per second, one task", tasks: 1 }, newName),
    target: { is: "≥", bound: 0.5, of: "redlock" },
  },
  {
    name: "cycles-background",
    title: "Lock cycles per second, one task, `releaseInBackground`",
    tasks: 1,
    libraries: {
      conclave: conclave(
        (client) => () =>
          client.locks.request(newName(), { releaseInBackground: true }, async () => {
            await null;
          }),
      ),
    },
  },
  {
    ...lockRow(
      { name: "cycles-64", title: "Lock cycles per second, 64 tasks", tasks: 64 },
      newName,
    ),
    target: { is: "≥", bound: 1, of: "redlock" },
  },
  {
    ...handover,
    libraries: { ...handover.libraries, redlock: contendingRedlock, release: releasedSdk },
    target: { is: "≥", bound: 2, of: RELEASE },
  },
  {
    ...lockRow(
      {
        name: "acquire-warm",
        title: "Median ms to acquire at 25 locks/s, after a warm-up",
        ...paced,
      },
      newName,
      noteGrant,
    ),
    target: { is: "≤", bound: 0.7, of: "etcd" },
  },
];
