import { dayAndMachine } from "../../support/page-section.ts";
import type { Figures } from "./overload-run.ts";

const MIB = 2 ** 20;

interface Row {
  readonly load: string;
  readonly figures: Figures;
  readonly remark: string;
}

const rows: Row[] = [];

export function record(load: string, figures: Figures, remark: string): void {
  rows.push({ load, figures, remark });
}

/** Prints what was measured. */
export function report(command: string): void {
  const lines = rows.map(({ load, figures, remark }) => {
    const { residentBytesBefore, residentBytesMax, before, during, recoveredAfterMs } = figures;
    const { keepAlive, put } = during;
    return [
      load,
      `${mib(residentBytesBefore)} → ${mib(residentBytesMax)}`,
      `${ms(before.keepAlive.p50)} → ${ms(keepAlive.p50)}, ${ms(keepAlive.max)}`,
      `${ms(before.put.p50)} → ${ms(put.p50)}, ${ms(put.max)}`,
      (recoveredAfterMs / 1_000).toFixed(1),
      remark,
    ].join(" | ");
  });
  const text = [
    "## Overload\n",
    "Each load runs from raw sockets against its own server process. A third process measures the latency of a lease keep-alive and a put",
    `every 50 ms. All run on one machine. ${dayAndMachine()}; \`${command}\`.\n`,
    "| load | RSS, MiB: before → peak | keep-alive, ms: median before → median, max | put, ms: median before → median, max | recovery, s | notes |",
    "|---|--:|--:|--:|--:|---|",
    ...lines.map((line) => `| ${line} |`),
  ].join("\n");
  console.info(text);
}

const mib = (bytes: number): string => (bytes / MIB).toFixed(0);
const ms = (milliseconds: number): string => milliseconds.toFixed(milliseconds < 10 ? 1 : 0);
