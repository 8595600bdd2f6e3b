import type { Prng } from "@conclave/base";
import type { CallOptions, Failover, Reachability } from "../../grpc/call.ts";
import type { BackoffOptions } from "./backoff.ts";
import type { Path } from "./path.ts";
import { LONG_AGO, NEVER } from "./time.ts";

/**
 * Time between two probes of a path that has a subscription or a long call. It exceeds the minimum
 * only while the members are busy. ms
 */
export const INTERVAL_MS = { min: 800, max: 10_000 } as const;

/** What a channel knows about the members. Each group of fields names the file that changes it. */
export class MemberTable {
  readonly prng: Prng;
  readonly backoff: BackoffOptions;

  // step.ts

  paths: readonly Path[] = [];
  reachability: Reachability = "idle";

  // calls.ts

  /** Supplies the probes and surveys. Null on a channel between members, which needs none. */
  failover: Failover | null = null;

  // proxy.ts

  /** Two paths have led to one member, so the endpoints are load balancers. Never reset. */
  hasBalancers = false;

  // pacing.ts

  /** The probe interval that members with many clients have asked for; otherwise 0. ms */
  fleetMs = 0;
  /**
   * Paces probes and reconnections: {@link fleetMs}, or more while all members are slow. Within
   * {@link INTERVAL_MS}.
   */
  intervalMs: number = INTERVAL_MS.min;
  /** Consecutive successful probes, of any path, that took longer than a tick. Count. */
  slowProbes = 0;

  // ticks.ts

  /** The delay with which the next tick was requested; infinite without one. ms */
  tickDelayMs: number = NEVER;

  // survey.ts

  leader: { readonly path: Path; readonly memberId: bigint } | null = null;
  /** The Raft term of {@link leader}. It decreases if the cluster is replaced. */
  raftTerm = 0;
  /** When a later Raft term was last seen. */
  electedAtMs: number = LONG_AGO;
  /** Calls that should have gone to the leader, and did not. Count. */
  misses = 0;
  /** Surveys in this Raft term. Count. */
  surveys = 0;
  surveyedAtMs: number = LONG_AGO;

  // pick.ts

  /** The path of the latest subscription. */
  subscription: Path | null = null;
  /** Choices that were made among equal paths. Count. */
  rotation = 0;
  /** Where the rotation starts. Drawn on first use. */
  rotationOffset: number | null = null;

  constructor(prng: Prng, backoff: BackoffOptions) {
    this.prng = prng;
    this.backoff = backoff;
  }

  find(endpoint: string | null | undefined): Path | undefined {
    return this.paths.find((path) => path.endpoint === endpoint);
  }

  /** The paths that may serve a call. */
  eligible({ endpoint }: CallOptions): readonly Path[] {
    return endpoint === undefined ? this.paths : this.paths.filter((p) => p.endpoint === endpoint);
  }

  /** Whether the members have many clients, or all respond slowly. */
  get isBusy(): boolean {
    return this.intervalMs > INTERVAL_MS.min;
  }
}
