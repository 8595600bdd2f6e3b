/**
 * The stored format of a queue. docs/inside/job-keys.md describes every key and value, and must change with this file.
 * The parsers accept anything, because other programs can write to these keys.
 */

import { jsonIn, jsonOrNull, type KeyValue } from "../../etcd/kv/key-value.ts";
import type { Json } from "../discovery/endpoint.ts";

/** Priorities range from 1, the most urgent, to this. */
export const PRIORITY_MAX = 9;
export const PRIORITY_DEFAULT = 5;
/** The lane of jobs that a worker returned. Each priority has the lane of its number, and the lowest lane goes first. */
const RETURNED_LANE = 0;
/** The lane of jobs that run in isolation. */
export const ISOLATED_LANE = -1;
const NEWLINE = 10;

/** The kinds of keys that sort by a time of day: `KIND/MS/SUFFIX`. */
type TimedKind = "later" | "dead" | "expiry" | "checkpoint";

/** The keys of one queue, within the client's namespace. */
export class QueueKeys {
  readonly name: string;
  readonly prefix: string;

  constructor(name: string) {
    this.name = name;
    this.prefix = `conclave.queue/${encodeURIComponent(name)}/`;
  }

  /** The key or prefix at `path` below the queue's prefix. */
  of(path: string): string {
    return this.prefix + path;
  }

  /** The inverse of {@link of}. */
  pathOf(key: string): string {
    return key.slice(this.prefix.length);
  }

  page(lane: number, page: number): string {
    return this.of(`job/${lane}/${padded(page, 10)}/`);
  }

  id(id: string): string {
    return this.of(`id/${encodeURIComponent(id)}`);
  }

  at(kind: TimedKind, timeMs: number, suffix = ""): string {
    return this.of(`${kind}/${padded(Math.ceil(timeMs), 15)}/${suffix}`);
  }

  /** The keys of a kind with times in `[fromMs, timeMs]`. */
  upTo(kind: TimedKind, timeMs: number, fromMs = 0): { from: string; to: string } {
    return { from: this.at(kind, fromMs), to: this.at(kind, Math.floor(timeMs) + 1) };
  }
}

/** The last segment of a key. */
export const uidOf = (key: string): string => key.slice(key.lastIndexOf("/") + 1);

/** The segment before the last: the page of a job, the time of a timed key, or the worker of a claim. */
export const parentOf = (key: string): string => key.split("/").at(-2) ?? "";

export const padded = (number: number, digits: number): string =>
  String(number).padStart(digits, "0");

export const isPriority = (given: unknown): boolean =>
  Number.isInteger(given) && Number(given) >= 1 && Number(given) <= PRIORITY_MAX;

/** A stored number, or 0. A record may have been edited, and converting an object can throw. */
const numberIn = (field: unknown): number => (typeof field === "object" ? 0 : Number(field) || 0);

/** The metadata of a job. Times are ms since 1970. */
export interface Header {
  readonly id?: string | undefined;
  readonly priority: number;
  /** When the job was added. */
  readonly at: number;
  /** The W3C trace context of the producer. */
  readonly traceparent?: string | undefined;
  /** When its delay ends. */
  readonly due?: number;
  /** Attempts so far. Default 0. */
  readonly attempt?: number;
  /** Attempts that do not count against `retries`, because a shutdown, an outage or the death of their worker ended them. Default 0. */
  readonly spared?: number;
  /** Why the last attempt failed. */
  readonly error?: string;
  /** A worker returned the job, so it goes before jobs that never ran. */
  readonly first?: true;
  /** Its workers died in consecutive attempts, so it runs in isolation to show whether it is the cause. */
  readonly alone?: true;
  /** The job was removed from its lane. The worker that claims this placeholder discards it. */
  readonly removed?: true;
}

export interface StoredJob {
  /** Unique in its queue. It changes only when the job leaves the inbox. */
  readonly uid: string;
  readonly header: Header;
  readonly payload: Uint8Array;
}

/** The header of a job before its first attempt. */
export function initialHeader({ id, priority, at, traceparent }: Header): Header {
  return { id, priority, at, traceparent };
}

export function laneOf({ alone, first, priority }: Header): number {
  if (alone === true) return ISOLATED_LANE;
  return first === true ? RETURNED_LANE : priority;
}

export function encodeJob(header: Header, payload: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), payload]);
}

/** A value without a valid header becomes a job with a default one. Its codec will reject it, which makes it a dead letter. */
export function decodeJob({ keyText, value }: KeyValue): StoredJob {
  const uid = uidOf(keyText);
  const end = value.indexOf(NEWLINE);
  const header = jsonOrNull(Buffer.from(value.subarray(0, end)).toString()) as Header | null;
  if (header && isPriority(header.priority))
    return { uid, header, payload: value.subarray(end + 1) };
  return { uid, header: { priority: PRIORITY_DEFAULT, at: 0 }, payload: value };
}

/** The position of the last job that was claimed in a lane. */
export interface Head {
  readonly page: number;
  /** The revision that created that job's key. */
  readonly revision: number;
  readonly uid: string;
}

export const NO_HEAD: Head = { page: 0, revision: 0, uid: "" };

/** The encoding preserves the order of positions, because the server compares values only as bytes. */
export const encodeHead = ({ page, revision, uid }: Head): string =>
  `${padded(page, 10)}/${padded(revision, 16)}/${uid}`;

export function decodeHead(pair: KeyValue | null | undefined): Head {
  if (!pair) return NO_HEAD;
  const [page, revision, uid = ""] = pair.text.split("/");
  return { page: Number(page), revision: Number(revision), uid };
}

/** A job in a page of a lane. */
export interface PageEntry {
  readonly key: string;
  readonly uid: string;
  readonly createRevision: number;
}

export function isUnclaimed({ createRevision, uid }: PageEntry, head: Head): boolean {
  return createRevision === head.revision ? uid > head.uid : createRevision > head.revision;
}

/** The unclaimed jobs of the head's page, in the order in which workers claim them. */
export function unclaimedIn(page: readonly KeyValue[], head: Head): PageEntry[] {
  return page
    .map(({ keyText: key, createRevision }) => ({ key, uid: uidOf(key), createRevision }))
    .filter((entry) => isUnclaimed(entry, head))
    .sort((a, b) => a.createRevision - b.createRevision || (a.uid < b.uid ? -1 : 1));
}

/** The number of jobs in each state. */
export interface QueueCounts {
  /** Available to workers now. */
  readonly waiting: number;
  /** Waiting for a delay or a backoff to end. */
  readonly delayed: number;
  /** Claimed by a worker. */
  readonly running: number;
  /** Dead letters. */
  readonly dead: number;
}

/** The value of `count/WRITER`: the sum of one writer's changes, and the nonce of its last transaction. */
export interface Counter extends QueueCounts {
  readonly nonce: string;
}

export const NO_JOBS: QueueCounts = { waiting: 0, delayed: 0, running: 0, dead: 0 };

export function addCounts(counts: QueueCounts, change: Partial<QueueCounts> | null): QueueCounts {
  const sum = (state: keyof QueueCounts): number => counts[state] + numberIn(change?.[state]);
  return {
    waiting: sum("waiting"),
    delayed: sum("delayed"),
    running: sum("running"),
    dead: sum("dead"),
  };
}

export const sumCounters = (counters: readonly KeyValue[]): QueueCounts =>
  counters.reduce((sum, pair) => addCounts(sum, jsonIn<Counter>(pair)), NO_JOBS);

/** @param inboxCount jobs that transactions added and that are not in a lane yet */
export function countsOf(counters: readonly KeyValue[], inboxCount: number): QueueCounts {
  const counts = sumCounters(counters);
  // The placeholder of a removed job is subtracted twice while a worker has it.
  return { ...counts, waiting: Math.max(0, counts.waiting + inboxCount) };
}

/** The keys of the jobs that a worker claimed in one transaction. */
export function claimedKeys(claim: KeyValue, keys: QueueKeys): readonly string[] {
  const paths = jsonIn(claim);
  const isPath = (path: unknown): boolean => typeof path === "string" && !/\p{Cs}/u.test(path);
  return Array.isArray(paths) ? paths.filter(isPath).map((path) => keys.of(`job/${path}`)) : [];
}

/** A job that a worker has claimed. */
export interface RunningJob {
  /** The id that the job was added with, or else a unique string. */
  readonly id: string;
  /** 1 for the first attempt. */
  readonly attempt: number;
  /** Null if the worker has just died. */
  readonly worker: { readonly host: string; readonly pid: number } | null;
  /** The handler's last report, or null. */
  readonly progress: Json;
}

/** Null if the attempt of this claim has ended. */
export function runningJob(
  pair: KeyValue,
  claim: KeyValue,
  worker: KeyValue | null | undefined,
  progress: KeyValue | null | undefined,
): RunningJob | null {
  const { uid, header } = decodeJob(pair);
  if (pair.createRevision > claim.createRevision || header.removed === true) return null;
  return {
    id: header.id ?? uid,
    attempt: numberIn(header.attempt) + 1,
    worker: jsonIn<RunningJob["worker"]>(worker),
    progress: jsonIn<Json>(progress),
  };
}

/** The value of the key `paused`. */
export const pausedText = (nowMs: number): string =>
  JSON.stringify({ since: new Date(nowMs).toISOString() });
