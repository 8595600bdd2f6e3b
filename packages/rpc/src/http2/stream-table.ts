/** The initial and maximum number of slots. Both are powers of two. */
const PLACES_MIN = 8;
const PLACES_MAX = 1_024;
const NO_ID = 0;

/**
 * The open streams of a connection, by id. Ids increase by two and most streams are short-lived, so the newest are kept in a ring. A stream
 * that is still open when the ring wraps around moves to a map.
 *
 * V8 rebuilds a `Map` after a few deletions, in the old generation once the map lives there. With all streams in a map, each call left
 * garbage that only a full collection removes.
 */
export class StreamTable<Stream> {
  #ids = new Array<number>(PLACES_MIN).fill(NO_ID);
  #streams = new Array<Stream | undefined>(PLACES_MIN).fill(undefined);
  readonly #overtaken = new Map<number, Stream>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(id: number): Stream | undefined {
    const place = this.#placeOf(id);
    return this.#ids[place] === id ? this.#streams[place] : this.#overtaken.get(id);
  }

  /** Requires: `id` is above 0, and not in the table. */
  add(id: number, stream: Stream): void {
    this.#size += 1;
    if (2 * this.#size > this.#ids.length && this.#ids.length < PLACES_MAX) this.#grow();
    this.#place(id, stream);
  }

  delete(id: number): void {
    if (id === NO_ID) return;
    const place = this.#placeOf(id);
    if (this.#ids[place] === id) {
      this.#ids[place] = NO_ID;
      this.#streams[place] = undefined;
      this.#size -= 1;
    } else if (this.#overtaken.delete(id)) this.#size -= 1;
  }

  /** The streams in the order of their ids, in a new array. */
  values(): Stream[] {
    const ids = [...this.#overtaken.keys(), ...this.#ids.filter((id) => id !== NO_ID)];
    return ids.sort((a, b) => a - b).map((id) => this.get(id)!);
  }

  #placeOf(id: number): number {
    return (id >>> 1) & (this.#ids.length - 1);
  }

  #place(id: number, stream: Stream): void {
    const place = this.#placeOf(id);
    const older = this.#ids[place]!;
    if (older !== NO_ID) this.#overtaken.set(older, this.#streams[place]!);
    this.#ids[place] = id;
    this.#streams[place] = stream;
  }

  #grow(): void {
    const [ids, streams] = [this.#ids, this.#streams];
    this.#ids = new Array<number>(2 * ids.length).fill(NO_ID);
    this.#streams = new Array<Stream | undefined>(2 * ids.length).fill(undefined);
    for (const [at, id] of ids.entries()) if (id !== NO_ID) this.#place(id, streams[at]!);
  }
}
