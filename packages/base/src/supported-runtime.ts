/**
 * Null if this runtime is recent enough. Bun, Deno and workerd report versions of Node that say
 * nothing about their engines, so this looks for the newest feature that Conclave uses.
 */
export function whyUnsupported(): string | null {
  if ("getOrInsertComputed" in Map.prototype) return null;
  return "Conclave needs Node.js 26 or later, or an equally recent Deno or Bun; upgrade this runtime";
}
