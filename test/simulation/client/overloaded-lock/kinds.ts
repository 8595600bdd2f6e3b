/** The ways in which a program can run a section under the name `stock`. */
import type { Client, LockOptions } from "@conclave/client";
import type { Redlock } from "@conclave/client/redlock";

/** One call of a program. */
export interface Request {
  readonly client: Client;
  /** The adapter of the same release as the client. */
  readonly adapter: typeof Redlock;
  /** Undefined for a patient caller. */
  readonly timeout: number | undefined;
  /** Counts the requests of all processes. */
  readonly nth: number;
  /** @param fence null if it is not known, or the holders are concurrent */
  section(fence: number | null): Promise<void>;
}

/** An adapter that gives up after the request's timeout. */
function redlockOf({ client, adapter, timeout }: Request): Redlock {
  const retries = { retryCount: 3, retryDelay: (timeout ?? 0) / 3, retryJitter: 0 };
  return new adapter([client], timeout === undefined ? { retryCount: -1 } : retries);
}

function concurrently({ client, timeout, section }: Request, options: LockOptions): Promise<void> {
  return client.locks.request("stock", { ...options, ...limitOf(timeout) }, () => section(null));
}

const limitOf = (timeout: number | undefined) => (timeout === undefined ? {} : { timeout });

export const KINDS = {
  exclusive: ({ client, timeout, section }) =>
    client.locks.request("stock", limitOf(timeout), ({ fence }) => section(fence.revision)),

  "two-names": ({ client, timeout, section }) =>
    client.locks.request(["stock", "orders"], limitOf(timeout), ({ fence }) =>
      section(fence.revision),
    ),

  delay: ({ client, timeout, section }) =>
    client.locks.request("stock", { delay: "2s", ...limitOf(timeout) }, ({ fence }) =>
      section(fence.revision),
    ),

  async timed({ client, timeout, section }) {
    const lock = await client.locks.acquireFor("stock", "10s", limitOf(timeout));
    await section(lock.fence.revision);
    await lock.release();
  },

  async campaign({ client, timeout, section }) {
    await using term = await client.election("stock").campaign(limitOf(timeout));
    await section(term.fence.revision);
  },

  "redlock-using": (request) =>
    redlockOf(request).using(["stock"], 5_000, () => request.section(null)),

  async "redlock-acquire"(request) {
    const lock = await redlockOf(request).acquire(["stock"], 5_000);
    await request.section(Number(lock.value));
    await lock.release();
  },

  "readers-and-writers": (request) =>
    concurrently(request, { mode: request.nth % 2 === 0 ? "shared" : "exclusive" }),

  semaphore: (request) => concurrently(request, { permits: 1, of: 2 }),

  "semaphore-of-ten": (request) => concurrently(request, { permits: 1, of: 10 }),
} satisfies Record<string, (request: Request) => Promise<void>>;

export type Kind = keyof typeof KINDS;

/** The kinds that admit several holders at a time. */
export const HOLDERS_MAX: Readonly<Partial<Record<Kind, number>>> = {
  "readers-and-writers": Infinity,
  semaphore: 2,
  "semaphore-of-ten": 10,
};

export const CONCURRENT_KINDS = Object.keys(HOLDERS_MAX) as readonly Kind[];
