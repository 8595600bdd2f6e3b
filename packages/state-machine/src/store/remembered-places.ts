import type { PackedKeys } from "./packed-keys.ts";

/** Places that are remembered. Count; a power of two. They take 10 bytes each. */
const PLACES = 1 << 15;
/** Letters at the end of a key that its slot follows from: keys mostly begin alike. Count. */
const SLOT_LETTERS = 16;

/**
 * Where keys of a tree were found last. A search goes down by a dozen comparisons, and under load each of their strings has left the
 * processor's caches since: that was a tenth of a put, and a fifth of a get. What is remembered may be out of date, since keys
 * move between leaves: a place counts only if the key is still there. A leaf that leaves the tree must lose its keys.
 */
export class RememberedPlaces<Leaf extends PackedKeys> {
  readonly #leaves = new Array<Leaf | null>(PLACES).fill(null);
  readonly #positions = new Uint16Array(PLACES);

  /** Where a key's place is kept, and that of others with it: the last one found. */
  slotOf(key: string): number {
    let hash = key.length;
    for (let at = Math.max(0, key.length - SLOT_LETTERS); at < key.length; at += 1) {
      hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
    }
    return (hash ^ (hash >>> 15)) & (PLACES - 1);
  }

  /** The leaf that holds the key, at {@link positionAt}; null: not known. */
  leafOf(key: string, slot: number): Leaf | null {
    const leaf = this.#leaves[slot]!;
    return leaf?.hasAt(this.#positions[slot]!, key) ? leaf : null;
  }

  positionAt(slot: number): number {
    return this.#positions[slot]!;
  }

  /** Requires: `position` is below 65,536. */
  remember(slot: number, leaf: Leaf, position: number): void {
    this.#leaves[slot] = leaf;
    this.#positions[slot] = position;
  }
}
