import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { momentText, type ScheduleKeys } from "./keys.ts";
import { DUE, type RunRecord } from "./run-record.ts";

type Store = Pick<ClientContext, "txn">;

interface NewRun {
  readonly moment: string;
  readonly record: RunRecord;
  /** What the schedule is to say from now on. Default: what it says. */
  readonly definition?: string | undefined;
  readonly guards?: readonly Comparison[];
}

/** The transaction that records a run, unless its moment is decided. */
export function newRun(store: Store, keys: ScheduleKeys, run: NewRun) {
  const { moment, record, definition, guards = [] } = run;
  const key = `${keys.runs}${moment}`;
  return store
    .txn()
    .if(compare({ key: keys.floor }).value.lt(moment), compare({ key }).absent(), ...guards)
    .then(
      op.getAll({ prefix: keys.open }, { keysOnly: true }),
      op.put(key, JSON.stringify(record)),
      op.put(`${keys.open}${moment}`, ""),
      ...(definition === undefined ? [] : [op.put(keys.definition, definition)]),
    )
    .else(op.get(keys.floor), op.get(keys.definition));
}

interface ByHand {
  readonly nowMs: number;
  readonly signal: AbortSignal;
  /** The revision that created the schedule, as the person saw it. Default: whichever. */
  readonly seen?: number;
}

/**
 * Records a run that somebody asks for now. Whoever schedules the job begins it.
 * @returns its moment, which no other run has; null: the schedule is not the one that was seen
 */
export async function recordByHand(
  store: Store,
  keys: ScheduleKeys,
  { nowMs, signal, seen }: ByHand,
): Promise<string | null> {
  const guards =
    seen === undefined ? [] : [compare({ key: keys.definition }).createRevision.eq(seen)];
  let momentMs = nowMs;
  for (;;) {
    const moment = momentText(new Date(momentMs));
    const record = { ...DUE, isManual: true };
    const done = await newRun(store, keys, { moment, record, guards }).commit({ signal });
    if (done.succeeded) return moment;
    const [floor, definition] = done.results;
    const isSeen = floor !== null && definition?.createRevision === seen;
    if (seen !== undefined && !isSeen) return null;
    momentMs = Math.max(momentMs, Date.parse(floor?.text ?? "") || 0) + 1;
  }
}
