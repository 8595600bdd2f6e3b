/**
 * One process of the fleet. Node runs this file as it is, on the built SDK, with `--expose-gc`. It
 * answers each command of its parent with one message.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { aborted } from "node:util";
import { connect, FOREVER, shardOf } from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";

export interface WorkerSettings {
  readonly endpoints: readonly string[];
  readonly name: string;
  readonly group: string;
  readonly shardCount: number;
  readonly idCount: number;
  readonly session: { readonly ttl: number; readonly fastFailover: boolean };
}

export type Commands = typeof commands;

const settings: WorkerSettings = JSON.parse(process.argv[2]!);
const ids = Array.from({ length: settings.idCount }, (_, at) => `document-${at}`);
const client = await connect(settings.endpoints, { session: settings.session });
closeOnSignals(client);

let openCount = 0;
function onClosed(): void {
  openCount -= 1;
}
const docs = await client.shards(settings.group, { count: settings.shardCount }).entities({
  meta: settings.name,
  idle: FOREVER,
  settle: 0,
  open(id) {
    openCount += 1;
    return { id, [Symbol.dispose]: onClosed };
  },
});

async function heapBytes(): Promise<number> {
  await nextTurn();
  gc!();
  return process.memoryUsage().heapUsed;
}

/** @returns the ids by the name of their owner */
async function findAll(all: readonly string[]): Promise<Map<string, string[]>> {
  const owners = new Map<string, string[]>();
  for (const [at, id] of all.entries()) {
    if (at % 1_000 === 999) await nextTurn(); // lets the session be renewed
    using place = await docs.find(id);
    owners.getOrInsert(place.local ? settings.name : place.meta, []).push(id);
  }
  return owners;
}

async function microsPerFind(all: readonly string[]): Promise<number> {
  const startedMs = performance.now();
  for (const id of all) {
    using _place = await docs.find(id);
  }
  return ((performance.now() - startedMs) * 1_000) / all.length;
}

let moves: Promise<unknown>[] = [];

const commands = {
  /** Opens the ids of this process. */
  async open() {
    const emptyBytes = await heapBytes();
    await findAll(ids);
    return { openCount, bytes: (await heapBytes()) - emptyBytes };
  },

  async time() {
    const owners = await findAll(ids);
    const local = owners.get(settings.name)!;
    owners.delete(settings.name);
    const remote = [...owners.values()].flat();
    await microsPerFind([...local, ...remote]);
    return { local: await microsPerFind(local), remote: await microsPerFind(remote) };
  },

  /** From now on, finds each id of that worker as soon as its shard has moved. */
  async follow(worker: string) {
    const theirs = (await findAll(ids)).get(worker)!;
    const byShard = Map.groupBy(theirs, (id) => shardOf(id, settings.shardCount));
    moves = [];
    for (const ofShard of byShard.values()) {
      const place = await docs.find(ofShard[0]!);
      moves.push(aborted(place.moved, docs).then(() => findAll(ofShard).finally(place.release)));
    }
  },

  async untilMoved() {
    await Promise.all(moves);
    return { openCount };
  },
};

process.on("message", async ([name, argument]: [keyof Commands, string]) => {
  process.send!((await commands[name](argument)) ?? null);
});
process.send!("joined");
