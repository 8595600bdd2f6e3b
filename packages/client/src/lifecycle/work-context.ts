/**
 * Which callbacks of holders have started the current task. This tells work in progress from new
 * work during a shutdown. Leaders and shards are not included, nor are the locks that `acquire` has
 * granted before the shutdown.
 */
import { CAN_ENTER_CONTEXT, newTaskStorage } from "../host/async-context.ts";
import { holderSignals, type JointSignal } from "../support/async/abort.ts";
import type { Lifecycle, Wait } from "./lifecycle.ts";
import type { Section, Work } from "./section.ts";

interface TaskLock {
  readonly name: unknown;
  /** Null unless it has been granted after the start of the first period. */
  section: Section | null;
  /** Only such a lock makes waits late, or a task whose locks overlap would never stop. */
  isOfFirstPeriod: boolean;
}

/** How many of its other locks a task remembers, besides those of the first period. */
const RECENT_LOCKS_MAX = 8;
const NONE: readonly Section[] = [];

const enclosing = newTaskStorage<readonly Section[]>();
/** The locks without a callback that the current task has requested. */
const taskLocks = newTaskStorage<readonly TaskLock[]>();

/** The running callbacks that have started the caller, awaited or not. The innermost is last. */
export const enclosingSections = (): readonly Section[] =>
  enclosing.getStore()?.filter(({ isRunning }) => isRunning) ?? NONE;

/** Whether a callback has started the caller, even if its hold has been lost since. */
export const isStartedBy = (section: Section): boolean =>
  enclosing.getStore()?.includes(section) === true;

/** The running ones that belong to one client. */
export function sectionsOfTask(lifecycle: Lifecycle): readonly Section[] {
  const sections = enclosingSections();
  return sections.length === 0 ? NONE : sections.filter((section) => lifecycle.owns(section));
}

/**
 * Starts a wait of the current task. It belongs to the enclosing callbacks, to the holds in
 * `within`, and to the hold whose `lost` signal it has.
 */
export function startTaskWait(
  lifecycle: Lifecycle,
  signal: AbortSignal | undefined,
  within: readonly Work[] = [],
): Wait {
  let sections = sectionsOfTask(lifecycle);
  for (const hold of within) if (!hold.isOver) sections = [...sections, lifecycle.sectionOf(hold)];
  const ofSignal = signal && holderSignals.get(signal);
  if (ofSignal) sections = [...sections, lifecycle.sectionOf(ofSignal)];
  if (!lifecycle.stages.hasGraceStarted) return lifecycle.startWait(sections, signal);
  const locks = locksOfTask().filter(({ section }) => lifecycle.owns(section!));
  const hasLateLock = locks.some(({ isOfFirstPeriod }) => isOfFirstPeriod);
  const held = locks.map(({ section }) => section!);
  return lifecycle.startWait(sections, signal, hasLateLock, held);
}

const locksOfTask = (): readonly TaskLock[] =>
  taskLocks.getStore()?.filter(({ section: it }) => it?.isRunning && !it.hasCallback) ?? [];

/**
 * Acquires a lock that has no callback, and records it in the async context of the caller, whose
 * code after the `await` is the section. Requires: the program has called this synchronously.
 * @param name as the caller has given it. A task that requests one name again, as of a semaphore,
 *   is starting another section
 */
export function acquireForTask<Held>(
  lifecycle: Lifecycle,
  name: unknown,
  acquire: () => Promise<Held>,
  sectionOf: (held: Held) => Section | undefined,
): Promise<Held> {
  // Outside a callback, a lock is recorded only during a shutdown.
  const isNeeded = lifecycle.stages.hasGraceStarted || enclosingSections().length > 0;
  const onAcquired = (held: Held, isAnonymous: boolean): Held => {
    const section = sectionOf(held);
    if (section !== undefined) lifecycle.onAcquired(section, isAnonymous);
    return held;
  };
  if (!CAN_ENTER_CONTEXT || !isNeeded) return acquire().then((held) => onAcquired(held, true));
  const lock: TaskLock = { name, section: null, isOfFirstPeriod: false };
  // An earlier request that is still waiting is omitted: it belongs to a task that began in this tick.
  const others = locksOfTask().filter((each) => each.name !== name);
  const recentFrom = others.length - RECENT_LOCKS_MAX;
  const kept = others.filter((each, at) => each.isOfFirstPeriod || at >= recentFrom);
  taskLocks.enterWith([...kept, lock]);
  const recorded = recordIfLate(lock, acquire, sectionOf);
  return recorded.then((held) => onAcquired(held, lock.section === null));
}

async function recordIfLate<Held>(
  lock: TaskLock,
  acquire: () => Promise<Held>,
  sectionOf: (held: Held) => Section | undefined,
): Promise<Held> {
  const held = await acquire();
  const section = sectionOf(held);
  if (section?.isLate && section.isRunning) {
    lock.isOfFirstPeriod = !section.stages.hasReached("stopping");
    lock.section = section;
    // A lock refers to the context that requested it, and so to the task's earlier locks.
    section.onEnded(() => {
      lock.section = null;
    });
  }
  return held;
}

/** Makes a shutdown end a wait of the current task, which lasts as long as `limit`. */
export function endWithShutdown(lifecycle: Lifecycle, limit: JointSignal): void {
  const { stages, endsAt, end } = startTaskWait(lifecycle, limit.signal);
  limit.stopWith(end);
  limit.alsoEndWith(stages.signalOf(endsAt));
}

/**
 * Runs a job. One that catches the error of each item would skip all items after the first period,
 * and must not count as done. Requires: the caller is the callback of the job's section.
 * @throws ConclaveError CLOSED if the job returns although it was refused
 */
export async function failIfRefused<Result>(job: () => Result | Promise<Result>): Promise<Result> {
  const section = enclosing.getStore()?.at(-1);
  const result = await job();
  if (section?.isRefused) throw section.stages.reason;
  return result;
}

/**
 * Runs the work of a section, which can use the whole client during the first period, and ends it.
 */
export async function runAsSection<Result>(
  section: Section,
  callback: () => Result | Promise<Result>,
): Promise<Result> {
  try {
    return await runInSection(section, callback);
  } finally {
    section.end();
  }
}

export const runInSection = <Result>(section: Section, run: () => Result): Result =>
  enclosing.run([...enclosingSections(), section], run);
