import { OperationLimit } from "../abort.ts";
import { checkOptions, must, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { op } from "../kv/op.ts";
import { type CallOptions, durationMs, limitsOf } from "../limits.ts";
import { claimedIn, countsIn, runningJob, workerIn } from "./contents.ts";
import { DeadLetters } from "./dead-letters.ts";
import { pausedText, type QueueCounts, type QueueKeys, uidOf } from "./format.ts";
import { IdMemory } from "./id-memory.ts";
import { Intake } from "./intake.ts";
import type { Job } from "./job.ts";
import { ADD_RULES, type AddOptions, type NewJobs } from "./new-jobs.ts";
import type { QueueOptions, RunningJob, Worker } from "./options.ts";
import { readTogether } from "./read.ts";
import { Removals } from "./removals.ts";
import type { WorkerTerms } from "./work-terms.ts";
import { WorkerLoop } from "./worker.ts";

const QUEUE_RULES: Rules<QueueOptions<unknown>> = { codec: 0, remember: 0 };
/** Jobs of `addAll` that are under way at once. Count. */
const ADDED_AT_ONCE_MAX = 1_000;
/** Jobs that are read at once. Count. */
const READ_MAX = 100;

interface Writers {
  readonly intake: Intake;
  readonly removals: Removals;
}

/** Programs ask for the queue again for each job; what they write at the same time goes together all the same. */
const writers = new WeakMap<ClientContext, Map<string, Writers>>();

function writersOf(context: ClientContext, keys: QueueKeys): Writers {
  const known = writers.get(context) ?? new Map<string, Writers>();
  writers.set(context, known);
  const all = known.get(keys.prefix) ?? {
    intake: new Intake(context, keys),
    removals: new Removals(context, keys),
  };
  known.set(keys.prefix, all);
  return all;
}

/** What a {@link Queue} does, loaded when it is first asked for something. */
export class QueueRoom<T> {
  readonly dead: DeadLetters<T>;
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #jobs: NewJobs<T>;
  readonly #name: string;
  readonly #intake: Intake;
  readonly #removals: Removals;
  readonly #ids: IdMemory;

  constructor(
    context: ClientContext,
    keys: QueueKeys,
    jobs: NewJobs<T>,
    name: string,
    options: QueueOptions<T>,
  ) {
    checkOptions(options, QUEUE_RULES);
    this.#context = context;
    this.#keys = keys;
    this.#jobs = jobs;
    this.#name = name;
    const { intake, removals } = writersOf(context, keys);
    this.#intake = intake;
    this.#removals = removals;
    const rememberMs = durationMs(options.remember ?? "1h", "remember");
    this.#ids = new IdMemory(context, keys, rememberMs);
    this.dead = new DeadLetters(context, keys, jobs, this.#intake);
  }

  async add(value: T, options: AddOptions & CallOptions): Promise<boolean> {
    const job = this.#jobs.make(value, options);
    const { id, due, priority } = job.header;
    const placement = { job, line: due === undefined ? priority : null, newId: id };
    const limits = limitsOf(options, ADD_RULES);
    if (limits.timeoutMs === undefined && limits.signal === undefined) {
      return this.#intake.place(placement);
    }
    using limit = new OperationLimit(this.#context.runtime.clock, "adding a job", limits);
    return await this.#intake.place(placement, limit.signal);
  }

  async addAll(values: Iterable<T>, optionsOf: (value: T) => AddOptions): Promise<number> {
    let added = 0;
    let adding: Promise<boolean>[] = [];
    const settle = async () => {
      for (const isAdded of await Promise.all(adding)) added += Number(isAdded);
      adding = [];
    };
    for (const value of values) {
      adding.push(this.add(value, optionsOf(value)));
      if (adding.length === ADDED_AT_ONCE_MAX) await settle();
    }
    await settle();
    return added;
  }

  async remove(id: string, options: CallOptions): Promise<boolean> {
    must(typeof id === "string" && id !== "", "id", "text", id);
    const { clock } = this.#context.runtime;
    using limit = new OperationLimit(clock, "removing a job", limitsOf(options));
    limit.alsoEndWith(this.#context.closed);
    return await this.#removals.remove(id, limit.signal);
  }

  work(handler: (job: Job<T>) => unknown, terms: WorkerTerms): Worker {
    const parts = {
      context: this.#context,
      keys: this.#keys,
      queueName: this.#name,
      ids: this.#ids,
      intake: this.#intake,
      wallMs: this.#jobs.wallMs,
      decode: this.#jobs.codec.decode,
    };
    const loop = new WorkerLoop(parts, handler, terms);
    const close = () => loop.close();
    return { close, [Symbol.asyncDispose]: close };
  }

  async counts(options: CallOptions): Promise<QueueCounts> {
    const { results } = await readTogether(
      this.#context,
      limitsOf(options),
      op.getAll(this.#keys.of("count/")),
      op.getAll(this.#keys.of("in/"), { countOnly: true }),
    );
    const [cells, added] = results;
    return countsIn(cells.items, added.count);
  }

  async running(options: CallOptions): Promise<readonly RunningJob[]> {
    const limits = limitsOf(options);
    const { results } = await readTogether(
      this.#context,
      limits,
      op.getAll(this.#keys.of("run/")),
      op.getAll(this.#keys.of("worker/")),
      op.getAll(this.#keys.of("progress/")),
    );
    const [claims, workers, reports] = results;
    const workerOf = new Map(workers.items.map((pair) => [uidOf(pair.keyText), pair]));
    const progressOf = new Map(reports.items.map((pair) => [uidOf(pair.keyText), pair]));
    const taken = claims.items.flatMap((claim) =>
      claimedIn(claim, this.#keys).map((key) => ({ claim, key })),
    );
    const running: RunningJob[] = [];
    for (let at = 0; at < taken.length; at += READ_MAX) {
      const some = taken.slice(at, at + READ_MAX);
      const read = await readTogether(this.#context, limits, ...some.map(({ key }) => op.get(key)));
      read.results.forEach((pair, index) => {
        if (pair === null) return; // It has ended.
        const { claim } = some[index]!;
        const worker = workerOf.get(workerIn(claim));
        const progress = progressOf.get(uidOf(pair.keyText));
        const job = runningJob({ pair, claim, worker, progress });
        if (job !== null) running.push(job);
      });
    }
    return running;
  }

  async pause(options: CallOptions): Promise<void> {
    const text = pausedText(this.#jobs.wallMs());
    await this.#context.kv.put(this.#keys.of("paused"), text, options);
  }

  async resume(options: CallOptions): Promise<void> {
    await this.#context.kv.delete(this.#keys.of("paused"), options);
  }
}
