/** Maximum number of cache entries. A power of two, because revision slots are mapped to entries by masking. */
const PLACES_MAX = 1 << 17;
/** The assumed minimum size of a pair, which determines the number of entries. */
const PAIR_BYTES_MIN = 128;
/** Number of slabs. When the newest is full, the oldest is evicted as a whole. */
const SLABS = 8;

/**
 * A direct-mapped cache of recently read or written pairs, by revision slot. The bytes are kept in a ring of slabs, because a hundred
 * thousand objects that live for seconds would be promoted to the old generation and cause several full collections per second.
 */
export class ValueCache {
  /** Maps a slot to its entry. */
  readonly #mask: number;
  readonly #slots: Uint32Array;
  /** Per entry: the pair's offset in the ring, its length, and the lap in which it was written. */
  readonly #starts: Float64Array;
  readonly #lengths: Uint32Array;
  readonly #laps: Uint32Array;

  readonly #slabBytes: number;
  /** Allocated on first use. */
  readonly #slabs: (Buffer | null)[] = new Array<Buffer | null>(SLABS).fill(null);
  /** The lap in which each slab was last started. */
  readonly #slabLaps = new Uint32Array(SLABS);
  /** The current slab, write offset and lap. */
  #slab = 0;
  #end = 0;
  #lap = 1;

  constructor(bytesMax: number) {
    const filled = Math.max(1, Math.ceil(bytesMax / PAIR_BYTES_MIN));
    const places = Math.min(PLACES_MAX, 2 ** Math.ceil(Math.log2(filled)));
    this.#mask = places - 1;
    this.#slots = new Uint32Array(places);
    this.#starts = new Float64Array(places);
    this.#lengths = new Uint32Array(places);
    this.#laps = new Uint32Array(places);
    this.#slabBytes = Math.floor(bytesMax / SLABS);
    this.#slabLaps[0] = 1;
  }

  /** Bytes of the allocated slabs. */
  get bytes(): number {
    return this.#slabs.reduce((sum, slab) => sum + (slab?.length ?? 0), 0);
  }

  /** A copy of the pair, or null. */
  get(slot: number): Uint8Array | null {
    const place = slot & this.#mask;
    if (this.#slots[place] !== slot) return null;
    const start = this.#starts[place]!;
    const slab = Math.floor(start / this.#slabBytes);
    if (this.#laps[place] !== this.#slabLaps[slab]) return null; // overwritten since
    const length = this.#lengths[place]!;
    const from = start - slab * this.#slabBytes;
    const pair = Buffer.allocUnsafe(length);
    this.#slabs[slab]!.copy(pair, 0, from, from + length);
    return pair;
  }

  /** Stores a copy. A pair larger than a slab is not cached. */
  set(slot: number, pair: Uint8Array): void {
    const { length } = pair;
    if (length > this.#slabBytes || length === 0) {
      this.drop(slot);
      return;
    }
    if (this.#end + length > this.#slabBytes) this.#beginSlab();
    this.#slabs[this.#slab] ??= Buffer.allocUnsafeSlow(this.#slabBytes);
    this.#slabs[this.#slab]!.set(pair, this.#end);
    const place = slot & this.#mask;
    this.#slots[place] = slot;
    this.#starts[place] = this.#slab * this.#slabBytes + this.#end;
    this.#lengths[place] = length;
    this.#laps[place] = this.#lap;
    this.#end += length;
  }

  /** Must be called before a slot is reused for another revision. */
  drop(slot: number): void {
    const place = slot & this.#mask;
    if (this.#slots[place] === slot) this.#slots[place] = 0;
  }

  clear(): void {
    this.#slots.fill(0);
    this.#slabs.fill(null);
    this.#slab = 0;
    this.#end = 0;
  }

  /** Evicts the contents of the next slab. */
  #beginSlab(): void {
    this.#slab = (this.#slab + 1) % SLABS;
    if (this.#slab === 0) this.#lap += 1;
    this.#slabLaps[this.#slab] = this.#lap;
    this.#end = 0;
  }
}
