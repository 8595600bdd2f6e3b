const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/** Splits a stream of JSON objects, with or without whitespace between them, into one string per object. */
export class ValueSplitter {
  readonly #bytesMax: number;
  #kept: Buffer[] = [];
  #keptBytes = 0;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  /** @param bytesMax the maximum size of one value */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Whether a value has begun and not ended. */
  get isInside(): boolean {
    return this.#keptBytes > 0;
  }

  /** Whether the current value is neither an object nor an array, in which case it would never end. */
  get isStray(): boolean {
    return this.isInside && this.#depth <= 0;
  }

  /**
   * @param chunk must not be modified afterwards
   * @returns the values that end in this chunk
   * @throws RangeError if a value exceeds the size limit
   */
  push(chunk: Buffer): string[] {
    const values: string[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length; at += 1) {
      const octet = chunk[at]!;
      if (this.#isInString) this.#passString(octet);
      else if (octet === QUOTE) this.#isInString = true;
      else if (octet === 0x7b || octet === 0x5b) this.#depth += 1;
      else if (octet === 0x7d || octet === 0x5d) {
        this.#depth -= 1;
        if (this.#depth > 0) continue;
        values.push(this.#take(chunk.subarray(start, at + 1)));
        start = at + 1;
      } else if (at === start && !this.isInside && isSpace(octet)) start = at + 1;
    }
    this.#keep(chunk.subarray(start));
    return values;
  }

  #passString(octet: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (octet === BACKSLASH) this.#isEscaped = true;
    else if (octet === QUOTE) this.#isInString = false;
  }

  #take(last: Buffer): string {
    this.#keep(last);
    const text = Buffer.concat(this.#kept).toString("utf8");
    this.#kept = [];
    this.#keptBytes = 0;
    this.#depth = 0;
    return text;
  }

  #keep(part: Buffer): void {
    if (part.length === 0) return;
    this.#keptBytes += part.length;
    if (this.#keptBytes > this.#bytesMax) {
      throw new RangeError(`a JSON value is longer than ${this.#bytesMax} bytes`);
    }
    this.#kept.push(part);
  }
}

function isSpace(octet: number): boolean {
  return octet === 0x20 || octet === 0x0a || octet === 0x0d || octet === 0x09;
}
