/** Maximum edit distance at which a suggestion is still helpful. */
const DISTANCE_MAX = 4;

/** Minimum length, in characters, of a word that is treated as an abbreviation. */
const STEM_MIN = 3;

/** Returns the candidate that starts with `word` or has the smallest edit distance from it, if any is close enough. */
export function nearestOf(word: string, candidates: Iterable<string>): string | undefined {
  let nearest: string | undefined;
  let nearestDistance = Math.min(DISTANCE_MAX, Math.ceil(word.length / 2)) + 1;
  for (const candidate of candidates) {
    const isStem = word.length >= STEM_MIN && candidate.startsWith(word);
    const distance = isStem ? 1 : editDistance(word, candidate);
    if (distance >= nearestDistance) continue;
    nearest = candidate;
    nearestDistance = distance;
  }
  return nearest;
}

/** Levenshtein distance, computed one row at a time. */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= b.length; column += 1) {
      const replaced = previous[column - 1]! + (a[row - 1] === b[column - 1] ? 0 : 1);
      current.push(Math.min(replaced, previous[column]! + 1, current[column - 1]! + 1));
    }
    previous = current;
  }
  return previous[b.length]!;
}
