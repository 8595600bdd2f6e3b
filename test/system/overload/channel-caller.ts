import { type Channel, createChannel } from "@conclave/rpc";

/** The result of a call. Status 0 is success. */
export interface CallEnd {
  readonly status: number;
  readonly text: string;
}

/** Makes unary calls of any size, and respects flow control. */
export class ChannelCaller implements Disposable {
  /** Sent with each call. */
  metadata: Readonly<Record<string, string>> = {};
  readonly #channel: Channel;

  constructor(port: number) {
    // Like etcd's Go client, it queues any amount of output. The default is 512 MiB.
    const limits = { outputBytesMax: Number.POSITIVE_INFINITY };
    this.#channel = createChannel({ endpoints: [`127.0.0.1:${port}`], limits });
  }

  call(path: string, body: Uint8Array): Promise<CallEnd> {
    const options = { waitForReady: true, metadata: this.metadata };
    return new Promise((resolve) => {
      this.#channel.unary(path, body, options, ({ code, message }) =>
        resolve({ status: code, text: message }),
      );
    });
  }

  [Symbol.dispose](): void {
    this.#channel.close();
  }
}

interface AnyCaller {
  call(path: string, body: Uint8Array): Promise<CallEnd>;
}

/** Makes the calls with at most `atOnce` in flight. @throws Error on the first failure */
export async function callAll(
  caller: AnyCaller,
  path: string,
  bodies: Iterable<Uint8Array>,
  atOnce = 500,
): Promise<void> {
  const source = bodies[Symbol.iterator]();
  const worker = async (): Promise<void> => {
    for (let next = source.next(); !next.done; next = source.next()) {
      const { status, text } = await caller.call(path, next.value);
      if (status !== 0) throw new Error(`${path}: ${status} ${text}`);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}
