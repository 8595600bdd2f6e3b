import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Sdk from "@conclave/client";
import { connect } from "@conclave/client";
import { releaseFolder } from "../../support/built-release.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import { lockRow, newName, TTL_MS } from "../locks/rows.ts";
import { conclave, loadOf, redlock, uniqueName } from "../sdk/libraries.ts";
import type { Load, Row } from "../sdk/row.ts";
import type { Target } from "./report.ts";

const HANDOVER_NAME = "bench/handover";

export type ClusterRow = Row & { readonly target?: Target };

let grantedAtMs = 0;
const noteGrant = async (): Promise<void> => {
  grantedAtMs = performance.now();
};
/** 25 locks per second, each timed until its body starts. */
const paced = { tasks: 1, intervalMs: 40, timedUntilMs: () => grantedAtMs };

const yieldOnce = async (): Promise<void> => {
  await null;
};

/** A row that also runs on the last release, with that release's SDK. */
function releasedRow(
  shape: Omit<Row, "libraries">,
  nextName: () => string,
  body: () => Promise<void> = yieldOnce,
  options?: Sdk.RequestOptions,
): Row {
  const prepare = (client: Sdk.Client) => () =>
    client.locks.request(nextName(), options ?? {}, body);
  const release = async (address: string): Promise<Load> => {
    const entry = join(releaseFolder(LAST_RELEASE.commit), "packages/client/dist/index.js");
    const sdk: typeof Sdk = await import(pathToFileURL(entry).href);
    const client = await sdk.connect(address.split(","));
    return loadOf(prepare(client), () => client.close());
  };
  // The other libraries have no such options.
  const others = options === undefined ? lockRow(shape, nextName, body).libraries : {};
  return { ...shape, libraries: { ...others, conclave: conclave(prepare), release } };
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

const handover = releasedRow(
  { name: "handovers", title: "Handovers per second among four processes", tasks: 1, processes: 4 },
  () => HANDOVER_NAME,
);

/** One request at a time for one name. Each of four clients has its own connections and session, like a process. */
function sharing(name: string, options: Sdk.RequestOptions, clientAt: (count: number) => number) {
  return async (address: string): Promise<Load> => {
    const clients = await Promise.all([0, 1, 2, 3].map(() => connect(address.split(","))));
    let count = 0;
    const operate = () => clients[clientAt(count++)]!.locks.request(name, options, yieldOnce);
    return loadOf(operate, () => Promise.all(clients.map((client) => client.close())));
  };
}

function retainRow(name: string, title: string, clientAt: (count: number) => number): Row {
  const lockName = uniqueName(name);
  const row = lockRow(
    { name, title: `Cycles per second with \`retain\`, ${title}`, tasks: 1 },
    () => lockName,
  );
  const libraries = {
    conclave: sharing(lockName, { retain: "1s" }, clientAt),
    unretained: sharing(lockName, {}, clientAt),
    redlock: row.libraries.redlock!,
    advisory: row.libraries.postgres!,
  };
  return { ...row, libraries };
}

/** The first row needs servers that have not run another. */
export const clusterRows: readonly ClusterRow[] = [
  {
    ...releasedRow(
      { name: "acquire-new", title: "Median ms to acquire at 25 locks/s, new cluster", ...paced },
      newName,
      noteGrant,
    ),
    isCold: true,
    target: { is: "≤", bound: 1, of: "etcd" },
  },
  {
    ...releasedRow(
      { name: "cycles", title: "Lock cycles per second, one task", tasks: 1 },
      newName,
    ),
    target: { is: "≥", bound: 0.5, of: "redlock" },
  },
  releasedRow(
    {
      name: "cycles-background",
      title: "Lock cycles per second, one task, `releaseInBackground`",
      tasks: 1,
    },
    newName,
    yieldOnce,
    { releaseInBackground: true },
  ),
  {
    ...releasedRow(
      { name: "cycles-64", title: "Lock cycles per second, 64 tasks", tasks: 64 },
      newName,
    ),
    target: { is: "≥", bound: 1, of: "redlock" },
  },
  {
    ...handover,
    libraries: { ...handover.libraries, redlock: contendingRedlock },
  },
  releasedRow(
    {
      name: "local-handovers",
      title: "Handovers per second among eight tasks of one process",
      tasks: 8,
    },
    () => HANDOVER_NAME,
    yieldOnce,
    {},
  ),
  {
    ...releasedRow(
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
  {
    ...retainRow("retain-one", "one client", () => 0),
    target: { is: "≥", bound: 10, of: "PostgreSQL" },
  },
  {
    ...retainRow("retain-mostly", "nine of ten from one client", (at) =>
      at % 10 === 9 ? 1 + (at % 3) : 0,
    ),
    target: { is: "≥", bound: 1.5, of: "redlock" },
  },
  {
    ...retainRow("retain-moving", "a different client each time", (at) => at % 4),
    target: { is: "≥", bound: 0.9, of: "without retain" },
  },
];
