import type { ByteString } from "@conclave/base";
import type { PackedKeys } from "./packed-keys.ts";
import { searchKeyOf } from "./search-key.ts";

/** Number of cache entries, 10 bytes each. A power of two. */
const PLACES = 1 << 15;
/** Number of trailing key bytes that are hashed. Keys usually share a prefix. */
const HASHED_BYTES = 16;

/**
 * A cache of the positions at which the last searches in a tree ended. A search takes a dozen
 * comparisons, which miss the CPU cache under load and measured a tenth of a put and a fifth of a
 * get. Keys move between leaves, so a cached position is used only if the key is still there. A
 * leaf that is removed from the tree must therefore be emptied.
 */
export class PositionCache<Leaf extends PackedKeys> {
  readonly #leaves = new Array<Leaf | null>(PLACES).fill(null);
  readonly #positions = new Uint16Array(PLACES);

  /** The cache slot of a key. On a collision, the last search wins. */
  slotOf(key: ByteString): number {
    const { view, length } = searchKeyOf(key);
    let hash = length;
    let at = Math.max(0, length - HASHED_BYTES);
    for (; at + 4 <= length; at += 4) hash = mix(hash, view.getInt32(at));
    for (; at < length; at += 1) hash = mix(hash, view.getUint8(at));
    return hash & (PLACES - 1);
  }

  /** The leaf that holds the key at {@link positionAt}, or null on a miss. */
  leafOf(key: ByteString, slot: number): Leaf | null {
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

function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return product ^ (product >>> 17);
}
