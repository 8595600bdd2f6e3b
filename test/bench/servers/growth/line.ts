import type { Deployment } from "../../../support/server-process.ts";
import type { Effort } from "../../section.ts";
import type { Figure, Sample } from "../row.ts";

/** A series of measurements with a growing number of some object on the server. */
export interface GrowthLine {
  readonly name: string;
  readonly title: string;
  /** What grows: `keys`, `idle watchers`. */
  readonly counted: string;
  /** The object counts to measure at, in ascending order. */
  readonly points: readonly number[];
  /** The counts for `--quick`. */
  readonly quickPoints: readonly number[];
  /** The first figure is charted. */
  readonly figures: readonly Figure[];
  /** The goal for memory per object, in bytes. */
  readonly bytesEachGoal?: number;
  /** Whether the objects occupy memory on an idle server. */
  readonly isHeld: boolean;
  /** Grows a server from one count to the next. The result is disposed of when the series ends. */
  grow(deployment: Deployment, from: number, to: number): Promise<AsyncDisposable | null>;
  measure(deployment: Deployment, point: number, effort: Effort): Promise<Sample>;
}
