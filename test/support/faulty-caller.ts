import { nextBelow, type Prng, Status, type StatusCode } from "@conclave/base";
import type {
  CallOptions,
  CallStatus,
  ClientStream,
  ClientStreamHandler,
  UnaryCallback,
} from "@conclave/rpc";
import type { ClosableCaller } from "../../packages/client/src/transport/transport.ts";

/** The possible faults of a call. A call that hangs ends only on its timeout or abort signal. */
const FAULTS = [
  "pass",
  "pass",
  "pass",
  "lose-request",
  "lose-answer",
  "hang",
  "hang-after",
] as const;
const STREAM_FAULTS = ["pass", "pass", "hang", "break"] as const;
/** The maximum delay before a loss is reported. */
const LOSS_DELAY_MAX_MS = 30;

/** Wraps a caller, and loses, hangs or breaks calls at random. Deadlines still apply. */
export class FaultyCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #prng: Prng;
  isHealthy = false;

  constructor(inner: ClosableCaller, prng: Prng) {
    this.#inner = inner;
    this.#prng = prng;
  }

  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    const fault = this.isHealthy ? "pass" : FAULTS[nextBelow(this.#prng, FAULTS.length)]!;
    const lost = () => this.#soon(() => callback(statusOf(Status.UNAVAILABLE, "lost", sent), null));
    const sent = fault !== "lose-request";
    if (fault === "pass") this.#inner.unary(path, request, options, callback);
    if (fault === "lose-request") lost();
    if (fault === "lose-answer") this.#inner.unary(path, request, options, lost);
    if (fault === "hang") hang(options, callback);
    if (fault === "hang-after") {
      this.#inner.unary(path, request, options, () => {});
      hang(options, callback);
    }
  }

  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream {
    const fault = this.isHealthy
      ? "pass"
      : STREAM_FAULTS[nextBelow(this.#prng, STREAM_FAULTS.length)]!;
    let isDeaf = fault === "hang";
    const stream = this.#inner.stream(path, options, {
      ...handler,
      onMessage: (message) => {
        if (!isDeaf) handler.onMessage(message);
      },
      onEnd: (status) => {
        if (!isDeaf || status.code === Status.CANCELLED) handler.onEnd(status);
      },
    });
    if (fault === "break") {
      this.#soon(() => {
        isDeaf = true;
        stream.cancel();
        handler.onEnd(statusOf(Status.UNAVAILABLE, "lost", true));
      });
    }
    return stream;
  }

  close(): void {
    this.#inner.close();
  }

  #soon(callback: () => void): void {
    setTimeout(callback, nextBelow(this.#prng, LOSS_DELAY_MAX_MS));
  }
}

/** Ends the call only on its deadline or signal, as the `Caller` contract requires. */
function hang({ timeoutMs, signal }: CallOptions, callback: UnaryCallback): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const end = (code: StatusCode, message: string) => {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
    callback(statusOf(code, message, true), null);
  };
  const onAbort = () => end(Status.CANCELLED, "cancelled by the caller");
  signal?.addEventListener("abort", onAbort);
  if (timeoutMs === undefined) return;
  timer = setTimeout(() => end(Status.DEADLINE_EXCEEDED, "context deadline exceeded"), timeoutMs);
}

function statusOf(code: StatusCode, message: string, mayHaveReachedServer: boolean): CallStatus {
  const trailers = { get: () => undefined, entries: () => new Map<string, string>().entries() };
  return { code, message, trailers, mayHaveReachedServer, endpoint: null };
}
