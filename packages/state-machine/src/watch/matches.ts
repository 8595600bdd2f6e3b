import type { Changes } from "../mvcc/changes.ts";
import type { IntervalIndex } from "./interval-index.ts";
import type { Watcher } from "./watch-stream.ts";

/**
 * The positions of the changes that each watched range contains, by its first watcher. They are
 * counted first, because a growing list leaves twice its size as garbage.
 * @returns null if there are more than `matchesMax` in total
 */
export function matchesOf(
  index: IntervalIndex,
  changes: Changes,
  matchesMax: number,
): Map<Watcher, number[]> | null {
  const counts = new Map<Watcher, number>();
  let total = 0;
  const count = (first: Watcher): void => {
    total += 1;
    counts.set(first, (counts.get(first) ?? 0) + 1);
  };
  for (const { key } of changes) {
    index.visit(key, count);
    if (total > matchesMax) return null;
  }
  const matches = new Map<Watcher, number[]>();
  for (const [first, length] of counts) matches.set(first, new Array<number>(length));
  let at = 0;
  const add = (first: Watcher): void => {
    const places = matches.get(first)!;
    const left = counts.get(first)!;
    places[places.length - left] = at;
    counts.set(first, left - 1);
  };
  for (; at < changes.length; at += 1) index.visit(changes.at(at)!.key, add);
  return matches;
}
