import type { ProcessCluster } from "../../support/process-cluster.ts";
import type { Tool } from "../../support/tools.ts";
import type { Effort } from "../section.ts";
import type { Quantiles } from "./load-process.ts";

/** A quantity that is measured on both servers. */
export interface Figure {
  readonly name: string;
  /** Includes the unit. */
  readonly title: string;
  readonly isBetter: "more" | "less";
  /** The goal for Conclave ÷ etcd: a minimum if more is better, otherwise a maximum. */
  readonly ratioGoal?: number;
  /** The maximum for Conclave's value in every round. */
  readonly valueGoal?: number;
}

/** The results of one run on one server. */
export interface Sample {
  /** By figure name. */
  readonly figures: Readonly<Record<string, number>>;
  /** The latency distribution, if the row has a chart. */
  readonly quantiles?: Quantiles;
}

/** A workload that an independent client runs against both servers. */
export interface ServerRow {
  readonly name: string;
  readonly title: string;
  readonly members: 1 | 3;
  /** Whether the members use TLS and require a password. */
  readonly isProduction?: boolean;
  /** The first is the headline figure. */
  readonly figures: readonly Figure[];
  /** A tool required in addition to the Go program. If it is missing, the row is reported as skipped. */
  readonly needs?: Tool;
  /** Whether each round needs new servers. By default, the rounds of a row share them. */
  readonly isFresh?: boolean;
  /** Whether the row needs servers that no earlier row has used, even in a smoke test. */
  readonly isAlone?: boolean;
  /** Multiplies the number of rounds, for noisy rows. Default 1. */
  readonly roundsFactor?: number;
  /** Runs on each server before the first round. */
  prepare?(deployment: ProcessCluster, effort: Effort): Promise<void>;
  measure(deployment: ProcessCluster, effort: Effort): Promise<Sample>;
}
