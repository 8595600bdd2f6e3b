import { Status } from "@conclave/base";
import type { CallOptions, ClientStream, ClientStreamHandler, UnaryCallback } from "@conclave/rpc";
import type { ClosableCaller } from "../transport/transport.ts";
import { statusOf } from "./scripted-caller.ts";

/** A fault of a unary call: drop the request, drop the response after the call took effect, or fail the call and send it later. */
export type UnaryFault = "drop-request" | "drop-answer" | "hold-request";

/** Wraps a real caller, so that a test can drop its calls and cut its streams. */
export class FaultyCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #cuts = new Set<() => void>();
  readonly #held: (() => Promise<unknown>)[] = [];
  /** Chooses the fault of each unary call by its path; undefined means none. */
  faultOf: (path: string) => UnaryFault | undefined = () => undefined;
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
      setImmediate(lose);
    } else if (fault === "drop-request") setImmediate(lose);
    else if (fault === "drop-answer") this.#inner.unary(path, request, options, lose);
    else {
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
    let over = false;
    const stream = this.#inner.stream(path, options, {
      ...handler,
      onMessage: (message) => {
        this.bytesReceived += message.length;
        if (!over && !this.#streamsAreCutOff) handler.onMessage(message);
      },
      onEnd: (status) => {
        this.#cuts.delete(cut);
        if (!over) handler.onEnd(status);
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
    if (this.#streamsAreCutOff) setImmediate(cut);
    return stream;
  }

  close(): void {
    this.#inner.close();
  }
}
