import type { ByteString } from "@conclave/base";

const NOT_A_BYTE = /[\u0100-\uffff]/;

/**
 * The bytes of the string that is being searched for. They can be compared four at a time, whereas
 * V8 checks the representation of a string for every character that is read from it.
 */
export class SearchKey {
  /** The key is in `[0, length)`. */
  view: DataView = new DataView(new ArrayBuffer(0));
  length = 0;
  /**
   * False if the string continues with a character above 0xff, as the bound of a range may. It then
   * sorts after all keys that start with its bytes.
   */
  isByteString = true;
  /** As long as the longest key so far, which the size of a request limits. */
  #bytes: Buffer = Buffer.alloc(0);
  #text = "";

  set(text: ByteString): this {
    if (text === this.#text) return this;
    if (text.length > this.#bytes.length) {
      this.view = new DataView(new ArrayBuffer(text.length));
      this.#bytes = Buffer.from(this.view.buffer);
    }
    this.#text = text;
    Buffer.prototype.latin1Write.call(this.#bytes, text, 0, text.length);
    this.isByteString = !NOT_A_BYTE.test(text);
    this.length = this.isByteString ? text.length : text.search(NOT_A_BYTE);
    return this;
  }
}

const shared = new SearchKey();

/** The result is valid until the next call. */
export function searchKeyOf(text: ByteString): Readonly<SearchKey> {
  return shared.set(text);
}
