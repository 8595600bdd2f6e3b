import { Status, type StatusCode } from "@conclave/base";
import type { DirectCall, DirectCaller } from "@conclave/rpc";
import { jsonOfBytes, PiecewiseJson } from "@conclave/wire/json";
import { CallFailed, refuse } from "./errors.ts";
import { type ExchangeOptions, firstMessage, joined, tooLarge } from "./exchange.ts";
import { readWholeBody } from "./read-body.ts";

/** One JSON object in, one out. */
export class UnaryExchange implements DirectCaller {
  writable = true;
  readonly #o: ExchangeOptions;
  #call: DirectCall | null = null;
  #isAnswered = false;
  /** Converts a response that is too large to buffer. */
  #pieces: PiecewiseJson | null = null;

  constructor(options: ExchangeOptions) {
    this.#o = options;
    const { request, jsonBytesMax: bytesMax, budget } = options;
    request.onCancel = () => this.#call?.cancel();
    const onWhole = (body: Buffer) => this.#sendRequest(body.toString("utf8"));
    readWholeBody(request, { bytesMax, budget }, onWhole, () => this.#refuse(tooLarge(bytesMax)));
  }

  #sendRequest(text: string): void {
    try {
      const message = firstMessage(this.#o.route, text);
      this.#call = this.#o.call(this);
      this.#call.request(message);
      this.#call.requestsEnd();
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      this.#refuse(error);
    }
  }

  #refuse({ code, message }: CallFailed): void {
    refuse(this.#o.request, code, message, this.#o.headers);
  }

  onMessage(message: Uint8Array, rest?: Uint8Array): boolean {
    const { request, route, headers } = this.#o;
    this.#isAnswered = true;
    const json = jsonOfBytes(route.response, joined(message, rest));
    request.answer({ status: 200, headers, body: `${json}\n` });
    return true;
  }

  onPiece(piece: Uint8Array): boolean {
    const { request, route, headers } = this.#o;
    if (this.#pieces === null) {
      this.#pieces = new PiecewiseJson(route.response);
      request.onDrain = () => this.#call?.drained();
      request.begin({ status: 200, headers });
    }
    return request.write(Buffer.from(this.#pieces.push(piece)));
  }

  onEnd(code: StatusCode, message: string): void {
    if (this.#isAnswered) return;
    this.#isAnswered = true;
    const { request, headers } = this.#o;
    if (this.#pieces === null) refuse(request, code, message, headers);
    else if (code !== Status.OK) request.abort();
    else {
      request.write(Buffer.from(`${this.#pieces.end()}\n`));
      request.end();
    }
  }

  pause(): void {}
  resume(): void {}
}
