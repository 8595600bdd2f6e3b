/** One request over each protocol of the gateway. */
import { request } from "node:http";
import { connect } from "node:http2";

export interface Exchange {
  readonly method: string;
  readonly path: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** For a stream without an end: the client disconnects after this text. */
  readonly until?: string;
}

export interface Outcome {
  /** Null if no response has begun. */
  readonly status: number | null;
  readonly text: string;
  /** Whether the member has aborted the response. */
  readonly isAborted: boolean;
}

export type Protocol = (url: string, exchange: Exchange) => Promise<Outcome>;

export const overHttp1: Protocol = (url, { method, path, body, headers, until }) =>
  new Promise((resolve) => {
    const sending = request(url + path, { method, headers, agent: false }, (response) => {
      let text = "";
      const end = (isAborted: boolean) => {
        resolve({ status: response.statusCode!, text, isAborted });
        sending.destroy();
      };
      response.on("data", (chunk) => {
        text += chunk;
        if (until !== undefined && text.includes(until)) end(false);
      });
      response.on("end", () => end(false)).on("error", () => end(true));
    });
    sending.on("error", () => resolve({ status: null, text: "", isAborted: true })).end(body);
  });

export const overHttp2: Protocol = (url, { method, path, body, headers, until }) =>
  new Promise((resolve) => {
    const session = connect(url).on("error", () => {});
    const head = { ":method": method, ":path": path, ...headers };
    const stream = session.request(head, { endStream: false });
    let status: number | null = null;
    let text = "";
    const end = (isAborted: boolean) => {
      resolve({ status, text, isAborted });
      session.destroy();
    };
    stream.on("response", (fields) => {
      status = fields[":status"]!;
    });
    stream.on("data", (chunk) => {
      text += chunk;
      if (until !== undefined && text.includes(until)) end(false);
    });
    stream.on("error", () => {}).on("close", () => end(stream.rstCode !== 0));
    stream.end(body);
  });

const UPGRADE = {
  connection: "Upgrade",
  upgrade: "websocket",
  "sec-websocket-key": btoa("a 16-octet nonce"),
  "sec-websocket-version": "13",
};
const CLOSE_FRAME = Buffer.from([0x88, 2, 0x03, 0xe8]).toString("latin1");

/** The text has the frames as they arrive. Requires: the body is shorter than 126 bytes. */
export const overWebSocket: Protocol = (url, { path, body = "", headers, until }) =>
  new Promise((resolve) => {
    const sending = request(url + path, { headers: { ...UPGRADE, ...headers }, agent: false });
    sending.on("error", () => resolve({ status: null, text: "", isAborted: true }));
    sending.on("response", async (response) => {
      const text = (await response.toArray()).join("");
      resolve({ status: response.statusCode!, text, isAborted: false });
    });
    sending.on("upgrade", (_, socket, head) => {
      let text = head.toString("latin1");
      socket.on("data", (chunk: Buffer) => {
        text += chunk.toString("latin1");
        if (until === undefined || !text.includes(until)) return;
        resolve({ status: 101, text, isAborted: false });
        socket.destroy();
      });
      socket.on("error", () => {}).on("end", () => socket.destroy());
      socket.on("close", () =>
        resolve({ status: 101, text, isAborted: !text.endsWith(CLOSE_FRAME) }),
      );
      // A final text frame, whose mask is zero.
      socket.write(Buffer.from([0x81, 0x80 | body.length, 0, 0, 0, 0, ...Buffer.from(body)]));
    });
    sending.end();
  });
