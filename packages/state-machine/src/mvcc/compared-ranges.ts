/**
 * Remembers when all values of a long range last satisfied a comparison, so that only newer values
 * have to be read when it is repeated. Every reader of a shared lock repeats one on the entries of
 * all the others. This is a cache: it changes no response.
 */
import { byteStringOf } from "@conclave/base";
import { type CompareView, EMPTY_BYTES } from "@conclave/wire";

/** A range with fewer keys is not remembered, so that it does not displace the long ones. */
export const REMEMBERED_KEYS_MIN = 32;
/** Beyond this, the least recently used comparison is dropped. Count. */
const COMPARISONS_MAX = 256;
/** A comparison whose keys and operand are longer together is not remembered. Bytes. */
const COMPARISON_BYTES_MAX = 4_096;

/** [key, end), where a null end means no upper bound. */
type Bounds = { readonly key: string; readonly end: string | null };

export class ComparedRanges {
  /** The least recently used first. */
  readonly #revisions = new Map<string, number>();

  /** A revision whose values in the range all satisfy the comparison, or 0. */
  satisfiedAt(compare: CompareView, range: Bounds): number {
    const id = this.#revisions.size === 0 ? null : idOf(compare, range);
    return id === null ? 0 : (this.#revisions.get(id) ?? 0);
  }

  /** Requires: `revision` is complete, and the comparison holds for its `keyCount` keys. */
  onSatisfied(compare: CompareView, range: Bounds, revision: number, keyCount: number): void {
    const id = keyCount < REMEMBERED_KEYS_MIN ? null : idOf(compare, range);
    if (id === null) return;
    const revisions = this.#revisions;
    revisions.delete(id);
    revisions.set(id, revision);
    if (revisions.size > COMPARISONS_MAX) revisions.delete(revisions.keys().next().value!);
  }

  clear(): void {
    this.#revisions.clear();
  }
}

/** An open end is written as an empty one, which no range has. */
function idOf({ result, value }: CompareView, range: Bounds): string | null {
  const [key, end, operand] = [range.key, range.end ?? "", value ?? EMPTY_BYTES];
  if (key.length + end.length + operand.length > COMPARISON_BYTES_MAX) return null;
  return `${result} ${key.length} ${end.length} ${key}${end}${byteStringOf(operand)}`;
}
