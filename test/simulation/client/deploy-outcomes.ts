/** Compares and prints the outcomes of a deploy with the recorded SDKs and with the current one. */
import type { Client } from "@conclave/client";
import { expect } from "vitest";
import { loadSdk } from "../../compat/golden/released-sdk.ts";
import { releaseIndex } from "../../support/releases.mjs";
import { type Cell, GRACE_MS, type Outcome } from "./deploy-programs.ts";

/** Allows for the requests of a shutdown. */
export const LATENCY_MS = 60;

/** The columns of the tables. A later release needs none, because the tables keep the outcomes that it had as the current SDK. */
export const RELEASES = ["0.5.0", "0.6.0", "0.7.0"] as const;

export type Release = (typeof RELEASES)[number];

export function recordingOf(release: string, name: string): string {
  return releaseIndex.pathOf(release, name);
}

export function releasedClient(release: string): typeof Client {
  return Reflect.get(loadSdk(recordingOf(release, "sdk.cjs.gz")), "Client");
}

/** Whether the job has done all its work, or will run again without a crash or failure on record. */
const isKept = ({ stored, isComplete }: Outcome): boolean =>
  stored === "due" || (stored === "done" && isComplete);

/** Whether the rest of the job will never run. */
const isLost = (outcome: Outcome): boolean => !isKept(outcome) && outcome.stored !== "running";

/**
 * @param outcomes of the releases in order, and then of the current SDK
 * @param mayTakeLonger whether the shutdown may last one `grace` longer than in the last of those releases
 */
export function expectNoRegression(
  cell: Cell,
  outcomes: readonly Outcome[],
  mayTakeLonger: (previous: Outcome) => boolean,
): void {
  const name = JSON.stringify(cell);
  const [previous, current] = [outcomes.at(-2)!, outcomes.at(-1)!];
  // Work that nothing can stop is cut whenever the time ends, so with more time in a later section.
  const isCutLater =
    cell.activity === "works" && cell.check !== "signal" && mayTakeLonger(previous);
  for (const released of outcomes.slice(0, -1)) {
    if (!isCutLater || released.cut.length === 0) {
      expect.soft(released.cut, `cut: ${name}`).toEqual(expect.arrayContaining([...current.cut]));
    }
    if (released.isComplete) expect.soft(current.isComplete, `complete: ${name}`).toBe(true);
    if (isKept(released)) expect.soft(isKept(current), `kept: ${name}`).toBe(true);
    if (!isLost(released)) expect.soft(isLost(current), `lost: ${name}`).toBe(false);
  }
  const closedMsMax = previous.closedMs + (mayTakeLonger(previous) ? GRACE_MS : 0) + LATENCY_MS;
  expect.soft(current.closedMs, `closed: ${name}`).toBeLessThan(closedMsMax);
}

export function textOf({ cut, isComplete, stored, closedMs }: Outcome): string {
  const end = isComplete ? "complete" : "stopped";
  const work = cut.length > 0 ? `CUT ${cut.join()}` : end;
  return [work, stored ?? [], closingOf(closedMs)].flat().join(", ");
}

function closingOf(closedMs: number): string {
  if (closedMs < GRACE_MS - 1) return "early";
  return closedMs < GRACE_MS + LATENCY_MS ? "at grace" : "later";
}

/** @param widths of all columns but the last */
export function tableOf(widths: readonly number[], rows: readonly (readonly string[])[]): string {
  const lineOf = (row: readonly string[]) =>
    row.map((text, at) => text.padEnd(widths[at] ?? 0)).join("");
  return rows.map((row) => `${lineOf(row)}\n`).join("");
}
