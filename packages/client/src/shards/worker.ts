import { hostname } from "node:os";
import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { Election } from "../elections/election.ts";
import type { Term } from "../elections/term.ts";
import { isKind } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import { ErrorReporter, type Supervision, supervise } from "../supervisor.ts";
import { Claims } from "./claims.ts";
import { disagreement, openGroup, refusal, type StoredConfig } from "./definition.ts";
import { decodeIds, type ShardKeys, type WorkerRecord } from "./format.ts";
import { LocalGroups } from "./local-groups.ts";
import type { ResolvedRunOptions, ShardsOptions } from "./options.ts";
import { plan } from "./planner.ts";
import { Readiness } from "./readiness.ts";
import { type ShardBody, ShardRunner } from "./runner.ts";
import { WorkerView } from "./worker-view.ts";

const WARNING_CODE = "CONCLAVE_SHARDS";

/**
 * One call of `Shards.run`. It registers by winning an election for its own name, so a restarted process waits for its
 * predecessor, and registers again after a lost session or a change of the count.
 */
export class ShardWorker {
  readonly #context: ClientContext;
  readonly #keys: ShardKeys;
  readonly #declared: ShardsOptions;
  readonly #options: ResolvedRunOptions;
  readonly #name: string;
  readonly #runner: ShardRunner;
  readonly #reporter: Supervision["reporter"];
  #hasStarted = false;
  /** Set when the stored count contradicts the declared one, which ends the worker. */
  #disagreement: unknown = null;

  constructor(
    context: ClientContext,
    keys: ShardKeys,
    declared: ShardsOptions,
    body: ShardBody,
    options: ResolvedRunOptions,
  ) {
    this.#context = context;
    this.#keys = keys;
    this.#declared = declared;
    this.#options = options;
    this.#name = options.name ?? drawNonce(context.runtime.prng);
    const { onError } = options;
    const subject = `work on the shards ${JSON.stringify(keys.name)}`;
    const warnings = new ErrorReporter(subject, WARNING_CODE);
    const report = (error: unknown, id: string | null) => {
      if (onError === undefined) warnings.report(error);
      else new ErrorReporter(subject, WARNING_CODE, () => onError(error, id)).report(error);
    };
    this.#reporter = { report: (error) => report(error, null) };
    this.#runner = new ShardRunner(context.runtime, body, options, report);
  }

  async run(): Promise<void> {
    const { signal } = this.#options;
    using stop = new JointSignal(this.#context.lifecycle.signal, ...(signal ? [signal] : []));
    await using _ = this.#runner;
    using readiness = new Readiness(this.#context, this.#runner, this.#options.settleMs);
    const isFatal = (error: unknown) =>
      error === this.#disagreement || (!this.#hasStarted && isKind(error, "denied", "invalid"));
    const supervision = { signal: stop.signal, reporter: this.#reporter, isFatal };
    await supervise(this.#context, supervision, async () => {
      await this.#join(readiness, stop.signal);
      return "again";
    });
  }

  /** Works for one registration. */
  async #join(readiness: Readiness, stopped: AbortSignal): Promise<void> {
    const config = await this.#agree(stopped);
    await using view = new WorkerView(
      this.#context,
      this.#keys,
      this.#name,
      config,
      this.#reporter,
    );
    using stop = new JointSignal(stopped, view.resized);
    await view.ready();
    readiness.groupFactor = view.group.settleFactor;
    readiness.onRegistering();
    const { weight, capacity, rejoinDelayMs, name, meta } = this.#options;
    const record: WorkerRecord = {
      count: config.count,
      weight,
      capacity,
      rejoinDelayMs,
      isNamed: name !== null,
      isLeaving: false,
      host: hostname(),
      pid: process.pid,
      meta,
      failing: [],
      ...readiness.report,
    };
    try {
      await using term = await this.#register(record, stop.signal);
      term.endWith(stop.signal);
      await this.#serve(term, record, view, readiness);
    } catch (error) {
      if (!view.resized.aborted) throw error;
    }
  }

  async #agree(signal: AbortSignal): Promise<StoredConfig> {
    const keys = this.#keys;
    const { count, ids } = this.#declared;
    const config = await openGroup(this.#context, keys, this.#declared, { signal }).catch(
      (error: unknown) => {
        const isMissing = count === undefined && ids === undefined && isKind(error, "refused");
        if (isMissing && !this.#hasStarted) this.#disagreement = error;
        throw error;
      },
    );
    this.#disagreement = disagreement(keys, this.#declared, config.count);
    if (this.#disagreement !== null) throw this.#disagreement;
    if (!this.#hasStarted && ids?.length) await this.#warnOfIgnored(ids, signal);
    return config;
  }

  async #warnOfIgnored(ids: readonly string[], signal: AbortSignal): Promise<void> {
    const pair = await this.#context.kv.get(this.#keys.ids, { signal });
    const stored = new Set(pair === null ? [] : decodeIds(pair));
    const missing = ids.find((id) => !stored.delete(id));
    const [differing] = missing === undefined ? stored : [missing];
    if (differing === undefined) return;
    const problem = `exists ${missing === undefined ? "with" : "without"} the id ${JSON.stringify(differing)}; the ids option only creates a group, so call setIds() to change it`;
    process.emitWarning(refusal(this.#keys, problem).message, { code: WARNING_CODE });
  }

  async #register(record: WorkerRecord, signal: AbortSignal): Promise<Term> {
    const { runtime, sessions } = this.#context;
    const election = new Election(this.#context, this.#keys.worker(this.#name), {});
    // A predecessor that has crashed is gone after one TTL, and one that is stopping after its grace period.
    const warnAfterMs = 2 * sessions.shared.ttlMs + this.#options.graceMs;
    const timer = runtime.clock.setTimer(warnAfterMs, async () => {
      const candidates = await election.candidates({ signal }).catch(() => []);
      if (candidates.length < 2) return;
      const problem = `already has a running worker ${JSON.stringify(this.#name)}; this one waits until it stops, so give each process its own name`;
      this.#reporter.report(refusal(this.#keys, problem));
    });
    try {
      return await election.campaign({ value: JSON.stringify(record), signal });
    } finally {
      timer.cancel();
    }
  }

  /** Follows the assignment, and campaigns for the planner role, until the term ends. */
  async #serve(
    term: Term,
    record: WorkerRecord,
    view: WorkerView,
    readiness: Readiness,
  ): Promise<void> {
    const context = this.#context;
    const keys = this.#keys;
    const session = context.sessions.shared;
    const leaseId = await session.open();
    term.assert(); // So the shared session is still that of the term.
    const reporter = this.#reporter;
    const parts = { name: this.#name, runner: this.#runner, readiness, reporter };
    const conditions = () => view.conditions();
    const claims = new Claims(context, {
      ...parts,
      keys,
      term,
      record,
      session,
      leaseId,
      conditions,
    });
    // The shards of a predecessor that crashed are not for a process that has yet to prove itself, unless they are reserved.
    const mayInherit = record.rejoinDelayMs > 0 || record.stage === "proven";
    await view.follow(claims, readiness, mayInherit);
    this.#hasStarted = true;
    using _ = context.shared(LocalGroups).join(keys.name, this.#runner);
    const released = new AbortController();
    const planning = this.#campaignForPlanner(term.signal, released.signal);
    const watching = view.watchdog.run(view.group, this.#name, { signal: term.signal, reporter });
    await claims.run();
    if (session.signal.aborted) readiness.onSessionLost();
    released.abort();
    await Promise.all([planning, watching]);
  }

  /** `signal` ends the campaign, and `released` ends a term that has begun. */
  #campaignForPlanner(signal: AbortSignal, released: AbortSignal): Promise<void> {
    const context = this.#context;
    const reporter = this.#reporter;
    const election = new Election(context, this.#keys.planner, { value: this.#name });
    return supervise(context, { signal, reporter }, async () => {
      await using term = await election.campaign({ signal });
      await plan(context, this.#keys, term, released, reporter);
      return "again";
    });
  }
}
