import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@conclave/client";
import { eventually } from "../../support/eventually.ts";
import { type ProxyName, startProxy } from "../../support/http2-proxy.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";

/** Clients that wait, and as many that make calls. */
export const CLIENTS = 6;
export const WORK = ["read", "lock request", "waiter", "standby", "view"] as const;
/** Longer than the default TTL, so every session has been renewed or lost by then. */
export const OBSERVATION_MS = 12_000;
const CALL_PAUSE_MS = 250;
/** Waiters are checked every few seconds, so the phase of the fault matters. */
const CLIENT_SPACING_MS = 400;

export interface ProxyOutcome {
  /** Infinity for work that failed, or did not end during the observation. */
  readonly longestMs: Readonly<Record<(typeof WORK)[number], number>>;
  readonly sessionsLost: number;
}

/** The time until `work` resolves. */
function msOf(work: Promise<unknown>, limitMs = OBSERVATION_MS): Promise<number> {
  const startMs = performance.now();
  const ended = work.then(
    () => performance.now() - startMs,
    () => Number.POSITIVE_INFINITY,
  );
  return Promise.race([ended, sleep(limitMs, Number.POSITIVE_INFINITY, { ref: false })]);
}

/** Makes `client` wait for a lock, a leadership and the removal of an instance, all of which `owner` holds. */
async function waitBehind(owner: Client, client: Client, at: number) {
  const lock = await owner.locks.acquire(`lock-${at}`);
  const term = await owner.election(`leader-${at}`).campaign();
  const instance = await owner.services.register(`web-${at}`, { addr: "web:80" }, { drain: 0 });
  const view = await client.services.use(`web-${at}`);
  const waiter = client.locks.acquire(`lock-${at}`).then(({ signal }) => signal);
  const standby = client
    .election(`leader-${at}`)
    .campaign()
    .then(({ signal }) => signal);
  const isEmpty = async () => {
    if (view.endpoints.length > 0) throw new Error("the instance is still listed");
  };
  return () => ({
    released: Promise.all([lock.release(), term.resign(), instance.close()]),
    waiter: msOf(waiter),
    standby: msOf(standby),
    view: msOf(eventually(isEmpty, OBSERVATION_MS, 20)),
  });
}

async function callUntil(endMs: number, client: Client, at: number) {
  const [reads, requests]: [number[], number[]] = [[], []];
  do {
    reads.push(await msOf(client.kv.get("key")));
    requests.push(await msOf(client.locks.request(`free-${at}`, () => {})));
    await sleep(CALL_PAUSE_MS);
  } while (performance.now() < endMs);
  return { read: Math.max(...reads), request: Math.max(...requests) };
}

/** Stops one of three members behind a proxy. */
export async function proxyTrial(
  name: ProxyName,
  role: "follower" | "leader",
  isQuick: boolean,
): Promise<ProxyOutcome> {
  await using cluster = await ProcessCluster.start({ members: 3 });
  await using proxy = await startProxy(name, cluster);
  const leader = await cluster.leader();
  const hung = role === "leader" ? leader : cluster.othersThan(leader)[0]!;
  const owner = await connect(cluster.othersThan(hung).map(({ endpoint }) => endpoint));
  const clients = await Promise.all(Array.from({ length: 2 * CLIENTS }, () => connect(proxy.url)));
  const releases = [];
  for (let at = 0; at < CLIENTS; at += 1) {
    releases.push(await waitBehind(owner, clients[at]!, at));
    await clients[CLIENTS + at]!.session.open();
    await sleep(isQuick ? 0 : CLIENT_SPACING_MS);
  }
  const sessions = clients.map(({ session }) => session);
  process.kill(hung.pid, "SIGSTOP");
  try {
    const endMs = performance.now() + (isQuick ? 0 : OBSERVATION_MS);
    const waits = releases.map((release) => release());
    const [calls] = await Promise.all([
      Promise.all(clients.slice(CLIENTS).map((client, at) => callUntil(endMs, client, at))),
      ...waits.map(({ released }) => released),
    ]);
    const longest = async (kind: "waiter" | "standby" | "view") =>
      Math.max(...(await Promise.all(waits.map((wait) => wait[kind]))));
    const longestMs = {
      read: Math.max(...calls.map(({ read }) => read)),
      "lock request": Math.max(...calls.map(({ request }) => request)),
      waiter: await longest("waiter"),
      standby: await longest("standby"),
      view: await longest("view"),
    };
    return { longestMs, sessionsLost: sessions.filter(({ state }) => state === "lost").length };
  } finally {
    process.kill(hung.pid, "SIGCONT");
    await Promise.allSettled([owner, ...clients].map((client) => client.close()));
  }
}
