import { buildReleasedSdk, builtRelease, isInHistory } from "../../support/built-release.ts";
import { separateHosts } from "../../support/hosts/network.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import { conclaveServer, etcdServer, python, redisServer } from "../../support/tools.ts";
import { postgres } from "../locks/section.ts";
import { versionOf } from "../sdk/plan.ts";
import { conditions, rowTables } from "../sdk/report.ts";
import type { BenchServer, Plan } from "../sdk/row.ts";
import { type Result, runRows, withFewProcesses, withServers } from "../sdk/runner.ts";
import { floor, member, redis } from "../sdk/servers.ts";
import type { Effort, Section } from "../section.ts";
import { ROUND_TRIP_MS, roundTrips } from "./measurements.ts";
import { type Figures, type Line, rangesOf, ratiosOf, summaryOf, targetsOf } from "./report.ts";
import { type ClusterRow, clusterRows } from "./rows.ts";

const KINDS = [
  ["Conclave", "conclave"],
  ["etcd", "etcd"],
] as const;

/** V8 has optimized the members and the SDK after about this many cycles. The first row shows the time before that. */
const WARM_UP_OPERATIONS = 4_000;

const ROUND_TRIPS = {
  name: "round-trips",
  needs: "nft",
  isBetter: "less",
  title: `Round trips for a lock, client beside the leader, ${ROUND_TRIP_MS} ms between hosts`,
  target: { is: "≤", bound: 1.3 },
} as const;

const plan: Plan = {
  title: "Locks on three members",
  notes: [
    [
      "Every system has three servers, and syncs a grant to disk on a majority before it responds. Conclave and etcd are used through this SDK, with",
      "all members as endpoints. redlock uses three Redis servers with `appendfsync always`, and retries after 10 ms; it has no queue and no fence, so",
      "a holder often takes the lock again instead of handing it over. A cycle acquires a lock, yields once and releases it.",
    ].join("\n"),
  ],
  rows: clusterRows,
  contestants: [
    ...KINDS.map(([title, server]) => ({ title, library: "conclave", server })),
    { title: "redlock", library: "redlock", server: "redis" },
    { title: "without retain", library: "unretained", server: "conclave", isReference: true },
    { title: "PostgreSQL", library: "advisory", server: "postgres", isReference: true },
    { title: "floor", library: "floor", server: "floor", isReference: true },
    { title: LAST_RELEASE.version, library: "release", server: "release", isReference: true },
  ],
  servers: {
    conclave: member("conclave", conclaveServer, 3),
    etcd: member("etcd", etcdServer, 3),
    redis: redis("always", 3),
    floor: floor(3),
  },
  versions: () => ({
    etcd: versionOf(etcdServer.path, /etcd Version: (\S+)/),
    Redis: versionOf(redisServer.path, /v=(\S+)/),
  }),
};

/** The first run builds the release. */
async function release(): Promise<BenchServer | null> {
  if (!isInHistory(LAST_RELEASE.commit)) return null;
  const command = [process.execPath, await builtRelease(LAST_RELEASE.commit), "serve"];
  await buildReleasedSdk(LAST_RELEASE.commit);
  return member("conclave", conclaveServer, 3, command)();
}

/** For the smoke test, whose time goes into starting processes. The rows that keep all libraries cover the code of the others. */
function shortened(row: ClusterRow): ClusterRow {
  if (row.processes !== undefined) return withFewProcesses(row);
  return row.isCold ? row : { ...row, libraries: { conclave: row.libraries.conclave! } };
}

function lineOf(row: ClusterRow, results: readonly Result[]): Line {
  const figure = row.intervalMs === undefined ? "operationsPerSecond" : "medianMs";
  const columns = results
    .filter((result) => result.row === row)
    .map(
      ({ contestant, rounds }) => [contestant.title, rounds.map((each) => each[figure])] as const,
    );
  return { ...row, isBetter: figure === "medianMs" ? "less" : "more", figures: new Map(columns) };
}

async function roundTripFigures(effort: Effort): Promise<Figures> {
  const figures = new Map<string, number[]>();
  if (!separateHosts.present || !python.present) return figures;
  for (const [title, kind] of etcdServer.present && !effort.isQuick ? KINDS : [KINDS[0]])
    figures.set(title, await roundTrips(kind, effort));
  return figures;
}

export const clusterSection: Section = {
  name: "cluster",
  title: plan.title,
  rows: [...clusterRows, ROUND_TRIPS],
  async run({ rows, effort: given, progress }) {
    // Short rounds, because there are many contestants.
    const effort = {
      ...given,
      durationMs: given.durationMs / 2,
      ...(!given.isQuick && { warmUpOperations: WARM_UP_OPERATIONS }),
    };
    const chosen = clusterRows
      .filter(({ name }) => rows.includes(name))
      .map((row) => (effort.isQuick ? shortened(row) : row));
    const needsRelease = !effort.isQuick && chosen.some(({ libraries }) => "release" in libraries);
    const needsPostgres = chosen.some(({ libraries }) => "advisory" in libraries);
    const servers = {
      ...(needsRelease && { release }),
      ...(needsPostgres && { postgres }),
      ...plan.servers,
    };
    const results = await withServers(servers, progress, (running) =>
      runRows({ ...plan, rows: chosen }, running, effort, progress),
    );
    const others: Line[] = [];
    if (rows.includes(ROUND_TRIPS.name))
      others.push({ ...ROUND_TRIPS, figures: await roundTripFigures(effort) });
    // The two rows of the time to acquire belong together.
    const isPaced = (row: ClusterRow) => Number(row.intervalMs !== undefined);
    const ordered = chosen.toSorted((a, b) => isPaced(b) - isPaced(a));
    const lines = [...ordered.map((row) => lineOf(row, results)), ...others];
    const columns = plan.contestants
      .filter(({ isReference }) => !isReference)
      .map(({ title }) => title);
    const page = [
      `## ${plan.title}\n`,
      ...plan.notes.map((note) => `${note}\n`),
      `${conditions(plan, effort)}\n`,
      summaryOf(columns, lines),
    ].join("\n");
    const details = [
      page,
      targetsOf(columns[0]!, lines),
      ratiosOf(columns[0]!, LAST_RELEASE.version, lines),
      ...rowTables(ordered, results),
      ...others.map(rangesOf),
    ].join("\n");
    return { page, details, drawings: new Map() };
  },
};
