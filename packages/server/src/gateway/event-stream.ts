import { type Clock, Status, type Timer } from "@conclave/base";
import { type Event, EventType, LIMIT_EXCEEDED, type WatchResponse } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { type OpenWatch, openWatch, refusalOf, type Watcher } from "./direct-client.ts";
import { CallFailed, EVENT_HEADERS } from "./errors.ts";
import { aheadText, newestRevision } from "./newest-revision.ts";
import {
  checkNames,
  prefixRange,
  revisionOf,
  say,
  sayFailure,
  type TextRequest,
} from "./text-request.ts";

/** Proxies close what is quiet for a minute, some for half of it. */
const HEARTBEAT_MS = 15_000;
const COMPACTED = "older changes are compacted; read again";

/** `/v3/text/watch?prefix=…`, or `?key=…`. */
export function answerEvents(text: TextRequest, clock: Clock): void {
  if (text.request.method !== "GET") {
    say(text, 405, "Method Not Allowed\n", [["allow", "GET"]]);
    return;
  }
  try {
    new EventStream(text, clock);
  } catch (error) {
    if (!(error instanceof CallFailed)) throw error;
    sayFailure(text, error);
  }
}

/**
 * A watch as Server-Sent Events. The id is a revision up to which everything has been told, so a browser that connects
 * again, and says it in `Last-Event-ID`, misses nothing.
 * @throws CallFailed
 */
class EventStream implements Watcher {
  writable = true;
  readonly #text: TextRequest;
  readonly #range: { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array };
  readonly #watch: OpenWatch;
  readonly #clock: Clock;
  /** The revision that the client has seen. */
  readonly #after: number;
  #heartbeat: Timer | null = null;
  #isBegun = false;
  #isOver = false;
  /** Whether the watch begins in the past: then the answer to its creation is ahead of what was told. */
  #isBehind = false;

  constructor(text: TextRequest, clock: Clock) {
    this.#text = text;
    this.#clock = clock;
    const { request, query, open } = text;
    this.#range = rangeOf(query);
    const after = revisionOf(request.headers.get("last-event-id") ?? query.get("after") ?? "");
    this.#after = after;
    this.#watch = openWatch(open, this);
    request.onCancel = () => this.#stop();
    request.onDrain = () => {
      this.writable = true;
      this.#watch.drained();
    };
    this.#create(after === 0 ? 0 : after + 1);
    this.#beat();
  }

  /** Keeps proxies from closing a quiet stream, and lets the id advance, so that a compaction does not overtake it. */
  #beat(): void {
    if (this.#isOver) return;
    this.#heartbeat = this.#clock.setTimer(HEARTBEAT_MS, () => {
      if (this.#isBegun && this.writable) {
        this.writable = this.#write(":\n\n");
        this.#watch.askProgress();
      }
      this.#beat();
    });
  }

  #stop(): void {
    this.#isOver = true;
    this.#heartbeat?.cancel();
    this.#watch.cancel();
  }

  #create(startRevision: number): void {
    this.#isBehind = startRevision > 0;
    this.#watch.create({ ...this.#range, startRevision, progressNotify: true });
  }

  onResponse(response: WatchResponse): boolean {
    if (response.canceled && response.compactRevision === 0) {
      this.onEnd(refusalOf(response));
      queueMicrotask(() => this.#watch.cancel()); // not while it is being told something
      return true;
    }
    this.writable = this.#write(this.#textOf(response));
    if (response.created && response.header!.revision < this.#after) void this.#checkAfter();
    return this.writable;
  }

  /** The stream ends behind the event: a browser connects again, from the id that came with it. */
  async #checkAfter(): Promise<void> {
    const newest = await newestRevision(this.#text.open, this.#range.key).catch(() => null);
    if (this.#isOver || (newest !== null && newest >= this.#after)) return;
    if (newest !== null) {
      const told = JSON.stringify({ revision: newest, reason: aheadText(newest) });
      this.#write(`id: ${newest}\nevent: compacted\ndata: ${told}\n\n`);
    }
    this.#stop();
    this.#text.request.end();
  }

  #write(text: string): boolean {
    const { request, cors } = this.#text;
    if (!this.#isBegun) request.begin({ status: 200, headers: [...EVENT_HEADERS, ...cors] });
    this.#isBegun = true;
    return request.write(Buffer.from(text));
  }

  #textOf({ header, created, canceled, compactRevision, events }: WatchResponse): string {
    if (canceled) {
      // What is left of the history follows; what is gone has to be read anew.
      queueMicrotask(() => this.#create(compactRevision));
      const told = JSON.stringify({ revision: compactRevision, reason: COMPACTED });
      return `event: compacted\ndata: ${told}\n\n`;
    }
    if (events.length > 0)
      return events.map((event, at) => eventText(event, events[at + 1])).join("");
    const revision = header?.revision ?? 0;
    const isAhead = (created && this.#isBehind) || revision < this.#after;
    // Some clients ignore the id of an event without data.
    return isAhead
      ? ":\n\n"
      : `id: ${revision}\nevent: progress\ndata: {"revision":${revision}}\n\n`;
  }

  onEnd(error: CallFailed): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#heartbeat?.cancel();
    // An EventSource gives up after any status but 200, and reconnects after the end of a stream.
    const isEventSource = this.#text.request.headers.get("accept")?.includes("text/event-stream");
    if (!this.#isBegun && !(isEventSource && isTemporary(error))) {
      sayFailure(this.#text, error);
      return;
    }
    this.#write(`event: ended\ndata: ${JSON.stringify({ reason: error.message })}\n\n`);
    this.#text.request.end();
  }
}

/** Whether the same request may succeed later, or at another member behind the same address. */
function isTemporary({ code, message }: CallFailed): boolean {
  return (
    code === Status.UNAVAILABLE ||
    message === EtcdErrors.notSupportedForLearner.message ||
    message === EtcdErrors.tooManyRequests.message ||
    message.startsWith(LIMIT_EXCEEDED.watches)
  );
}

/** @throws CallFailed */
function rangeOf(query: URLSearchParams): { key: Uint8Array; rangeEnd?: Uint8Array } {
  checkNames(query, ["key", "prefix", "after"]);
  const key = query.get("key");
  if (key === null) return prefixRange(Buffer.from(query.get("prefix") ?? ""));
  if (key !== "" && !query.has("prefix")) return { key: Buffer.from(key) };
  const problem = key === "" ? "key is empty" : "key and prefix are mutually exclusive";
  throw new CallFailed(Status.INVALID_ARGUMENT, problem);
}

/** Only the last event of a revision brings its id: a client that has seen the others alone is told them again. */
function eventText({ type, kv }: Event, next: Event | undefined): string {
  const { key, value, modRevision: revision } = kv!;
  const id = next?.kv?.modRevision === revision ? "" : `id: ${revision}\n`;
  const isDelete = type === EventType.DELETE;
  const change = { key: textOf(key), ...(!isDelete && { value: textOf(value) }), revision };
  return `${id}event: ${isDelete ? "delete" : "put"}\ndata: ${JSON.stringify(change)}\n\n`;
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("utf8");
}
