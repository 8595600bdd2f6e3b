import { readFileSync, writeFileSync } from "node:fs";
import { type FuzzResult, hexOf } from "./fuzzer.ts";

/** Each line holds a target name, a tab and an input in hex. */
const CORPUS = new URL("corpus/inputs.txt", import.meta.url);
/** `CONCLAVE_REWRITE=1` saves this many inputs per target: the shortest of those with distinct outcomes. */
const KEPT_PER_TARGET = 8;
const KEPT_BYTES_MAX = 160;

/** The saved inputs by target: past failures, and inputs with distinct outcomes. */
export function keptInputs(): ReadonlyMap<string, readonly Uint8Array[]> {
  const kept = new Map<string, Uint8Array[]>();
  for (const line of readFileSync(CORPUS, "utf8").split("\n")) {
    const [target = "", hex] = line.split("\t");
    if (hex === undefined) continue;
    kept.getOrInsert(target, []).push(Buffer.from(hex, "hex"));
  }
  return kept;
}

/** Adds the inputs that a run found to the corpus. */
export function keepFinds(all: readonly FuzzResult[]): void {
  const lines = new Set(
    readFileSync(CORPUS, "utf8")
      .split("\n")
      .filter((line) => line !== ""),
  );
  for (const { target, finds } of all) {
    const short = finds.filter(({ length }) => length > 0 && length <= KEPT_BYTES_MAX);
    const sorted = short.toSorted((a, b) => a.length - b.length);
    for (const find of sorted.slice(0, KEPT_PER_TARGET)) lines.add(`${target}\t${hexOf(find)}`);
  }
  writeFileSync(CORPUS, `${[...lines].toSorted().join("\n")}\n`);
}
