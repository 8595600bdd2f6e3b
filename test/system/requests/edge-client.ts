import assert from "node:assert";
import { Agent, request } from "node:http";
import { type ClientHttp2Session, connect, constants } from "node:http2";
import { Status } from "@conclave/base";
import { createChannel } from "@conclave/rpc";
import { Election, Watch } from "@conclave/wire";
import { onTestFinished } from "vitest";
import { defaultHttpLimits } from "../../../packages/server/src/http/http-service.ts";

export type Fields = Readonly<Record<string, string>>;

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly query?: Fields;
  readonly headers?: Fields;
  readonly body?: string;
}

/** The status, with the beginning of the body. */
type Outcome = { readonly status: number; readonly text: string } | Error;

const noResponse = (): Error => new DOMException("no response", "AbortError");
const searchOf = (query?: Fields): string => (query ? `?${new URLSearchParams(query)}` : "");

/** Their streams may have nothing to say, such as after the cancellation of an unknown watch. */
const QUIET = [Watch.Watch.path, Election.Observe.path, "/v3/watch", "/v3/election/observe"];
/** Between the edges at 32 KiB, which HTTP/2 takes, and those at 64 KiB. */
const HTTP2_HEAD_BYTES_MAX = 48 * 1024;
const QUIET_MS = 100;
const ANSWER_MS_MAX = 60_000;
const timeoutOf = (path: string): number => (QUIET.includes(path) ? QUIET_MS : ANSWER_MS_MAX);

/** Sends requests as one user, and fails unless each gets a response or a refusal with a reason. */
export class EdgeClient {
  /** How many requests were served, and how many refused. */
  readonly counts = { served: 0, refused: 0 };
  readonly #url: string;
  readonly #credentials: Fields;
  readonly #channel: ReturnType<typeof createChannel>;
  readonly #session: ClientHttp2Session;
  readonly #agent = new Agent({ keepAlive: true });

  /** @param credentials headers, which are also sent as metadata */
  constructor(url: string, credentials: Fields) {
    this.#url = url;
    this.#credentials = credentials;
    this.#channel = createChannel({ endpoints: [url] });
    this.#session = connect(url).on("error", () => {});
    onTestFinished(() => {
      this.#session.destroy();
      this.#channel.close();
      this.#agent.destroy();
    });
  }

  /** Waits for the first message, or the status. */
  async grpc(title: string, path: string, body: Uint8Array, more: Fields = {}): Promise<void> {
    const options = { metadata: { ...this.#credentials, ...more }, timeoutMs: timeoutOf(path) };
    const { code, message } = await new Promise<{ code: number; message: string }>((resolve) => {
      const stream = this.#channel.stream(path, options, {
        onMessage() {
          resolve({ code: Status.OK, message: "" });
          queueMicrotask(() => stream.cancel());
        },
        onDrain() {},
        onEnd: resolve,
      });
      stream.send(body);
      stream.halfClose();
    });
    if (code === Status.DEADLINE_EXCEEDED && QUIET.includes(path)) return;
    this.#count(title, code, message);
  }

  #count(title: string, code: number, message: string): void {
    const isUnanswered = code === Status.DEADLINE_EXCEEDED || code === Status.UNAVAILABLE;
    const isClear = code === Status.OK || (message !== "" && !isUnanswered);
    assert(isClear, `${title}: ${code} ${message.slice(0, 200)}`);
    this.counts[code === Status.OK ? "served" : "refused"] += 1;
  }

  async http(title: string, sent: HttpRequest): Promise<void> {
    const { body: _, ...head } = sent;
    const headBytes = JSON.stringify(head).length;
    const isTooLong = headBytes > defaultHttpLimits.headerBytesMax;
    const needsHttp2 = isTooLong && headBytes < HTTP2_HEAD_BYTES_MAX;
    const outcome = await (needsHttp2 ? this.#overHttp2(sent) : this.#overHttp1(sent));
    if (outcome instanceof Error) {
      if (outcome.name === "AbortError" && QUIET.includes(sent.path)) return;
      // Node answers 431 and closes, and the reset for the unread rest may overtake that.
      assert(
        isTooLong && !needsHttp2 && /ECONNRESET|EPIPE/.test(outcome.message),
        `${title}: ${outcome}`,
      );
      return;
    }
    const { status, text } = outcome;
    // As in etcd, the status is 500 for the code UNKNOWN, and for a message that cannot be decoded.
    const isRefusal =
      status < 500 || /"code":2,|, at byte \d/.test(text) || isCallersFault(sent, status);
    assert(isRefusal, `${title}: ${status} ${text.slice(0, 200)}`);
    this.counts[status < 400 ? "served" : "refused"] += 1;
  }

  #overHttp2({ method, path, query, headers, body }: HttpRequest): Promise<Outcome> {
    const head = { ":method": method, ":path": path + searchOf(query) };
    const stream = this.#session.request(
      { ...head, ...this.#credentials, ...headers },
      { endStream: false },
    );
    return new Promise<Outcome>((resolve) => {
      stream.on("response", ({ ":status": status = 0 }) => {
        stream.once("data", (chunk: Buffer) => resolve({ status, text: chunk.toString("latin1") }));
        stream.on("end", () => resolve({ status, text: "" }));
      });
      stream.setTimeout(timeoutOf(path), () => resolve(noResponse()));
      stream.on("error", resolve).on("close", () => resolve(new Error("the stream was reset")));
      stream.end(body);
    }).finally(() => stream.close(constants.NGHTTP2_CANCEL));
  }

  #overHttp1({ method, path, query, headers, body }: HttpRequest): Promise<Outcome> {
    const options = {
      method,
      headers: { ...this.#credentials, ...headers },
      setHost: headers?.host === undefined,
      agent: this.#agent,
    };
    return new Promise((resolve) => {
      const sending = request(this.#url + path + searchOf(query), options, (response) => {
        const status = response.statusCode!;
        const isEndless = status === 200 && response.headers["content-length"] === undefined;
        let text = "";
        response.on("data", (chunk: Buffer) => {
          text += chunk.toString("latin1", 0, 1_000);
          if (!isEndless) return;
          resolve({ status, text });
          sending.destroy();
        });
        response.on("end", () => resolve({ status, text })).on("error", resolve);
      });
      const giveUp = () => sending.destroy(noResponse());
      const timer = setTimeout(giveUp, timeoutOf(path));
      sending.on("error", resolve).on("close", () => clearTimeout(timer));
      sending.end(body);
    });
  }
}

/** A deadline may be too short. */
function isCallersFault({ headers }: HttpRequest, status: number): boolean {
  return status === 504 && headers?.["grpc-timeout"] !== undefined;
}
