import { FORWARDING_HEADERS, type Metadata } from "@conclave/rpc";

const PREFIX = "grpc-metadata-";
const UNPREFIXED: ReadonlySet<string> = new Set(["authorization", ...FORWARDING_HEADERS]);

/** The gRPC metadata of an HTTP request: its credentials, the headers of a proxy, and headers with the gateway's prefix, such as `Grpc-Metadata-Hasleader`. */
export class CallMetadata implements Metadata {
  readonly #headers: Metadata;

  constructor(headers: Metadata) {
    this.#headers = headers;
  }

  get(name: string): string | undefined {
    const own = this.#headers.get(PREFIX + name);
    return own === undefined && UNPREFIXED.has(name) ? this.#headers.get(name) : own;
  }

  *entries(): IterableIterator<readonly [string, string]> {
    for (const [name, value] of this.#headers.entries()) {
      if (name.startsWith(PREFIX)) yield [name.slice(PREFIX.length), value];
      else if (UNPREFIXED.has(name)) yield [name, value];
    }
  }
}
