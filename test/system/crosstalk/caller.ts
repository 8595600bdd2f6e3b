import assert from "node:assert/strict";
import { Status } from "@conclave/base";
import { methodOf } from "../../support/etcd-protocol.ts";
import type { Link, Request } from "./links.ts";

const PREFIX_BYTES = 5;
/** A busy member may refuse any call. */
const OVERLOAD = /too many|timed out/;

/** The call was cancelled, cut or refused for load, so there is no response to check. */
export class Disturbed extends Error {}

/** Returns the length of the first message, or 0 if it is incomplete. */
type Framing = (bytes: Buffer) => number;

const grpcFraming: Framing = (bytes) => {
  if (bytes.length < PREFIX_BYTES) return 0;
  assert.equal(bytes[0], 0, "a message has a damaged prefix");
  const length = PREFIX_BYTES + bytes.readUInt32BE(1);
  return bytes.length < length ? 0 : length;
};
const lineFraming: Framing = (bytes) => bytes.indexOf("\n") + 1;

/** Makes one call on a link. It rejects with {@link Disturbed}, or with what was wrong. */
export class Caller {
  readonly #link: Link;
  readonly #credentials: Request["headers"];
  readonly #signal: AbortSignal;

  /** @param signal aborts when the call is to be cancelled, and before the link is cut */
  constructor(link: Link, credentials: Request["headers"], signal: AbortSignal) {
    this.#link = link;
    this.#credentials = credentials;
    this.#signal = signal;
  }

  async grpc<Response>(
    name: string,
    request: object,
    onResponse: (response: Response) => void,
    expected: number = Status.OK,
  ): Promise<void> {
    const { path, encode, decode } = methodOf(name);
    const message = encode(request);
    const body = Buffer.concat([Buffer.alloc(PREFIX_BYTES), message]);
    body.writeUInt32BE(message.length, 1);
    const headers = { "content-type": "application/grpc", te: "trailers" };
    await this.#exchange({ path, headers, body }, expected, grpcFraming, (bytes) =>
      onResponse(decode(bytes.subarray(PREFIX_BYTES)) as Response),
    );
  }

  async lines(path: string, json: object | null, onLine: (line: string) => void): Promise<void> {
    const request = { path, headers: {}, ...(json && { body: Buffer.from(JSON.stringify(json)) }) };
    await this.#exchange(request, 200, lineFraming, (bytes) => {
      const line = bytes.toString("latin1", 0, bytes.length - 1);
      if (OVERLOAD.test(line)) throw new Disturbed();
      onLine(line);
    });
  }

  async #exchange(
    request: Pick<Request, "path" | "headers" | "body">,
    expected: number,
    framing: Framing,
    onMessage: (bytes: Buffer) => void,
  ): Promise<void> {
    const signal = this.#signal;
    const broken = new AbortController();
    let rest = Buffer.alloc(0);
    const onBody = (chunk: Buffer): void => {
      rest = Buffer.concat([rest, chunk]);
      try {
        for (let length = framing(rest); length > 0; length = framing(rest)) {
          onMessage(rest.subarray(0, length));
          rest = rest.subarray(length);
        }
      } catch (error) {
        broken.abort(error);
      }
    };
    const { status, text } = await this.#link.exchange({
      ...request,
      headers: { ...request.headers, ...this.#credentials },
      signal: AbortSignal.any([signal, broken.signal]),
      onBody,
    });
    broken.signal.throwIfAborted();
    if (signal.aborted || OVERLOAD.test(text)) throw new Disturbed();
    assert.equal(status, expected, `${request.path} ended with ${status}: ${text}`);
    assert.equal(rest.length, 0, `${request.path} ended inside a message`);
  }
}
