/** The most keys that are remembered. Beyond it, the oldest is forgotten. */
const ABANDONED_KEYS_MAX = 1_000;

/**
 * The keys of timed locks that this client has requested, but has handed to no caller. Until its
 * lease is revoked, such a key may exist, and a `try` must not mistake it for a holder. No later
 * lock has the same key, so a key need not be forgotten once it is gone.
 */
export class AbandonedKeys {
  readonly #keys = new Set<string>();

  add(key: string): void {
    const [oldest] = this.#keys.add(key);
    if (this.#keys.size > ABANDONED_KEYS_MAX) this.#keys.delete(oldest!);
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }
}
