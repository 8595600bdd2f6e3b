import type { Clock } from "@conclave/base";

/** Schedules a callback for the end of the current event loop turn. */
export type AtTurnEnd = (callback: () => void) => void;

/** Callbacks scheduled during the end of a turn still run in that turn, for up to this many rounds. */
const ROUNDS = 4;

/**
 * Uses Node's event loop. `setImmediate` runs after all readable sockets have been read, so the resulting output needs one write per
 * socket. All callbacks of a turn share one immediate, and may schedule further callbacks for the same turn.
 * @param maybeExtend is asked before a turn ends, and may give it another iteration of the loop
 */
export function eventLoopTurn(maybeExtend?: () => boolean): AtTurnEnd {
  let waiting: (() => void)[] = [];
  let spare: (() => void)[] = [];
  let isAsked = false;
  const run = (): void => {
    if (maybeExtend?.()) {
      setImmediate(run);
      return;
    }
    for (let round = 0; round < ROUNDS && waiting.length > 0; round += 1) {
      const due = waiting;
      waiting = spare;
      for (const callback of due) callback();
      due.length = 0;
      spare = due;
    }
    isAsked = waiting.length > 0;
    if (isAsked) setImmediate(run);
  };
  return (callback) => {
    waiting.push(callback);
    if (isAsked) return;
    isAsked = true;
    setImmediate(run);
  };
}

/** A deterministic implementation that uses zero-delay timers. */
export function clockTurn(clock: Clock): AtTurnEnd {
  return (callback) => {
    clock.setTimer(0, callback);
  };
}
