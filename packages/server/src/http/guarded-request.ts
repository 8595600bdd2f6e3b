import type {
  BodyReader,
  Metadata,
  PeerAddress,
  WebAnswer,
  WebHead,
  WebRequest,
} from "@conclave/rpc";
import type { Boundary } from "../reporting/boundary.ts";
import { guardCalls, type OpenCall } from "../reporting/guard-calls.ts";
import { Report } from "../reporting/report.ts";

/** The exception may have come after a write was proposed. */
export const INTERNAL_ERROR =
  "internal error; the request may have taken effect; see the member's log";

const TEXT_FAILURE: WebAnswer = {
  status: 500,
  headers: [["content-type", "text/plain; charset=utf-8"]],
  body: `${INTERNAL_ERROR}\n`,
};

/**
 * An HTTP request behind the boundary. The first exception of its handler ends it with status 500,
 * or aborts a response that has begun. The handler then sees a client that has disconnected.
 */
export class GuardedRequest implements WebRequest {
  readonly method: string;
  readonly path: string;
  readonly host: string | undefined;
  readonly headers: Metadata;
  readonly peer: PeerAddress;
  /** Runs the handler's promises and timers. */
  readonly report: Report;
  onCancel: (() => void) | null = null;
  /** Returns the response after an exception. A route replaces it to use its own format. */
  failureAnswer: () => WebAnswer = () => TEXT_FAILURE;
  readonly #request: WebRequest;
  readonly #boundary: Boundary;
  #response: "none" | "begun" | "ended" = "none";

  constructor(request: WebRequest, boundary: Boundary) {
    this.method = request.method;
    this.path = request.path;
    this.host = request.host;
    this.headers = request.headers;
    this.peer = request.peer;
    this.#request = request;
    this.#boundary = boundary;
    this.report = new Report(boundary, "http", () => this.#fail());
    this.report.atEnd(() => this.onCancel?.());
    request.onCancel = () => this.report.end();
  }

  #fail(): void {
    try {
      if (this.#response !== "none") return;
      this.#request.answer(this.failureAnswer());
      this.#response = "ended";
    } finally {
      if (this.#response !== "ended") this.#request.abort();
    }
  }

  /** See {@link guardCalls}. */
  guardCalls(open: OpenCall): OpenCall {
    return guardCalls(this.#boundary, this.report, open);
  }

  /** See {@link Boundary.sendToCore}. */
  sendToCore(action: () => void): void {
    this.#boundary.sendToCore(action);
  }

  readBody(reader: BodyReader, isStream?: boolean): void {
    const onBody = this.report.guard((chunk: Buffer) => reader.onBody(chunk));
    const onBodyEnd = this.report.guard(() => reader.onBodyEnd());
    this.#request.readBody({ onBody, onBodyEnd }, isStream);
  }

  set onDrain(callback: (() => void) | null) {
    this.#request.onDrain = callback && this.report.guard(callback);
  }

  pause(): void {
    this.#request.pause();
  }

  resume(): void {
    this.#request.resume();
  }

  /** Node reports a write after the end of a response as an uncaught error. */
  get #isWritable(): boolean {
    return this.#response !== "ended" && !this.report.hasFailed;
  }

  answer(answer: WebAnswer): void {
    if (!this.#isWritable) return;
    this.#response = "begun";
    this.#request.answer(answer);
    this.#response = "ended";
  }

  begin(head: WebHead): void {
    if (!this.#isWritable) return;
    this.#response = "begun";
    this.#request.begin(head);
  }

  write(piece: Buffer): boolean {
    return this.#isWritable && this.#request.write(piece);
  }

  end(): void {
    if (!this.#isWritable) return;
    this.#request.end();
    this.#response = "ended";
  }

  abort(): void {
    if (!this.#isWritable) return;
    this.#request.abort();
    this.#response = "ended";
  }
}
