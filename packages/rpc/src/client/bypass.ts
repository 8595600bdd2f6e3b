import type { Caller, CallOptions, ClientStream, ClientStreamHandler } from "../grpc/call.ts";

type Channel = Caller & { close(): void };

/**
 * Second connections, for streams that must not wait behind large messages. HTTP/2 interleaves
 * only the frames that have not been written yet, and the buffers behind that hold many seconds of
 * a slow link. Another TCP connection gets its own share of the link.
 *
 * An endpoint has at most one, which is closed with its last stream. It may reach another member
 * than the endpoint's path, so its streams have no endpoint, and are no evidence about that path.
 */
export class Bypasses {
  readonly #open: (endpoint: string) => Channel;
  readonly #byEndpoint = new Map<string, { readonly channel: Channel; streamCount: number }>();

  constructor(open: (endpoint: string) => Channel) {
    this.#open = open;
  }

  stream(
    endpoint: string,
    method: string,
    { failover: _, ...options }: CallOptions,
    handler: ClientStreamHandler,
  ): ClientStream {
    const bypass = this.#byEndpoint.getOrInsertComputed(endpoint, () => ({
      channel: this.#open(endpoint),
      streamCount: 0,
    }));
    bypass.streamCount += 1;
    const onEnd: typeof handler.onEnd = (status) => {
      bypass.streamCount -= 1;
      if (bypass.streamCount === 0) {
        this.#byEndpoint.delete(endpoint);
        bypass.channel.close();
      }
      handler.onEnd(status);
    };
    const own = { ...options, avoidsBacklog: false, hidesEndpoint: true };
    return bypass.channel.stream(method, own, { ...handler, onEnd });
  }

  close(): void {
    for (const { channel } of this.#byEndpoint.values()) channel.close();
  }
}
