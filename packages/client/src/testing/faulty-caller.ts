import { Status, type StatusCode } from "@conclave/base";
import type { CallOptions, ClientStream, ClientStreamHandler, UnaryCallback } from "@conclave/rpc";
import type { ClosableCaller } from "../etcd/transport/transport.ts";
import { statusOf } from "./scripted-caller.ts";

/** A fault of a unary call. A call that hangs ends only on its timeout or abort signal. */
export type UnaryFault =
  | "drop-request"
  /** Drops the response after the call took effect. */
  | "drop-answer"
  /** Fails the call, and sends it later. */
  | "hold-request"
  /** Fails the call, and reports that it was not sent. */
  | "refuse"
  | "hang"
  /** Hangs after the call took effect. */
  | "hang-after";

/** A stream that hangs delivers nothing until it is cancelled. One that breaks ends soon after it was opened. */
export type StreamFault = "hang" | "break";

/** Wraps a real caller, so that a test can drop its calls and cut its streams. */
export class FaultyCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #cuts = new Set<() => void>();
  readonly #held: (() => Promise<unknown>)[] = [];
  /** Chooses the fault of each unary call by its path; undefined means none. */
  faultOf: (path: string) => UnaryFault | undefined = () => undefined;
  /** Chooses the fault of each new stream. */
  streamFaultOf: () => StreamFault | undefined = () => undefined;
  /** The delay before an injected failure is reported. Default: the next turn, or at once for a dropped response. */
  delayMsOf: (() => number) | undefined;
  #streamsAreCutOff = false;
  /** How many unary calls were made, by path. */
  readonly calls = new Map<string, number>();
  /** Unary calls that received a response. */
  answers = 0;
  /** Unary calls without a fault that are in flight. */
  underWay = 0;
  /** The total size of all responses and stream messages. */
  bytesReceived = 0;

  constructor(inner: ClosableCaller) {
    this.#inner = inner;
  }

  /** Applies `fault` to the next unary call to `path`. */
  failNext(path: string, fault: UnaryFault): void {
    this.faultOf = (called) => {
      if (called !== path) return undefined;
      this.faultOf = () => undefined;
      return fault;
    };
  }

  /** Sends the held requests one at a time, as a paused member would read them on resuming. @returns their number */
  async sendHeld(): Promise<number> {
    const held = this.#held.splice(0);
    for (const send of held) await send();
    return held.length;
  }

  /** Ends every stream as a lost connection does. */
  cutStreams(): void {
    for (const cut of [...this.#cuts]) cut();
  }

  /** Ends all streams, and each new one before it delivers anything, until {@link restoreStreams}. */
  cutOffStreams(): void {
    this.#streamsAreCutOff = true;
    this.cutStreams();
  }

  restoreStreams(): void {
    this.#streamsAreCutOff = false;
  }

  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    this.calls.set(path, (this.calls.get(path) ?? 0) + 1);
    const fault = this.faultOf(path);
    const lose = () => callback(statusOf(Status.UNAVAILABLE, "connection lost"), null);
    if (fault === "hold-request") {
      const bytes = Uint8Array.from(request);
      this.#held.push(() => new Promise((done) => this.#inner.unary(path, bytes, {}, done)));
      this.#later(lose);
    } else if (fault === "drop-request") this.#later(lose);
    else if (fault === "drop-answer") {
      this.#inner.unary(path, request, options, this.delayMsOf ? () => this.#later(lose) : lose);
    } else if (fault === "refuse") {
      this.#later(() => callback(statusOf(Status.UNAVAILABLE, "connection refused", false), null));
    } else if (fault === "hang" || fault === "hang-after") {
      if (fault === "hang-after") this.#inner.unary(path, request, options, () => {});
      hang(options, callback);
    } else {
      this.underWay += 1;
      this.#inner.unary(path, request, options, (status, answer) => {
        this.underWay -= 1;
        this.answers += 1;
        this.bytesReceived += answer?.length ?? 0;
        callback(status, answer);
      });
    }
  }

  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream {
    const fault = this.streamFaultOf();
    let over = false;
    const stream = this.#inner.stream(path, options, {
      ...handler,
      onMessage: (message) => {
        this.bytesReceived += message.length;
        if (!over && !this.#streamsAreCutOff && fault !== "hang") handler.onMessage(message);
      },
      onEnd: (status) => {
        this.#cuts.delete(cut);
        if (!over && (fault !== "hang" || status.code === Status.CANCELLED)) handler.onEnd(status);
        over = true;
      },
    });
    const cut = () => {
      if (over) return;
      over = true;
      stream.cancel();
      handler.onEnd(statusOf(Status.UNAVAILABLE, "connection lost"));
    };
    this.#cuts.add(cut);
    if (this.#streamsAreCutOff || fault === "break") this.#later(cut);
    return stream;
  }

  close(): void {
    this.#inner.close();
  }

  #later(report: () => void): void {
    if (this.delayMsOf === undefined) setImmediate(report);
    else setTimeout(report, this.delayMsOf());
  }
}

/** Ends the call only on its deadline or signal, as the `Caller` contract requires. */
function hang({ timeoutMs, signal }: CallOptions, callback: UnaryCallback): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const end = (code: StatusCode, message: string) => {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
    callback(statusOf(code, message), null);
  };
  const onAbort = () => end(Status.CANCELLED, "cancelled by the caller");
  signal?.addEventListener("abort", onAbort);
  if (timeoutMs === undefined) return;
  timer = setTimeout(() => end(Status.DEADLINE_EXCEEDED, "context deadline exceeded"), timeoutMs);
}
