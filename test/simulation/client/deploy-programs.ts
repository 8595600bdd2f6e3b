/** The programs of the deploy table, and what a deploy does to one of them. */
import { deferred } from "@conclave/base";
import type { Client } from "@conclave/client";
import type { Simulation } from "@conclave/testing";

export const GRACE_MS = 2_000;
const SECTION_MS = 900;
/** From the start of the program to the start of the shutdown. */
const DEPLOY_AFTER_MS = 200;

export interface Signals {
  readonly signal: AbortSignal;
  readonly lost: AbortSignal;
}

export type Body = (signals: Signals) => Promise<void>;

interface Holder {
  start(client: Client, body: Body): Promise<unknown>;
  /** The state of its job. A job that is left `running` counts as a crash. */
  stored?(client: Client): Promise<string>;
}

async function storedRun(client: Client): Promise<string> {
  const { items } = await client.kv.getAll({ prefix: "" });
  return JSON.parse(items.find(({ text }) => text.includes('"state"'))!.text).state;
}

async function storedQueueJob(client: Client): Promise<string> {
  const counts = Object.entries(await client.queue("jobs").counts());
  const [state] = counts.find(([, count]) => count > 0) ?? ["done"];
  return state === "waiting" || state === "delayed" ? "due" : state;
}

const { signal: never } = new AbortController();

export const HOLDERS = {
  request: { start: (_, body) => body({ signal: never, lost: never }) },
  lock: { start: (client, body) => client.locks.request("outer", body) },
  leader: { start: (client, body) => client.election("relay").lead(body) },
  shard: { start: (client, body) => client.shards("feeds", { count: 1 }).run(body, { settle: 0 }) },
  once: { start: (client, body) => client.once("job", body), stored: storedRun },
  schedule: {
    start: (client, body) =>
      client.schedule("job", "0 3 1 1 *", body, { timezone: "UTC" }).runNow(),
    stored: storedRun,
  },
  queue: {
    async start(client, body) {
      await client.queue("jobs").add(1);
      client.queue("jobs").work(body, { retries: 0 });
    },
    stored: storedQueueJob,
  },
} satisfies Record<string, Holder>;

interface Steps {
  /** One section under the holder itself. */
  work(): Promise<void>;
  /** One section under another lock. */
  locked(name: string): Promise<void>;
  /** The same, with a lock from `acquire`. */
  acquired(name: string): Promise<void>;
  /** The same steps, but each section ends with a request for a second lock. */
  withLedger(): Steps;
  sleep(durationMs: number): Promise<void>;
}

type Activity = (steps: Steps, isLast: boolean) => Promise<unknown>;

/** What a program does for each of its items. */
export const ACTIVITIES = {
  works: ({ work }) => work(),
  "takes locks": ({ locked }) => locked("account"),
  // The grace period ends in the second pause.
  "pauses between locks": ({ locked, sleep }, isLast) =>
    locked("account").then(() => sleep(isLast ? 0 : 250)),
  "skips refused locks": ({ locked, sleep }) => locked("account").catch(() => sleep(50)),
  "waits for a lock": ({ locked }, isLast) => (isLast ? locked("taken") : Promise.resolve()),
} satisfies Record<string, Activity>;

/** Activities whose sections are opened by `acquire` or need a second lock. */
export const NESTED_ACTIVITIES = {
  acquires: ({ acquired }) => acquired("account"),
  "acquires, then locks": ({ withLedger }) => withLedger().acquired("account"),
  "requests, then locks": ({ withLedger }) => withLedger().locked("account"),
} satisfies Record<string, Activity>;

/**
 * The signal that is checked before each section: the holder's `signal` or `lost`, which is also
 * passed to the lock request, or the `signal` of the section's own lock.
 */
export const CHECKS = ["none", "signal", "lost", "inner"] as const;

export interface Cell {
  readonly holder: keyof typeof HOLDERS;
  readonly activity: keyof typeof ACTIVITIES | keyof typeof NESTED_ACTIVITIES;
  readonly check: (typeof CHECKS)[number];
  /** Whether the whole program can finish within the grace period. */
  readonly fits: boolean;
}

export interface Outcome {
  /** The sections that began and did not end, counted from 1. */
  readonly cut: readonly number[];
  readonly isComplete: boolean;
  /** Null if the holder has no job. */
  readonly stored: string | null;
  /** From the start of the shutdown until the client has closed. */
  readonly closedMs: number;
}

/** What starts a program and shuts it down. */
export interface Host {
  readonly client: Client;
  start(body: Body): Promise<unknown>;
  /**
   * @param finishRequests waits as an HTTP server does when it closes
   * @param onEnd to be called when the program's database closes, or else its process ends
   */
  close(finishRequests: () => Promise<void>, onEnd: () => void): Promise<void>;
}

/** The recordings lack `closeOnSignals`, which waits for requests through `afterDrain`. */
export function plainHost(client: Client, { holder }: Pick<Cell, "holder">): Host {
  return {
    client,
    start: (body) => HOLDERS[holder].start(client, body),
    close: (afterDrain, onEnd) => client.close({ grace: GRACE_MS, afterDrain }).then(onEnd),
  };
}

/** Runs the program of a cell, and shuts it down. */
export async function deploy(
  sim: Simulation,
  host: Host,
  other: Client,
  { holder, activity, check, fits }: Cell,
): Promise<Outcome> {
  const { client } = host;
  const { stored }: Holder = HOLDERS[holder];
  const itemCount = fits ? 2 : 10;
  const open = new Set<number>();
  let isComplete = false;
  const sleep = (durationMs: number) => client.sleep(durationMs);
  const stepsOf = (item: number, signals: Signals, hasLedger = false): Steps => {
    const signal = check === "signal" || check === "lost" ? signals[check] : undefined;
    const options = signal ? { signal } : {};
    const section = async (checked: AbortSignal | undefined) => {
      checked?.throwIfAborted();
      open.add(item);
      await sleep(SECTION_MS);
      if (hasLedger) await client.locks.request("ledger", options, () => {});
      open.delete(item);
      isComplete = item === itemCount;
    };
    const locked = (name: string) =>
      client.locks.request(name, options, (lock) =>
        section(check === "inner" ? lock.signal : signal),
      );
    const acquired = async (name: string) => {
      await using lock = await client.locks.acquire(name, options);
      await section(check === "inner" ? lock.signal : signal);
    };
    const withLedger = () => stepsOf(item, signals, true);
    return { work: () => section(signal), locked, acquired, withLedger, sleep };
  };

  const taken = activity === "waits for a lock" ? await other.locks.acquire("taken") : null;
  const act: Activity = { ...ACTIVITIES, ...NESTED_ACTIVITIES }[activity];
  const started = deferred<void>();
  const ended = host
    .start(async (signals) => {
      started.resolve();
      for (let item = 1; item <= itemCount; item += 1) {
        await act(stepsOf(item, signals), item === itemCount);
      }
    })
    .catch(started.reject);
  await started.promise;
  await sleep(DEPLOY_AFTER_MS);

  if (fits)
    void other.sleep(GRACE_MS / 4).then(
      () => taken?.release(),
      () => {},
    );
  const finishRequests = async () => {
    if (holder === "request") await Promise.race([ended, sim.sleep(GRACE_MS)]);
  };
  const startedMs = sim.nowMs;
  const atEnd = deferred<Pick<Outcome, "cut" | "isComplete">>();
  await host.close(finishRequests, () => atEnd.resolve({ cut: [...open], isComplete }));
  const closedMs = sim.nowMs - startedMs;
  const outcome = { ...(await atEnd.promise), closedMs, stored: (await stored?.(other)) ?? null };
  await other.close();
  return outcome;
}
