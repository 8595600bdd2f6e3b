/** Orders the lock requests of one client before they reach the server. */
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import type { Hold } from "../ownership/hold.ts";
import { LocalQueues, type LocalTurn, type Share } from "../ownership/local-queue.ts";
import type { Entry } from "../ownership/mutex.ts";
import { awaitedHolds } from "./task-holds.ts";

/** The turns for all names if they are available, else null. With `onlyIfIdle`, no other task may have one. */
export function turnsNow(
  context: ClientContext,
  names: readonly string[],
  share: Share,
  onlyIfIdle: boolean,
): readonly LocalTurn[] | null {
  const turns: LocalTurn[] = [];
  for (const name of names) {
    const queue = context.shared(LocalQueues).of(name);
    const turn = onlyIfIdle ? queue.tryEnter(share) : queue.enterNow(share);
    if (turn === null) {
      for (const each of turns) each.end();
      return null;
    }
    turns.push(turn);
  }
  return turns;
}

/**
 * Waits behind the other tasks of this client, for one name after the other in sorted order. A task that holds other locks
 * takes no turns: a wait inside a client is invisible to deadlock detection, so it waits at the server instead.
 * @returns its turns, and the locks that it is known to hold
 */
export async function takeTurns(
  context: ClientContext,
  names: readonly string[],
  share: Share,
  signal: AbortSignal,
): Promise<{ readonly turns: readonly LocalTurn[]; readonly held: readonly Hold[] }> {
  const turns: LocalTurn[] = [];
  try {
    for (const name of names) {
      const waiting = context.shared(LocalQueues).of(name).enter(signal, share);
      const held = await awaitedHolds(context, waiting);
      if (held.length > 0) {
        waiting.then((late) => late.end()).catch(() => {});
        return { turns: [], held };
      }
      turns.push(await waiting);
    }
    return { turns: turns.splice(0), held: [] };
  } finally {
    for (const turn of turns) turn.end();
  }
}

/**
 * Creates the entry behind those of the earlier tasks. A Conclave server applies requests in the order in which they were sent, so
 * the request follows the previous one at once, on the condition that its key exists. etcd handles each on its own thread.
 */
export async function createInTurn(
  { runtime, transport }: ClientContext,
  entry: Entry,
  turn: LocalTurn,
  signal: AbortSignal,
): Promise<void> {
  let mayFollow = transport.isConclave;
  for (;;) {
    const { previous } = turn;
    if (previous !== null && !(mayFollow && previous.state === "sent")) {
      await previous.untilChanged(signal);
      continue;
    }
    turn.send(entry, runtime.clock.nowMs());
    const conditions = previous?.entry ? [compare({ key: previous.entry.keys[0]! }).exists()] : [];
    if ((await entry.create(signal, conditions)).createRevision > 0) return;
    turn.moveTo("waiting");
    mayFollow = false;
  }
}
