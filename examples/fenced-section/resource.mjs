/**
 * The resource that the lock protects. It stores the highest fence that it has seen, and compares it atomically with each
 * write. In SQL: `UPDATE account SET balance = ?, fence = ? WHERE id = ? AND fence <= ?`.
 */
export class FencedResource {
  value = null;
  #fenceMax = "";

  /** @returns whether the write was accepted */
  write(fence, value) {
    if (fence < this.#fenceMax) return false; // The text of a fence sorts like the fence.
    this.#fenceMax = fence;
    this.value = value;
    return true;
  }
}
