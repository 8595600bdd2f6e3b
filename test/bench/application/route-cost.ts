import assert from "node:assert/strict";
import { Agent, get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { RunningCommand } from "../../support/run-command.ts";
import { conclaveServer, redisServer } from "../../support/tools.ts";
import { member, redis } from "../sdk/servers.ts";
import type { Effort } from "../section.ts";
import { median } from "../statistics.ts";
import type { Mode } from "./route.ts";
import type { Table } from "./table.ts";

const program = fileURLToPath(new URL("route.ts", import.meta.url));
const AWAITS = [0, 100, 1_000];
const CONNECTIONS = 16;
/** Short runs alternate often, so that a change in the machine's speed affects all modes alike. */
const REQUESTS = 200;
const RUNS_PER_ROUND = 5;
const WARM_UP_RUNS = 15;

const TITLES: Record<Mode, string> = {
  plain: "without the SDK",
  leading: "while leading",
  lock: "a lock for each request",
  redlock: "redlock for each request",
};

async function startRoute(mode: Mode, address = "") {
  const server = new RunningCommand(process.execPath, [program, mode, address]);
  process.once("exit", () => server.kill("SIGKILL"));
  const url = (await server.waitForOutput(/\n/, 120_000)).trim();
  const agent = new Agent({ keepAlive: true });
  const ask = async (path: string) => {
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      get(url + path, { agent }, resolve).on("error", reject),
    );
    const body = await text(response);
    assert.equal(response.statusCode, 200, body);
    return Number(body);
  };
  return {
    mode,
    /** The server's CPU time for each request, in µs. */
    async measure(awaits: number, requests: number): Promise<number> {
      const before = await ask("/cpu");
      let left = requests;
      const send = async () => {
        while (left-- > 0) assert.equal(await ask(`/work/${awaits}`), awaits);
      };
      await Promise.all(Array.from({ length: CONNECTIONS }, send));
      return ((await ask("/cpu")) - before) / requests;
    },
    async stop(): Promise<void> {
      agent.destroy();
      await server[Symbol.asyncDispose]();
    },
  };
}

export async function routeCost({ rounds, isQuick }: Effort): Promise<Table> {
  await using conclave = await member("conclave", conclaveServer)();
  await using cache = await redis("everysec")();
  assert(conclave !== null, "the server is not built");
  const routes = await Promise.all([
    startRoute("plain"),
    startRoute("leading", conclave.address),
    startRoute("lock", conclave.address),
    ...(redisServer.present ? [startRoute("redlock", cache?.address)] : []),
  ]);
  try {
    const samples = AWAITS.map(() => routes.map((): number[] => []));
    const runs = isQuick ? 1 : rounds * RUNS_PER_ROUND;
    for (let run = isQuick ? 0 : -WARM_UP_RUNS; run < runs; run += 1) {
      for (const [row, awaits] of AWAITS.entries()) {
        // Each mode is the first in turn, so that its place in the order does not bias it.
        for (const at of routes.keys()) {
          const column = (at + run + WARM_UP_RUNS) % routes.length;
          const micros = await routes[column]!.measure(awaits, isQuick ? CONNECTIONS : REQUESTS);
          if (run >= 0) samples[row]![column]!.push(micros);
        }
      }
    }
    const costs = samples.map((row) => row.map(median));
    return {
      method:
        `A Fastify route awaits a resolved promise in a loop, for ${CONNECTIONS} connections. Each lock has a new name, and its callback reads the signal.\n` +
        `Only the application's process is counted, in ${runs} runs of ${REQUESTS} requests.`,
      heading: ["CPU per request, µs (ratio)", ...routes.map(({ mode }) => TITLES[mode])],
      rows: costs.map((row, at) => [
        `${AWAITS[at]!.toLocaleString("en")} awaits`,
        ...row.map((micros) => `${Math.round(micros)} (${(micros / row[0]!).toFixed(1)})`),
      ]),
    };
  } finally {
    await Promise.all(routes.map((route) => route.stop()));
  }
}
