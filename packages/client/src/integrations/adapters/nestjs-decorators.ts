import type { Client } from "../../client.ts";
import type { ScheduledRun } from "../../fleets/jobs/job-run.ts";
import type { ScheduleOptions } from "../../fleets/jobs/schedule-options.ts";
import { disagreement, openGroup } from "../../fleets/shards/group/definition.ts";
import { ShardKeys } from "../../fleets/shards/group/format.ts";
import {
  resolveRun,
  type ShardRunOptions,
  type ShardsOptions,
} from "../../fleets/shards/group/options.ts";
import type { Shard } from "../../fleets/shards/worker/shard.ts";
import { ErrorReporter, supervise } from "../../lifecycle/supervisor.ts";
import { defectOf } from "../../ownership/holds/unprotected.ts";
import type { ElectionOptions } from "../../recipes/elections/election.ts";
import type { Term } from "../../recipes/elections/term.ts";
import type { LockName, RequestOptions } from "../../recipes/locks/options.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { applicationOf } from "./nestjs-lifecycle.ts";
import {
  type InjectedOptions,
  isInjected,
  type MarkMethod,
  methodDecorator,
  type Started,
  startsWithApplication,
} from "./nestjs-methods.ts";

/**
 * Runs a method under a lock: one call at a time across all processes. A call rejects as `Locks.request` does.
 * A method that has an Observable must await `lastValueFrom`, instead of returning it. Put the
 * decorator above a transaction decorator.
 * @param name the name of the lock, or a function that computes it from the method's arguments,
 *   which are strings unless the function declares their types
 * @example
 * ```typescript
 * class Orders {
 *   @Lock((id) => `order/${id.replace(/[%/]/g, encodeURIComponent)}`, { timeout: "5s" })
 *   async ship(id: string) {}
 * }
 * ```
 */
export function Lock<Args extends unknown[] = string[]>(
  name: LockName | ((...args: Args) => LockName),
  options?: RequestOptions | InjectedOptions<RequestOptions>,
): MarkMethod;
// `Parameters<typeof Lock>` selects the last overload, in which arguments are strings.
export function Lock(
  name: LockName | ((...args: string[]) => LockName),
  options?: RequestOptions | InjectedOptions<RequestOptions>,
): MarkMethod;
export function Lock(
  name: LockName | ((...args: string[]) => LockName),
  options: RequestOptions | InjectedOptions<RequestOptions> = {},
): MarkMethod {
  checkSurplus(arguments, 2);
  return methodDecorator(
    (method) =>
      async function (...args) {
        const application = applicationOf(this);
        if (application === undefined) {
          throw new Error(
            "@Lock() requires a running application that imports ConclaveModule.forRoot()",
          );
        }
        const lockName = typeof name === "function" ? name(...(args as string[])) : name;
        const resolved = isInjected(options) ? await application.resolve(options) : options;
        return await application.client.locks.request(lockName, resolved, (lock) => {
          void lock.fence; // Suppresses the warning about an unchecked lock, which the method cannot see.
          return method.apply(this, args);
        });
      },
  );
}

/**
 * Runs a method in the process that wins an election, with the {@link Term}. If it returns or throws, the process campaigns again.
 * @example
 * ```typescript
 * class Billing {
 *   @OnLeader("billing")
 *   async work(term: Term) {
 *     await term.until();
 *   }
 * }
 * ```
 */
export function OnLeader(
  election: string,
  options: ElectionOptions | InjectedOptions<ElectionOptions> = {},
): MarkMethod {
  checkSurplus(arguments, 2);
  return startsWithApplication(async (application, call) => {
    const { client } = application;
    const candidate = client.election(election, await application.resolve(options));
    const reporter = new ErrorReporter(`@OnLeader(${JSON.stringify(election)})`, "CONCLAVE_NEST");
    const body = (term: Term) => {
      application.adopt(term);
      return call(term) as Promise<void>;
    };
    return keepRunning(client, reporter, (signal) =>
      candidate.lead(body, { signal, onError: "throw" }),
    );
  });
}

/**
 * Runs `work` again whenever it rejects, until it is stopped. A method that cannot be protected
 * causes an unhandled rejection instead.
 */
function keepRunning(
  client: Client,
  reporter: ErrorReporter,
  work: (signal: AbortSignal) => Promise<void>,
): Started {
  const stopping = new AbortController();
  const { signal } = stopping;
  const isFatal = (error: unknown): boolean => defectOf(error) !== null;
  const working = supervise(client.context, { signal, reporter, isFatal }, () =>
    work(signal).then(() => "done"),
  );
  const stop = () => {
    stopping.abort();
    return working;
  };
  return { stop };
}

/** Options of {@link OnShard}: those of the group, and those of its worker. */
export type OnShardOptions = ShardsOptions & Omit<ShardRunOptions, "signal">;

/**
 * Runs a method for every shard that this process owns, with the `Shard`: see `Shards.run`. The application does not
 * start if the stored group has another count. If the group is resized to another count later, the worker stops, and
 * `onError` receives FAILED_PRECONDITION every few seconds.
 * @example
 * ```typescript
 * class Feeds {
 *   @OnShard("feeds", { count: 64, grace: "5s" })
 *   async follow(shard: Shard) {
 *     await shard.until();
 *   }
 * }
 * ```
 */
export function OnShard(
  name: string,
  options: OnShardOptions | InjectedOptions<OnShardOptions> = {},
): MarkMethod {
  checkSurplus(arguments, 2);
  return startsWithApplication(async (application, call) => {
    const { client } = application;
    const { count, ids, ...runOptions } = await application.resolve(options);
    const declared = { ...(count !== undefined && { count }), ...(ids !== undefined && { ids }) };
    const shards = client.shards(name, declared);
    const keys = new ShardKeys(name);
    const { onError } = resolveRun(runOptions, client.session.ttlMs);
    const error = disagreement(keys, declared, (await openGroup(client, keys, declared, {})).count);
    if (error !== null) throw error;
    const subject = `@OnShard(${JSON.stringify(name)})`;
    const report = onError && ((each: unknown) => onError(each, null));
    const reporter = new ErrorReporter(subject, "CONCLAVE_NEST", report);
    const body = (shard: Shard) => {
      application.adopt(shard);
      return call(shard);
    };
    return keepRunning(client, reporter, (signal) => shards.run(body, { ...runOptions, signal }));
  });
}

/** Options of {@link ClusterCron}, in addition to those of {@link Client.schedule}. */
export interface ClusterCronOptions extends ScheduleOptions {
  /** The schedule's name. All processes that use it share one schedule, even if they belong to different applications. */
  readonly name: string;
}

/**
 * Runs a method on a schedule, once across all processes: see {@link Client.schedule}. It receives the {@link ScheduledRun}.
 * @example
 * ```typescript
 * class Reports {
 *   @ClusterCron("0 3 * * *", { name: "nightly-report", timezone: "Europe/Berlin" })
 *   async make() {}
 * }
 * ```
 */
export function ClusterCron(
  pattern: string,
  options: ClusterCronOptions | InjectedOptions<ClusterCronOptions>,
): MarkMethod {
  checkSurplus(arguments, 2);
  return startsWithApplication(async (application, call, methodName) => {
    const { client } = application;
    const { name, ...more } = await application.resolve(options ?? {});
    if (name == null) throw unnamedError(methodName);
    const job = (run: ScheduledRun) => {
      application.adopt();
      return call(run);
    };
    const schedule = client.schedule(name, withRanges(pattern), job, more);
    return { ready: schedule.next(), stop: () => schedule[Symbol.asyncDispose]() };
  });
}

/** Two applications can have the same class and method, and a release can rename them. */
function unnamedError(methodName: string): TypeError {
  return new TypeError(
    `@ClusterCron() on ${methodName} needs a name that no other job in the cluster has; to keep ` +
      `the runs that are stored for this method, pass { name: ${JSON.stringify(methodName)} }`,
  );
}

/** The largest value of each field, from seconds to days of the week. */
const FIELD_MAX = [59, 59, 23, 31, 12, 7];

/** `@Cron` reads `5/15` as "every 15, starting at 5", which a schedule writes as `5-59/15`. */
function withRanges(pattern: string): string {
  if (typeof pattern !== "string" || !/(^|[\s,])\w+\//.test(pattern)) return pattern;
  const fields = pattern.trim().split(/\s+/);
  const skipped = fields.length === 5 ? 1 : 0;
  return fields
    .map((field, at) => field.replace(/(^|,)(\w+)\//g, `$1$2-${FIELD_MAX[at + skipped]}/`))
    .join(" ");
}
