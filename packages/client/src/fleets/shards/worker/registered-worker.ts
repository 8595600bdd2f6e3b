import type { Comparison } from "../../../etcd/kv/compare.ts";
import type { Session } from "../../../etcd/session/session.ts";
import type { Supervision } from "../../../lifecycle/supervisor.ts";
import type { Term } from "../../../recipes/elections/term.ts";
import type { ShardKeys, WorkerRecord } from "../group/format.ts";
import type { Readiness } from "./readiness.ts";
import type { ShardRunner } from "./runner.ts";

/** The parts of a worker that outlast its registrations. */
export interface Worker {
  readonly keys: ShardKeys;
  readonly name: string;
  readonly runner: ShardRunner;
  readonly readiness: Readiness;
  readonly reporter: Supervision["reporter"];
}

/** A worker during one registration. */
export interface RegisteredWorker extends Worker {
  /** Its leadership of the election for its name. The key of the term is the registration. */
  readonly term: Term;
  /** The value with which the registration was created. */
  readonly record: WorkerRecord;
  readonly session: Session;
  readonly leaseId: bigint;
  /** Takes the revision of each change that the planner has to respond to. */
  readonly watchdog: { expect(revision: number): void };
  /**
   * Conditions that hold while the definition of the group is as this worker knows it; null if it
   * may claim nothing.
   */
  conditions(): readonly Comparison[] | null;
}
