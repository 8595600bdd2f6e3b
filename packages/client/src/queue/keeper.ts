import { FilterType } from "@conclave/wire";
import { JointSignal, onAbort } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op, type RangeResult } from "../kv/op.ts";
import { Locks } from "../locks/locks.ts";
import { type Ending, Endings } from "./endings.ts";
import {
  type Cell,
  type Header,
  jobFrom,
  lineOf,
  type QueueCounts,
  type QueueKeys,
  uidOf,
} from "./format.ts";
import type { IdMemory } from "./id-memory.ts";
import type { Intake, Placement } from "./intake.ts";
import { NO_JOBS, sumOf } from "./ledger.ts";
import { readTogether } from "./read.ts";

/** How often it looks, ms: a delay that is shorter may last so long. */
const LOOK_MS = 250;
/** Jobs that are moved at once. Count. */
const MOVED_MAX = 100;
/** Clocks differ: what is added now may be due before what was moved last, mostly by less than this, ms. */
const SKEW_MS = 10_000;
/** How often it looks for what is due earlier still, ms. */
const WHOLE_LOOK_MS = 10_000;
/** A cell that nobody wrote for so long is added to the total, ms. */
const IDLE_CELL_MS = 600_000;
/** How often idle cells are looked for, ms. */
const CELLS_LOOK_MS = 60_000;
/** Cells that are added to the total at once. Count. */
const CELLS_MAX = 50;

interface KeeperTerms {
  readonly ids: IdMemory;
  readonly intake: Intake;
  readonly wallMs: () => number;
  /** What becomes of a job whose worker died in its attempt. */
  readonly endingOfLost: (header: Header) => Ending;
}

/**
 * What one worker of a queue does for all: it puts delayed jobs into their lines when they are due, and what was added within
 * transactions; it gives the jobs of dead workers to others. Two at once, by a pause, would do no harm.
 */
export class Keeper {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #terms: KeeperTerms;
  /** Whatever was due before it was moved, but for what came late. */
  #movedUntilMs = 0;
  /**
   * How far it looks on from there, ms. Of very many jobs that are due, it reads a part: a server goes through the whole range, whatever
   * the limit.
   */
  #spanMs = Number.POSITIVE_INFINITY;
  #wholeLookAtMs = Number.NEGATIVE_INFINITY;
  readonly #cells = new Map<string, { readonly modRevision: number; readonly sinceMs: number }>();
  #cellsSeenAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: ClientContext, keys: QueueKeys, terms: KeeperTerms) {
    this.#context = context;
    this.#keys = keys;
    this.#terms = terms;
  }

  /** Waits until it is needed, and keeps the queue until `signal` aborts or its lock is lost. @throws ConclaveError */
  async run(signal: AbortSignal): Promise<void> {
    const locks = new Locks(this.#context);
    await using lock = await locks.acquire(this.#keys.of("keeper"), { signal });
    using ending = new JointSignal(signal, lock.lost);
    const endings = new Endings(this.#context, this.#keys, {
      guard: null,
      ids: this.#terms.ids,
      wallMs: this.#terms.wallMs,
      signal: ending.signal,
    });
    this.#wholeLookAtMs = Number.NEGATIVE_INFINITY;
    using news = new InboxWatch(this.#context, this.#keys);
    while (!ending.signal.aborted) {
      const isMore = await this.#look(endings, ending.signal);
      if (isMore) continue;
      await this.#addUpCells(ending.signal);
      await news.next(LOOK_MS, ending.signal);
    }
  }

  /** Returns whether there is more to do at once. */
  async #look(endings: Endings, signal: AbortSignal): Promise<boolean> {
    const nowMs = this.#terms.wallMs();
    const isWhole = nowMs - this.#wholeLookAtMs >= WHOLE_LOOK_MS;
    if (isWhole) this.#wholeLookAtMs = nowMs;
    const fromMs = isWhole ? 0 : Math.max(0, this.#movedUntilMs - SKEW_MS);
    const toMs = isWhole ? nowMs : Math.min(nowMs, this.#movedUntilMs + this.#spanMs);
    const limit = MOVED_MAX;
    const { results } = await readTogether(
      this.#context,
      { signal },
      op.getAll(this.#keys.of("worker/"), { keysOnly: true }),
      op.getAll(this.#keys.of("run/"), { keysOnly: true }),
      op.getAll(
        { from: this.#keys.later(fromMs), to: this.#keys.later(Math.floor(toMs) + 1) },
        { limit },
      ),
      op.getAll(this.#keys.of("in/"), { limit }),
    );
    const [workers, claims, due, added] = results;
    const alive = new Set(workers.items.map(({ keyText }) => uidOf(keyText)));
    const lost = claims.items.filter(({ keyText }) => !alive.has(workerOf(keyText)));
    for (const { keyText } of lost) await this.#rescue(keyText, endings, signal);
    await this.#move(due.items, "delayed", nowMs);
    await this.#move(added.items, null, nowMs);
    this.#learnFrom(due, toMs);
    return lost.length > 0 || toMs < nowMs || due.more || added.more;
  }

  #learnFrom({ items, more }: RangeResult, toMs: number): void {
    if (!more) {
      this.#movedUntilMs = toMs;
      this.#spanMs *= 2;
      return;
    }
    const [firstMs, lastMs] = [items[0], items.at(-1)].map((pair) => dueOf(pair?.keyText ?? ""));
    this.#movedUntilMs = lastMs!;
    this.#spanMs = Math.max(1, lastMs! - firstMs!);
  }

  /** Into the lines, or those that were added with a delay among the delayed. */
  async #move(pairs: readonly KeyValue[], counted: keyof QueueCounts | null, nowMs: number) {
    const moves = pairs.map(async ({ keyText: key, value }) => {
      const job = jobFrom(key, value);
      const { due = 0, id } = job.header;
      const placement: Placement = {
        job,
        line: due > nowMs ? null : lineOf(job.header),
        newId: counted === null ? id : undefined,
        from: { key, counted },
      };
      const isPlaced = await this.#terms.intake.place(placement);
      // Its id is known: there is such a job.
      if (!isPlaced && counted === null) await this.#context.kv.delete(key);
    });
    await Promise.all(moves);
  }

  /** Ends the attempts of a worker that is gone, and gives their jobs to others. */
  async #rescue(claimKey: string, endings: Endings, signal: AbortSignal): Promise<void> {
    const claim = await this.#context.kv.get(claimKey, { signal });
    if (claim === null) return;
    const names = claim.json() as readonly string[];
    const reads = names.map((name) => op.get(this.#keys.of(`job/${name}`)));
    const { results } = await readTogether(this.#context, { signal }, ...reads);
    const ended = results.map(async (pair) => {
      // A job that stands there since later has been ended, and came back.
      if (pair === null || pair.createRevision > claim.createRevision) return;
      const { keyText: key, createRevision, value } = pair;
      const job = jobFrom(key, value);
      const ending = this.#terms.endingOfLost(job.header);
      const more = { claim: null, mayBeOver: true, hasProgress: false };
      await endings.end({ job, key, createRevision, ending, ...more });
    });
    await Promise.all(ended);
    await this.#context.kv.delete(claimKey, { signal });
  }

  /** Cells of clients that are gone would pile up. */
  async #addUpCells(signal: AbortSignal): Promise<void> {
    const nowMs = this.#context.runtime.clock.nowMs();
    if (nowMs - this.#cellsSeenAtMs < CELLS_LOOK_MS) return;
    this.#cellsSeenAtMs = nowMs;
    const { items } = await this.#context.kv.getAll(this.#keys.of("count/"), { signal });
    const total = this.#keys.of("count/total");
    const idle: KeyValue[] = [];
    const seen = new Set<string>();
    for (const cell of items) {
      const { keyText: key, modRevision } = cell;
      if (key === total) continue;
      seen.add(key);
      const known = this.#cells.get(key);
      if (known?.modRevision !== modRevision) this.#cells.set(key, { modRevision, sinceMs: nowMs });
      else if (nowMs - known.sinceMs >= IDLE_CELL_MS) idle.push(cell);
    }
    for (const key of this.#cells.keys()) if (!seen.has(key)) this.#cells.delete(key);
    if (idle.length === 0) return;
    const old = items.find(({ keyText }) => keyText === total);
    await addUp(this.#context, total, old, idle.slice(0, CELLS_MAX), signal);
  }
}

/** Adds cells to the total, unless one of them was written meanwhile. */
async function addUp(
  context: ClientContext,
  total: string,
  old: KeyValue | undefined,
  cells: readonly KeyValue[],
  signal: AbortSignal,
): Promise<void> {
  const counted = [...(old === undefined ? [] : [old]), ...cells];
  const sum = counted.map((cell) => cell.json() as Cell).reduce<QueueCounts>(sumOf, NO_JOBS);
  const deletes: Op<unknown>[] = cells.map(({ keyText }) => op.delete(keyText));
  await context
    .txn()
    .if(
      compare({ key: total }).modRevision.eq(old?.modRevision ?? 0),
      ...cells.map(({ keyText: key, modRevision }) => compare({ key }).modRevision.eq(modRevision)),
    )
    .then(op.put(total, JSON.stringify({ nonce: "", ...sum } satisfies Cell)), ...deletes)
    .commit({ signal });
}

/** Tells when something was added within a transaction, so that it need not wait for the next look. */
class InboxWatch implements Disposable {
  readonly #context: ClientContext;
  #isNew = false;
  #wake = () => {};
  readonly #close: () => void;

  constructor(context: ClientContext, keys: QueueKeys) {
    this.#context = context;
    const range = context.namespace.rangeOf(keys.of("in/"));
    const onNews = () => {
      this.#isNew = true;
      this.#wake();
    };
    // If it fails, jobs are found by looking.
    const subscription = context.hub.open(
      { ...range, startRevision: null, filters: [FilterType.NODELETE] },
      { onEvents: onNews, onFailed: () => {} },
    );
    this.#close = () => subscription.close();
  }

  /** Resolves when there is something new, after `delayMs`, or when `signal` aborts. */
  async next(delayMs: number, signal: AbortSignal): Promise<void> {
    if (!this.#isNew) {
      await new Promise<void>((resolve) => {
        const timer = this.#context.runtime.clock.setTimer(delayMs, () => this.#wake());
        const stop = onAbort(signal, () => resolve());
        this.#wake = () => {
          timer.cancel();
          stop();
          resolve();
        };
      });
    }
    this.#isNew = false;
  }

  [Symbol.dispose](): void {
    this.#close();
  }
}

/** Of the key of a delayed job, `…/later/DUE/UID`. */
const dueOf = (key: string): number => Number(key.split("/").at(-2));

/** Of the key of a claim, `…/run/WORKER/CLAIM`. */
const workerOf = (key: string): string => key.split("/").at(-2) ?? "";
