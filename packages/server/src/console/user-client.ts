import { Status, type StatusCode } from "@conclave/base";
import { Client, clientSettings, systemRuntime } from "@conclave/client/internal";
import { ACTION_MS } from "@conclave/console";
import type { CallStatus, Metadata } from "@conclave/rpc";
import type { MessageCodec, MethodDescriptor } from "@conclave/wire";
import type { CallFailed } from "../gateway/errors.ts";
import type { Ask } from "./action-call.ts";

const NO_TRAILERS: Metadata = { get: () => undefined, entries: () => [].values() };

/** Passes messages through unchanged, because the SDK encodes and decodes them. */
const BYTES: MessageCodec<Uint8Array> = {
  typeName: "bytes",
  create: (bytes = new Uint8Array(0)) => bytes,
  encode: (bytes) => bytes,
  encodeAfter: (fields, bytes) => Buffer.concat([fields, bytes]),
  encodeTo: () => 0,
  decode: (bytes) => bytes,
};

const methodAt = (path: string): MethodDescriptor<Uint8Array, Uint8Array> => ({
  path,
  request: BYTES,
  response: BYTES,
  requestStream: false,
  responseStream: false,
});

/**
 * Runs `work` with an SDK client that has the permissions of the console's user, so that an action has the same effect as a program's
 * call. The client supports only unary calls.
 * @throws CallFailed
 */
export async function withClient<Result>(
  ask: Ask,
  namespace: string,
  work: (client: Client) => Promise<Result>,
): Promise<Result> {
  let refusal: CallFailed | null = null;
  const status = (code: StatusCode, message: string): CallStatus => ({
    ...{ code, message, trailers: NO_TRAILERS },
    mayHaveReachedServer: true,
    endpoint: null,
  });
  const client = new Client(
    {
      unary(path, bytes, _options, callback) {
        ask(methodAt(path), bytes).then(
          (response) => callback(status(Status.OK, ""), response),
          (error) => {
            refusal = error as CallFailed;
            callback(status(refusal.code, refusal.message), null);
          },
        );
      },
      stream() {
        throw new Error("console actions cannot open streams");
      },
      close() {},
    },
    clientSettings({ namespace, retry: { retries: 0 } }),
    systemRuntime(),
    AbortSignal.timeout(ACTION_MS),
  );
  try {
    return await work(client);
  } catch (error) {
    if (refusal !== null) throw refusal;
    throw error;
  } finally {
    await client.close();
  }
}
