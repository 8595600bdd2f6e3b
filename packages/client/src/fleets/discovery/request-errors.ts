/** Failures of a request that are the caller's, and so must not count against an instance. */
import { Readable } from "node:stream";
import { isStream } from "./send-once.ts";

/** Node's `fetch` reports these like network errors: a header that it does not send, or a wrong Content-Length. */
const REFUSED_CODES: ReadonlySet<unknown> = new Set([
  "UND_ERR_INVALID_ARG",
  "UND_ERR_NOT_SUPPORTED",
  "UND_ERR_REQ_CONTENT_LENGTH_MISMATCH",
]);

/**
 * `fetch` rejects with a TypeError both for a network error and for invalid options.
 * @throws TypeError if `error` is due to the options, such as a malformed header or the method TRACE
 */
export function throwIfRefused(error: unknown, { body = null, ...init }: RequestInit): void {
  // A stream may have been consumed.
  const unread = isStream(body) ? new ReadableStream() : body;
  new Request("http://localhost/", { ...init, body: unread, signal: null });
  const { cause } = Object(error);
  if (!REFUSED_CODES.has(cause?.code)) return;
  throw new TypeError(`fetch refused the request: ${cause.message}`, { cause: error });
}

/** Passes a streamed body on, and records whether its source has failed or is being waited for. */
export class Upload {
  readonly body: NonNullable<RequestInit["body"]>;
  /** Whether the source had been read before, which `fetch` may refuse. */
  readonly isUsed: boolean;
  /** What the source threw. */
  failure: { readonly error: unknown } | null = null;
  isAwaitingSource = false;
  /** Once `fetch` has given up the source, its failure is only a consequence. */
  #isCancelled = false;

  /** Requires: `isStream(source)`. */
  constructor(source: NonNullable<RequestInit["body"]>) {
    const isWebStream = source instanceof ReadableStream;
    this.isUsed = (isWebStream && source.locked) || Readable.isDisturbed(source as Readable);
    if (this.isUsed) this.body = source;
    else if (isWebStream) this.body = this.#streamOf(source);
    else this.body = this.#iterableOf(source as AsyncIterable<Uint8Array>);
  }

  #streamOf(source: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
    let reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
      reader ??= source.getReader();
      const { done, value } = await this.#observe(reader.read());
      if (done) controller.close();
      else controller.enqueue(value);
    };
    const cancel = (reason: unknown) => {
      this.#isCancelled = true;
      return (reader ?? source).cancel(reason);
    };
    return new ReadableStream({ pull, cancel }, { highWaterMark: 0 });
  }

  #iterableOf(source: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    return {
      [Symbol.asyncIterator]: () => {
        const iterator = source[Symbol.asyncIterator]();
        return {
          next: () => this.#observe(iterator.next()),
          return: async () => {
            this.#isCancelled = true;
            return (await iterator.return?.()) ?? { done: true, value: undefined };
          },
        };
      },
    };
  }

  async #observe<Chunk>(reading: Promise<Chunk>): Promise<Chunk> {
    this.isAwaitingSource = true;
    try {
      return await reading;
    } catch (error) {
      if (!this.#isCancelled) this.failure = { error };
      throw error;
    } finally {
      this.isAwaitingSource = false;
    }
  }
}
