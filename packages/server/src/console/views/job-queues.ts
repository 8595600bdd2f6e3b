import {
  claimedKeys,
  countsOf,
  decodeHead,
  decodeJob,
  type KeyValue,
  NO_HEAD,
  parentOf,
  QueueKeys,
  type RunningJob,
  runningJob,
  uidOf,
  unclaimedIn,
} from "@conclave/client/internal";
import type {
  DeadJob,
  JobQueueDetail,
  JobQueueRow,
  NamespacedRows,
  RunningJobRow,
  WaitingJob,
} from "@conclave/console";
import { type Listing, nameOfPart } from "../feed/name-feed.ts";
import type { StoreReader } from "../feed/store-reader.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { msOf } from "./job-run.ts";
import { nameOfKey } from "./key-name.ts";
import { readListed, readNamed } from "./listed.ts";
import { previewOf, shownValue } from "./shown-value.ts";

const DEAD_MAX = 50;
const RUNNING_MAX = 50;
const WAITING_MAX = 20;
/** The displayed part of a dead letter's value. The Keys page shows the rest. Bytes. */
const VALUE_BYTES_MAX = 4 * 1024;
/** Pages of a line that are searched for jobs. The first pages may hold only finished jobs. Count. */
const PAGES_MAX = 4;

export const JOB_QUEUES: Listing<JobQueueRow> = {
  names: "conclave.queue/",
  keysOf: (part) => [{ prefix: new QueueKeys(nameOfPart(part)).prefix }],
  read(store, part) {
    const name = nameOfPart(part);
    const keys = new QueueKeys(name);
    if (store.list({ prefix: keys.prefix }, { countOnly: true }).count === 0) return null;
    const added = store.list({ prefix: keys.of("in/") }, { countOnly: true }).count;
    const counts = countsOf(store.list({ prefix: keys.of("count/") }).items, added);
    const workers = store.list({ prefix: keys.of("worker/") }, { countOnly: true }).count;
    const pausedAt = store.get(keys.of("paused"))?.createRevision ?? 0;
    return { row: { name, counts, workers, pausedAt }, isFailing: counts.dead > 0 };
  },
};

export function readJobQueues(
  context: ViewContext,
  query: URLSearchParams,
): NamespacedRows<JobQueueRow> {
  return readListed(context, query, JOB_QUEUES);
}

export function readJobQueue(context: ViewContext, query: URLSearchParams): JobQueueDetail {
  const { store, row: queue } = readNamed(context, query, JOB_QUEUES);
  if (queue === null) {
    const none = { dead: [], running: [], waiting: [], delayed: [] };
    return { queue, pausedMs: null, isMoreDead: false, ...none };
  }
  const keys = new QueueKeys(queue.name);
  const after = query.get("after") ?? "";
  const from = after === "" ? keys.of("dead/") : `${keys.of(after)}\0`;
  const dead = store.list({ from, to: keys.of("dead0") }, { limit: DEAD_MAX + 1 }).items;
  const delayed = store.list({ prefix: keys.of("later/") }, { limit: WAITING_MAX }).items;
  return {
    queue,
    pausedMs: pausedMsOf(store.get(keys.of("paused"))),
    dead: dead.slice(0, DEAD_MAX).map((pair) => deadJob(store, keys, pair)),
    isMoreDead: dead.length > DEAD_MAX,
    running: runningIn(store, keys),
    waiting: waitingIn(store, keys).map((pair) => waitingJob(store, pair)),
    delayed: delayed.map((pair) => waitingJob(store, pair)),
  };
}

/**
 * A field of a record, which may have been edited. Converting an object with `String` can throw.
 */
function textIn(field: unknown): string {
  return typeof field === "object" ? JSON.stringify(field) : String(field);
}

function pausedMsOf(pair: KeyValue | null): number | null {
  return msOf(pair && (/"since":"([^"]+)"/.exec(pair.text)?.[1] ?? null));
}

function waitingJob(store: StoreReader, pair: KeyValue): WaitingJob {
  const { uid, header, payload } = decodeJob(pair);
  return {
    id: textIn(header.id ?? uid),
    key: nameOfKey(store.keyOf(pair.keyText)),
    priority: header.priority,
    addedMs: Number(textIn(header.at)) || 0,
    dueMs: Number(textIn(header.due)) || null,
    attempts: Number(textIn(header.attempt)) || 0,
    preview: previewOf(payload),
  };
}

function deadJob(store: StoreReader, keys: QueueKeys, pair: KeyValue): DeadJob {
  const { header, payload } = decodeJob(pair);
  const letter = pair.keyText.slice(keys.prefix.length);
  return {
    ...waitingJob(store, pair),
    letter,
    error: textIn(header.error ?? ""),
    diedMs: Number(letter.split("/")[1]) || 0,
    value: shownValue(payload, VALUE_BYTES_MAX),
  };
}

/** The claimed jobs, ordered by worker. */
function runningIn(store: StoreReader, keys: QueueKeys): readonly RunningJobRow[] {
  const running: RunningJobRow[] = [];
  // Some jobs of a claim may have finished.
  const claims = store.list({ prefix: keys.of("run/") }, { limit: RUNNING_MAX }).items;
  for (const claim of claims) {
    const worker = store.get(keys.of(`worker/${parentOf(claim.keyText)}`));
    for (const key of claimedKeys(claim, keys)) {
      if (running.length === RUNNING_MAX) return running;
      const pair = store.get(key);
      if (pair === null) continue;
      const progress = store.get(keys.of(`progress/${uidOf(key)}`));
      const job = runningJob(pair, claim, worker, progress);
      if (job !== null) running.push(runningRow(job));
    }
  }
  return running;
}

function runningRow({ id, attempt, worker, progress }: RunningJob): RunningJobRow {
  const owner = worker && {
    host: textIn(worker.host),
    pid: Number(textIn(worker.pid)) || null,
    label: null,
    text: null,
  };
  const text = progress === null ? null : JSON.stringify(progress).slice(0, 200);
  return { id: textIn(id), attempt, worker: owner, progress: text };
}

/** The next jobs, in the order in which workers claim them: by priority, and from the head of each line. */
function waitingIn(store: StoreReader, keys: QueueKeys): readonly KeyValue[] {
  const waiting: KeyValue[] = [];
  for (const tail of store.list({ prefix: keys.of("tail/") }).items) {
    const line = Number(uidOf(tail.keyText));
    let head = decodeHead(store.get(keys.of(`head/${line}`)));
    for (let pages = 0; pages < PAGES_MAX && head.page <= Number(tail.text); pages += 1) {
      const left = {
        keysOnly: true,
        minCreateRevision: Number.isSafeInteger(head.revision) ? head.revision : 0,
      };
      const page = store.list({ prefix: keys.page(line, head.page) }, left).items;
      for (const { key } of unclaimedIn(page, head)) {
        if (waiting.length === WAITING_MAX) return waiting;
        const pair = store.get(key);
        if (pair !== null && decodeJob(pair).header.removed !== true) waiting.push(pair);
      }
      head = { ...NO_HEAD, page: head.page + 1 };
    }
  }
  return waiting;
}
