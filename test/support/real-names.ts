import { nextBelow, type Prng } from "@conclave/base";

/** One list for each kind of character that is easily mishandled. */
const PARTS = [
  ["zespół", "Łódź", "żółć"],
  ["订单", "北京"],
  ["🚀", "👩‍💻", "🇵🇱"],
  ["a b", "x\u00a0y z"],
  ["100%", "%2F", "%C5"],
  ['"q"', "it's", "<b>&'", '\\"'],
  ["eu/west", "a/b/c"],
] as const;

/** Generates distinct names. Each has every kind of character, in a random order. */
export function realNames(prng: Prng): () => string {
  let count = 0;
  return () => {
    const parts: string[] = [];
    for (const kind of [...PARTS, [`-${count++}-`]]) {
      parts.splice(nextBelow(prng, parts.length + 1), 0, kind[nextBelow(prng, kind.length)]!);
    }
    return parts.join("").replace(/^-/, "n");
  };
}
