import { once } from "node:events";
import { createConnection, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@conclave/client";
import { IDLE_CHECK_MS, IDLE_MS } from "../../../packages/server/src/console/feed/idle.ts";
import type { LoadSettings } from "../servers/load-process.ts";
import { fillQuickly } from "../servers/measure-load.ts";
import { start } from "../servers/runner.ts";
import { loadRun } from "./load-run.ts";
import { type PairRow, pairSection } from "./section.ts";

const MANY_CALLERS = { connections: 16, callers: 256 } as const;
const PAGES = 100;
const LOCKS_AT_ONCE = 100;
const CHANGE_MS = 100;

/** The views, assigned to the pages round-robin. Lock lists are scrolled to different offsets. */
const VIEWS: readonly ((page: number) => string)[] = [
  () => "view=overview",
  (page) => `view=queues&kind=lock&from=${page * 50}`,
  (page) => `view=queue&name=orders/${page}`,
  () => "view=leases",
  () => "view=keys",
];

/** Subscribes to a view as a page does, and discards the updates. */
async function openPage(endpoint: string, page: number): Promise<Socket> {
  const [host, port] = endpoint.split(":");
  const socket = createConnection(Number(port), host);
  const query = VIEWS[page % VIEWS.length]!(page);
  socket.write(`GET /ui/api/live?${query} HTTP/1.1\r\nhost: ${endpoint}\r\n\r\n`);
  const [head] = await once(socket, "data");
  if (!String(head).startsWith("HTTP/1.1 200")) throw new Error(`${query}: ${head}`);
  return socket.resume();
}

/** Holds `count` locks, and releases and reacquires one at a time. */
async function holdLocks(client: Client, count: number): Promise<AsyncDisposable> {
  const acquire = (at: number) => client.locks.acquire(`orders/${at}`);
  const locks: AsyncDisposable[] = [];
  while (locks.length < count) {
    const next = Array.from({ length: LOCKS_AT_ONCE }, (_, at) => acquire(locks.length + at));
    locks.push(...(await Promise.all(next)));
  }
  let isOver = false;
  const changing = (async () => {
    for (let at = 0; !isOver; at = (at + 101) % count) {
      await locks[at]![Symbol.asyncDispose]();
      locks[at] = await acquire(at);
      await sleep(CHANGE_MS);
    }
  })();
  return {
    async [Symbol.asyncDispose]() {
      isOver = true;
      await changing;
      await Promise.all(locks.map((lock) => lock[Symbol.asyncDispose]()));
    },
  };
}

function row(name: string, title: string, load: LoadSettings): PairRow {
  return {
    name,
    title,
    async open(effort, keep) {
      const [keys, locks] = effort.isQuick ? [200, 100] : [1_000_000, 10_000];
      const member = keep(await start({ members: 1 }, "conclave"));
      const endpoint = member.endpoints[0]!;
      await fillQuickly(member, keys);
      keep(await holdLocks(keep(await connect(endpoint)), locks));
      const puts = await loadRun(member, "put", { ...load, keys }, effort);
      // The member keeps tracking changes for a while after the last page closes. Both variants wait for that.
      const restMs = effort.isQuick ? 0 : Math.max(0, IDLE_MS + IDLE_CHECK_MS - effort.warmUpMs);
      const beside = async (count: number) => {
        const pages = await Promise.all(
          Array.from({ length: count }, (_, at) => openPage(endpoint, at)),
        );
        await sleep(restMs);
        const figures = await puts();
        if (pages.some(({ closed }) => closed)) throw new Error("a page lost its connection");
        for (const page of pages) page.destroy();
        return figures;
      };
      return [() => beside(PAGES), () => beside(0)];
    },
  };
}

export const consoleSection = pairSection({
  name: "console",
  title: "Puts with console pages open",
  notes: [
    "One member holds a million keys and 10,000 locks, of which ten per second change their holder. A hundred connections follow the overview, the list of",
    "locks at different offsets, single locks, leases and keys, twenty each. They make the same requests as the pages; no browser is running.",
  ],
  contestants: ["100 pages", "none"],
  rows: [
    row("pages", "Put, 256 callers", MANY_CALLERS),
    row("pages-16", "Put, 16 callers", { connections: 4, callers: 16 }),
  ],
});
