import { assert, type ByteString, NO_BYTES } from "@conclave/base";
import { PackedKeys } from "./packed-keys.ts";
import { PositionCache } from "./position-cache.ts";

/** Maximum number of children of a branch. A leaf may always hold this many keys, whatever their size. */
const NODE_ENTRIES_MAX = 64;
/** A node with fewer entries after a removal is rebalanced with a sibling. */
const NODE_ENTRIES_MIN = NODE_ENTRIES_MAX / 4;
/** A leaf accepts more keys up to this size, because the time of a full garbage collection grows with the number of leaves. */
const LEAF_BYTES_MAX = 16 * 1024;

class Leaf extends PackedKeys {
  parent: Branch | null = null;
  next: Leaf | null = null;

  get isOverfull(): boolean {
    return this.sizeBytes > LEAF_BYTES_MAX && this.count > NODE_ENTRIES_MAX;
  }

  /** Moves the keys starting at `cut` to a new leaf after this one. */
  splitAt(cut: number): Leaf {
    const right = new Leaf();
    this.moveKeys(cut, right);
    right.parent = this.parent;
    right.next = this.next;
    this.next = right;
    return right;
  }
}

/** `keys[i]` is greater than every key under `children[i]`, and at most every key under `children[i + 1]`. */
class Branch {
  parent: Branch | null = null;
  keys: ByteString[] = [];
  children: TreeNode[] = [];
  /** Number of counted entries in the subtree. */
  counted = 0;

  /** Replaces the contents. */
  fill(keys: ByteString[], children: TreeNode[]): this {
    this.keys = keys;
    this.children = children;
    this.counted = 0;
    for (const child of children) {
      child.parent = this;
      this.counted += child.counted;
    }
    return this;
  }

  /** Moves the second half of the children to `right`. @returns the key between the halves */
  splitInto(right: Branch): ByteString {
    const cut = this.children.length >>> 1;
    right.fill(this.keys.splice(cut), this.children.splice(cut));
    this.counted -= right.counted;
    return this.keys.pop()!;
  }
}

type TreeNode = Leaf | Branch;

/** First position at or after `from` whose key is `key` or after it. */
function lowerBound(keys: readonly ByteString[], key: ByteString, from: number): number {
  let low = from;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** First position whose key is after `key`: the child of a branch that holds `key`. */
function upperBound(keys: readonly ByteString[], key: ByteString): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (key < keys[middle]!) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Uses a loop, because `splice` allocates an array for its result. */
function insertAt<T>(items: T[], at: number, item: T): void {
  items.push(item);
  for (let i = items.length - 1; i > at; i -= 1) items[i] = items[i - 1]!;
  items[at] = item;
}

function removeAt<T>(items: T[], at: number): void {
  for (let i = at + 1; i < items.length; i += 1) items[i - 1] = items[i]!;
  items.pop();
}

/**
 * A B+ tree that maps byte strings, in byte order, to 32-bit numbers. It has no hash table to resize, so an insert never stalls the event
 * loop, even with ten million keys.
 *
 * The caller marks each entry as counted or not. Every node tracks the counted entries in its subtree, so a range can be counted without a
 * scan, and a scan can skip nodes that have none.
 */
export class KeyTree {
  #root: TreeNode = new Leaf();
  /** Branches above a leaf. */
  #height = 0;
  #size = 0;
  /** An empty leaf that represents no position. */
  readonly #nowhere = new Leaf();
  /** Where the last search ended; see {@link find}. Reset when nodes are split or merged. */
  #foundLeaf: Leaf = this.#root as Leaf;
  #foundAt = 0;
  /** The key of the last search, while its position is still valid, and whether it was found. */
  #foundKey: ByteString | null = null;
  #isFound = false;
  /** Null while the tree is a single leaf, which is fast to search. */
  #places: PositionCache<Leaf> | null = null;

  get size(): number {
    return this.#size;
  }

  /** Number of counted entries. */
  get counted(): number {
    return this.#root.counted;
  }

  /** Whether the key exists. Its position is kept for {@link foundNumber} and {@link setFound} until the next call. */
  find(key: ByteString): boolean {
    // A write looks up its key several times.
    if (key === this.#foundKey) return this.#isFound;
    if (this.#height === 0) return this.#descend(key);
    this.#places ??= new PositionCache<Leaf>();
    const places = this.#places;
    const slot = places.slotOf(key);
    const remembered = places.leafOf(key, slot);
    if (remembered !== null) {
      this.#foundLeaf = remembered;
      this.#foundAt = places.positionAt(slot);
      this.#foundKey = key;
      this.#isFound = true;
      return true;
    }
    const isFound = this.#descend(key);
    // A missing key is often inserted next, at this position.
    places.remember(slot, this.#foundLeaf, this.#foundAt);
    return isFound;
  }

  #descend(key: ByteString): boolean {
    let node = this.#root;
    for (let level = 0; level < this.#height; level += 1) {
      const branch = node as Branch;
      node = branch.children[upperBound(branch.keys, key)]!;
    }
    return this.#findIn(node as Leaf, key);
  }

  /** Like {@link find}, but faster if the key is near the previous one, as with roughly sorted input. */
  findNear(key: ByteString): boolean {
    const { parent } = this.#foundLeaf;
    if (parent === null) return this.#descend(key);
    const { keys, children } = parent;
    const last = keys.length - 1;
    if (key < keys[0]!) return this.#descend(key);
    if (key >= keys[last]! && (children[last + 1] as Leaf).next !== null) {
      return this.#descend(key);
    }
    return this.#findIn(children[upperBound(keys, key)] as Leaf, key);
  }

  #findIn(leaf: Leaf, key: ByteString): boolean {
    const at = leaf.lowerBound(key);
    this.#foundLeaf = leaf;
    this.#foundAt = at;
    this.#foundKey = key;
    this.#isFound = leaf.hasAt(at, key);
    return this.#isFound;
  }

  /** Requires: the last search was {@link find}, and it was true. */
  foundNumber(): number {
    return this.#foundLeaf.numberAt(this.#foundAt);
  }

  /** Replaces the number of the key just found. Requires: the last search was {@link find}, and it was true. */
  setFound(number: number, isCounted: boolean): void {
    const difference = this.#foundLeaf.setAt(this.#foundAt, number, isCounted);
    if (difference !== 0) this.#countAbove(difference);
  }

  /** Adds the key just searched for. Requires: the last search was `find(key)`, and it was false. */
  insertFound(key: ByteString, number: number, isCounted: boolean): void {
    const leaf = this.#foundLeaf;
    leaf.insertKey(this.#foundAt, key);
    this.setFound(number, isCounted);
    this.#size += 1;
    this.#isFound = true;
    if (leaf.isOverfull) this.#splitLeaf(leaf);
  }

  delete(key: ByteString): boolean {
    if (!this.find(key)) return false;
    const leaf = this.#foundLeaf;
    this.#foundKey = null;
    if (leaf.isCountedAt(this.#foundAt)) this.#countAbove(-1);
    leaf.removeKeys(this.#foundAt, this.#foundAt + 1);
    this.#size -= 1;
    if (leaf.count < NODE_ENTRIES_MIN) this.#evenOutUpwards(leaf);
    return true;
  }

  clear(): void {
    const leaf = new Leaf();
    this.#root = leaf;
    this.#foundLeaf = leaf;
    this.#foundAt = 0;
    this.#foundKey = null;
    this.#height = 0;
    this.#size = 0;
    this.#places = null;
  }

  /**
   * Visits the entries of [start, end) in order until `visit` returns false. A null end means no upper bound. The tree must not change
   * meanwhile.
   */
  visitRange(
    start: ByteString,
    end: ByteString | null,
    visit: (key: ByteString, number: number) => boolean,
  ): void {
    this.find(start);
    let leaf: Leaf | null = this.#foundLeaf;
    let at = this.#foundAt;
    while (leaf !== null) {
      for (; at < leaf.count; at += 1) {
        const key = leaf.keyAt(at);
        if (end !== null && key >= end) return;
        if (!visit(key, leaf.numberAt(at))) return;
      }
      leaf = leaf.next;
      at = 0;
    }
  }

  /** Like {@link visitRange}, for counted entries only. Skips nodes that have none. */
  visitCounted(
    start: ByteString,
    end: ByteString | null,
    visit: (key: ByteString, number: number) => boolean,
  ): void {
    this.#visitCountedBelow(this.#root, 0, start, end, visit);
  }

  /** @returns whether to continue after this node */
  #visitCountedBelow(
    node: TreeNode,
    level: number,
    start: ByteString,
    end: ByteString | null,
    visit: (key: ByteString, number: number) => boolean,
  ): boolean {
    if (node.counted === 0) return true;
    if (level === this.#height) {
      const leaf = node as Leaf;
      const last = end === null ? leaf.count : leaf.lowerBound(end);
      let at = leaf.nextCounted(leaf.lowerBound(start), last);
      for (; at < last; at = leaf.nextCounted(at + 1, last)) {
        if (!visit(leaf.keyAt(at), leaf.numberAt(at))) return false;
      }
      return last === leaf.count;
    }
    const { keys, children } = node as Branch;
    const first = upperBound(keys, start);
    for (let at = first; at < children.length; at += 1) {
      if (at > first && end !== null && keys[at - 1]! >= end) return false;
      if (!this.#visitCountedBelow(children[at]!, level + 1, start, end, visit)) return false;
    }
    return true;
  }

  /** The number of counted entries in [start, end), in logarithmic time. A null end means no upper bound. */
  countRange(start: ByteString, end: ByteString | null): number {
    return this.#countBelow(this.#root, 0, start, end);
  }

  #countBelow(node: TreeNode, level: number, start: ByteString, end: ByteString | null): number {
    if (node.counted === 0) return 0;
    if (level === this.#height) {
      const leaf = node as Leaf;
      const from = leaf.lowerBound(start);
      return leaf.countedBetween(from, end === null ? leaf.count : leaf.lowerBound(end, from));
    }
    const { keys, children } = node as Branch;
    const first = upperBound(keys, start);
    const last = end === null ? keys.length : lowerBound(keys, end, first);
    if (first === last) return this.#countBelow(children[first]!, level + 1, start, end);
    let counted = this.#countBelow(children[first]!, level + 1, start, null);
    for (let at = first + 1; at < last; at += 1) counted += children[at]!.counted;
    return counted + this.#countBelow(children[last]!, level + 1, NO_BYTES, end);
  }

  /** Updates the counts of the branches above the leaf of the last search. */
  #countAbove(difference: number): void {
    for (let branch = this.#foundLeaf.parent; branch !== null; branch = branch.parent) {
      branch.counted += difference;
    }
  }

  /** All numbers, in the order of their keys. */
  numbers(): number[] {
    this.find(NO_BYTES);
    const numbers: number[] = [];
    for (let leaf: Leaf | null = this.#foundLeaf; leaf !== null; leaf = leaf.next) {
      for (let at = 0; at < leaf.count; at += 1) numbers.push(leaf.numberAt(at));
    }
    return numbers;
  }

  /** Iterates over the entries in order. The tree must not change meanwhile. */
  *entries(
    start: ByteString = NO_BYTES,
    end: ByteString | null = null,
  ): IterableIterator<[ByteString, number]> {
    this.find(start);
    let leaf: Leaf | null = this.#foundLeaf;
    let at = this.#foundAt;
    while (leaf !== null) {
      for (; at < leaf.count; at += 1) {
        const key = leaf.keyAt(at);
        if (end !== null && key >= end) return;
        yield [key, leaf.numberAt(at)];
      }
      leaf = leaf.next;
      at = 0;
    }
  }

  /** An append to the last leaf keeps that leaf full, so that sorted input does not produce half-empty leaves. */
  #splitLeaf(leaf: Leaf): void {
    this.#foundKey = null;
    const size = leaf.count;
    const isAppend = leaf.next === null && this.#foundAt === size - 1;
    const right = leaf.splitAt(isAppend ? size - 1 : size >>> 1);
    this.#foundLeaf = this.#nowhere;
    this.#insertAfter(leaf, right.keyAt(0), right);
  }

  /** Adds `right`, which was split off `left`, to their parent, and splits that if it overflows. */
  #insertAfter(left: TreeNode, key: ByteString, right: TreeNode): void {
    const { parent } = left;
    if (parent === null) {
      this.#root = new Branch().fill([key], [left, right]);
      this.#height += 1;
      return;
    }
    const at = parent.children.indexOf(left);
    insertAt(parent.keys, at, key);
    insertAt(parent.children, at + 1, right);
    right.parent = parent;
    if (parent.children.length <= NODE_ENTRIES_MAX) return;
    const sibling = new Branch();
    this.#insertAfter(parent, parent.splitInto(sibling), sibling);
  }

  #evenOutUpwards(leaf: Leaf): void {
    this.#foundLeaf = this.#nowhere;
    for (let node: TreeNode = leaf; node.parent !== null; node = node.parent) {
      const branch = node.parent;
      const left = Math.max(0, branch.children.indexOf(node) - 1);
      if (node === leaf) this.#evenOutLeaves(branch, left);
      else this.#evenOutBranches(branch, left);
      if (branch.children.length >= NODE_ENTRIES_MIN) break;
    }
    while (this.#height > 0 && (this.#root as Branch).children.length === 1) {
      this.#root = (this.#root as Branch).children[0]!;
      this.#root.parent = null;
      this.#height -= 1;
    }
  }

  #evenOutLeaves(branch: Branch, at: number): void {
    const left = branch.children[at] as Leaf;
    const right = branch.children[at + 1] as Leaf | undefined;
    assert(right !== undefined, "a branch must have at least two children");
    // Empty the right leaf, because the position cache may still refer to it.
    right.moveKeys(0, left);
    left.next = right.next;
    if (left.isOverfull) {
      const half = left.splitAt(left.count >>> 1);
      branch.keys[at] = half.keyAt(0);
      branch.children[at + 1] = half;
      return;
    }
    removeAt(branch.keys, at);
    removeAt(branch.children, at + 1);
  }

  #evenOutBranches(branch: Branch, at: number): void {
    const left = branch.children[at] as Branch;
    const right = branch.children[at + 1] as Branch | undefined;
    assert(right !== undefined, "a branch must have at least two children");
    left.fill(left.keys.concat(branch.keys[at]!, right.keys), left.children.concat(right.children));
    if (left.children.length > NODE_ENTRIES_MAX) {
      branch.keys[at] = left.splitInto(right);
      return;
    }
    removeAt(branch.keys, at);
    removeAt(branch.children, at + 1);
  }
}
