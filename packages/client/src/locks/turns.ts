/** Orders the lock requests of one client before they reach the server. */
import type { ClientContext } from "../context.ts";
import type { Hold } from "../ownership/hold.ts";
import { LocalQueues, type LocalTurn } from "../ownership/local-queue.ts";
import type { ResolvedLockOptions } from "./options.ts";
import { awaitedHolds } from "./task-holds.ts";

/**
 * Waits behind the other tasks of this client, for one name after the other in sorted order. A task that holds other locks
 * takes no turns: a wait inside a client is invisible to deadlock detection, so it waits at the server instead.
 * @returns its turns, and the locks that it is known to hold
 */
export async function takeTurns(
  context: ClientContext,
  { names, share, steals, within }: ResolvedLockOptions,
  signal: AbortSignal,
): Promise<{ readonly turns: readonly LocalTurn[]; readonly held: readonly Hold[] }> {
  if (steals || within.length > 0) return { turns: [], held: within };
  const turns: LocalTurn[] = [];
  try {
    for (const name of names) {
      const queue = context.shared(LocalQueues).of(name);
      let turn = queue.enterNow(share);
      if (turn === null) {
        const waiting = queue.enter(signal, share);
        const held = await awaitedHolds(context, waiting);
        if (held.length > 0) {
          waiting.then((late) => late.end()).catch(() => {});
          endAll(turns);
          return { turns: [], held };
        }
        turn = await waiting;
      }
      turns.push(turn);
    }
  } catch (error) {
    endAll(turns);
    throw error;
  }
  return { turns, held: [] };
}

/** The turns for all names; null if another task has or awaits one. */
export function tryTurns(
  context: ClientContext,
  { names, share }: ResolvedLockOptions,
): readonly LocalTurn[] | null {
  const turns: LocalTurn[] = [];
  for (const name of names) {
    const turn = context.shared(LocalQueues).of(name).tryEnter(share);
    if (turn === null) {
      endAll(turns);
      return null;
    }
    turns.push(turn);
  }
  return turns;
}

export function leaveAll(turns: readonly LocalTurn[]): void {
  for (const turn of turns) turn.leave();
}

export function endAll(turns: readonly LocalTurn[]): void {
  for (const turn of turns) turn.end();
}
