import { Status } from "@conclave/base";
import type { CallOptions, ClientStream, ClientStreamHandler, UnaryCallback } from "@conclave/rpc";
import type { ClosableCaller } from "../transport/transport.ts";
import { statusOf } from "./scripted-caller.ts";

/** What to do to a unary call: drop it before it is sent, drop its answer after it took effect, or fail it and send it later. */
export type UnaryFault = "drop-request" | "drop-answer" | "hold-request";

/** A real caller whose calls a test can lose, and whose streams it can cut. */
export class FaultyCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #cuts = new Set<() => void>();
  readonly #held: (() => Promise<unknown>)[] = [];
  /** Decides about each unary call by its path; undefined lets it pass. */
  faultOf: (path: string) => UnaryFault | undefined = () => undefined;
  #streamsAreCutOff = false;
  /** How many unary calls were made, by path. */
  readonly calls = new Map<string, number>();
  /** Unary calls that were answered. */
  answers = 0;
  /** Unary calls without a fault that wait for their answer. */
  underWay = 0;
  /** Of all answers and messages that came. */
  bytesReceived = 0;

  constructor(inner: ClosableCaller) {
    this.#inner = inner;
  }

  /** Loses the next unary call to `path`, once. */
  failNext(path: string, fault: UnaryFault): void {
    this.faultOf = (called) => {
      if (called !== path) return undefined;
      this.faultOf = () => undefined;
      return fault;
    };
  }

  /** Sends what was held, one by one, as a member reads it that stood still. @returns how many requests that were */
  async sendHeld(): Promise<number> {
    const held = this.#held.splice(0);
    for (const send of held) await send();
    return held.length;
  }

  /** Ends every stream as a lost connection does. */
  cutStreams(): void {
    for (const cut of [...this.#cuts]) cut();
  }

  /** Ends every stream, and every later one before anything comes through it, until {@link restoreStreams}. */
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
