import { setTimeout as sleep } from "node:timers/promises";
import { seededPrng } from "@conclave/base";
import { connect } from "@conclave/client";
import { TTL_MS } from "../locks/rows.ts";
import { loadOf } from "../sdk/libraries.ts";
import type { Load, Row } from "../sdk/row.ts";

export const CLIENTS = 20;
export const SECTION_MS = 10;
export const REQUESTS_PER_SECOND = 300;
export const TIMEOUT_MS = 250;
/** How long requests arrive in one unit of work. */
export const SALE_MS = 4_000;
/** redlock has no timeout, so it spreads this many retries over that time. */
export const REDLOCK_RETRIES = 3;
/** Every waiter needs its own. The server allows 100. */
const POSTGRES_CONNECTIONS = 95;
const NAME = "bench/sale";

/** The clients of one library. */
interface Shop {
  /** Runs a section under the lock. @returns false if the timeout has passed instead */
  request(client: number): Promise<boolean>;
  close(): unknown;
}

/** @param timeoutMs null for patient callers */
type OpenShop = (address: string, timeoutMs: number | null) => Promise<Shop>;

const section = (): Promise<true> => sleep(SECTION_MS, true);

const falseIf =
  (isTimeout: (error: NodeJS.ErrnoException) => boolean) =>
  (error: NodeJS.ErrnoException): false => {
    if (isTimeout(error)) return false;
    throw error;
  };

const SHOPS: Readonly<Record<string, OpenShop>> = {
  async conclave(address, timeoutMs) {
    const connecting = Array.from({ length: CLIENTS }, () => connect(address.split(",")));
    const clients = await Promise.all(connecting);
    const options = { timeout: timeoutMs ?? undefined };
    const onError = falseIf(({ code }) => code === "TIMEOUT");
    return {
      request: (at) => clients[at]!.locks.request(NAME, options, section).catch(onError),
      close: () => Promise.all(clients.map((client) => client.close())),
    };
  },

  async redlock(address, timeoutMs) {
    const { Redis } = await import("ioredis");
    const { default: Redlock } = await import("redlock");
    const connections = Array.from({ length: CLIENTS }, () =>
      address.split(",").map((each) => new Redis(`redis://${each}`)),
    );
    const retryDelay = Math.floor(TIMEOUT_MS / REDLOCK_RETRIES);
    const settings = { retryCount: REDLOCK_RETRIES, retryDelay, retryJitter: 5 };
    const locks = connections.map((servers) => new Redlock(servers, settings));
    const onError = falseIf(({ name }) => name === "ExecutionError");
    // Contenders that split the servers keep their parts until they give up, so a patient one
    // starts again instead of retrying for ever.
    const request = async (at: number): Promise<boolean> =>
      (await locks[at]!.using([NAME], TTL_MS, section).catch(onError)) ||
      (timeoutMs === null && (await request(at)));
    return { request, close: () => connections.flat().map((each) => each.disconnect()) };
  },

  async postgres(connectionString, timeoutMs) {
    const { default: pg } = await import("pg");
    const options = `-c lock_timeout=${timeoutMs ?? 0}`;
    const pool = new pg.Pool({
      connectionString,
      options,
      max: POSTGRES_CONNECTIONS,
      idleTimeoutMillis: 0,
    });
    const request = async (): Promise<boolean> => {
      const connection = await pool.connect();
      try {
        // A lock of the session would stay if it were granted just as the timeout ends.
        await connection.query("begin; select pg_advisory_xact_lock(1)");
        return await section();
      } finally {
        await connection.query("rollback");
        connection.release();
      }
    };
    const onError = falseIf(({ code }) => code === "55P03");
    return { request: () => request().catch(onError), close: () => pool.end() };
  },
};

/** Sends requests at random times, whether or not the earlier ones have ended. @returns the sections */
async function runSale(shop: Shop): Promise<number> {
  const prng = seededPrng(1);
  const intervalMs = (): number =>
    (-Math.log((prng.nextUint32() + 1) / 2 ** 32) * 1_000) / REQUESTS_PER_SECOND;
  const requests: Promise<boolean>[] = [];
  const startMs = performance.now();
  for (let atMs = 0; atMs < SALE_MS; atMs += intervalMs()) {
    const earlyMs = startMs + atMs - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    requests.push(shop.request(prng.nextUint32() % CLIENTS));
  }
  return (await Promise.all(requests)).filter(Boolean).length;
}

function librariesOf(
  timeoutMs: number | null,
  operate: (shop: Shop, task: number) => Promise<unknown>,
): Row["libraries"] {
  const loadWith =
    (open: OpenShop) =>
    async (address: string): Promise<Load> => {
      const shop = await open(address, timeoutMs);
      return loadOf((task) => operate(shop, task), shop.close);
    };
  return Object.fromEntries(Object.entries(SHOPS).map(([name, open]) => [name, loadWith(open)]));
}

export const overloadRows: readonly Row[] = [
  {
    name: "patient",
    title: "Patient callers, each with one request at a time",
    tasks: CLIENTS,
    libraries: librariesOf(null, (shop, task) => shop.request(task)),
  },
  {
    name: "sale",
    title: `${REQUESTS_PER_SECOND} requests per second, with a timeout of ${TIMEOUT_MS} ms`,
    tasks: 1,
    libraries: librariesOf(TIMEOUT_MS, runSale),
  },
];
