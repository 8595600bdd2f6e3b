import type { BodyReader, WebRequest } from "@conclave/rpc";

/** Reads a whole body, or discards it if it is too large. Calls exactly one of the callbacks. */
export function readWholeBody(
  request: WebRequest,
  bytesMax: number,
  onWhole: (body: Buffer) => void,
  onTooLarge: () => void,
): void {
  request.readBody(new WholeBody(bytesMax, onWhole, onTooLarge));
}

class WholeBody implements BodyReader {
  readonly #bytesMax: number;
  readonly #onWhole: (body: Buffer) => void;
  readonly #onTooLarge: () => void;
  #chunks: Buffer[] = [];
  #bytes = 0;

  constructor(bytesMax: number, onWhole: (body: Buffer) => void, onTooLarge: () => void) {
    this.#bytesMax = bytesMax;
    this.#onWhole = onWhole;
    this.#onTooLarge = onTooLarge;
  }

  get #isTooLarge(): boolean {
    return this.#bytes > this.#bytesMax;
  }

  onBody(chunk: Buffer): void {
    if (this.#isTooLarge) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (!this.#isTooLarge) return;
    this.#chunks = [];
    this.#onTooLarge();
  }

  onBodyEnd(): void {
    if (this.#isTooLarge) return;
    const [first] = this.#chunks;
    this.#onWhole(this.#chunks.length === 1 ? first! : Buffer.concat(this.#chunks));
  }
}
