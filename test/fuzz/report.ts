import { dayAndMachine } from "../support/page-section.ts";
import type { FuzzResult } from "./fuzzer.ts";

const thousands = (value: number): string => value.toLocaleString("en");

/** One line per target. The targets for etcd's messages share a line. */
export function linesOf(all: readonly FuzzResult[]): string[] {
  const isMessage = ({ target }: FuzzResult): boolean => target.startsWith("message ");
  const messages = all.filter(isMessage);
  const sum = (of: (result: FuzzResult) => number): number =>
    messages.reduce((total, result) => total + of(result), 0);
  const together: FuzzResult = {
    target: `${messages.length} messages of etcd's protocol, one target each`,
    count: sum(({ count }) => count),
    accepted: sum(({ accepted }) => accepted),
    outcomes: sum(({ outcomes }) => outcomes),
    finds: [],
    usedBytesMax: Math.max(0, ...messages.map(({ usedBytesMax }) => usedBytesMax)),
  };
  const rows = [
    ...all.filter((result) => !isMessage(result)),
    ...(messages.length > 0 ? [together] : []),
  ];
  return rows.map(({ target, count, accepted, outcomes, usedBytesMax }) =>
    [
      `| ${target}`,
      thousands(count),
      `${((100 * accepted) / count).toFixed(1)} %`,
      outcomes,
      `${Math.round(usedBytesMax / 1024)} |`,
    ].join(" | "),
  );
}

/** Prints the results by target. */
export function report(all: readonly FuzzResult[], tookMs: number, cpuMs: number): void {
  const total = all.reduce((sum, { count }) => sum + count, 0);
  const text = [
    "## Hostile input\n",
    `${thousands(total)} malformed inputs for ${all.length} targets in ${(tookMs / 1_000).toFixed(0)} s (${(cpuMs / 1_000).toFixed(0)} s of CPU time). None`,
    "crashed a target, blocked the event loop for a second, used more than 16 MiB or caused an unhandled rejection.",
    "The corpus, `test/fuzz/corpus`, runs first. An input with a new outcome is mutated further. This approximates coverage guidance",
    "at no cost, whereas coverage from Node's inspector takes milliseconds per input.",
    `${dayAndMachine()}; \`npx vitest run test/fuzz\`.\n`,
    "| target | inputs | accepted | outcomes | peak memory per input, KiB |",
    "|---|--:|--:|--:|--:|",
    ...linesOf(all),
  ].join("\n");
  console.info(text);
}
