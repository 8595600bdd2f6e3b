import type { ClientContext } from "../../../etcd/context.ts";
import { type Comparison, compare, withPurpose } from "../../../etcd/kv/compare.ts";
import { op } from "../../../etcd/kv/op.ts";
import type { Report, WorkerRecord } from "../group/format.ts";
import type { RegisteredWorker } from "./registered-worker.ts";

/** The fields of a registration that change. */
export type Status = Report & Pick<WorkerRecord, "isLeaving" | "failing">;

/** What calls for a rewrite. Error messages do not, because they often differ in details. */
function summaryOf(status: Status): string {
  const { stage, age, since, trialSize, outageSince, isLeaving, failing } = status;
  const failingIds = failing.map(([id]) => id);
  return JSON.stringify([stage, age, since, trialSize, outageSince, isLeaving, failingIds]);
}

/**
 * Keeps the key of one registration up to date. Claims and rewrites are conditional on its mod
 * revision, so a rewrite also cancels every earlier request that is still on its way.
 */
export class RegistrationKey {
  readonly #context: ClientContext;
  readonly #worker: RegisteredWorker;
  readonly #status: () => Status;
  /** The summary of the stored value; null if it has to be rewritten in any case. */
  #published: string | null;
  #modRevision: number;

  constructor(context: ClientContext, worker: RegisteredWorker, status: () => Status) {
    this.#context = context;
    this.#worker = worker;
    this.#status = status;
    this.#published = summaryOf(worker.record);
    this.#modRevision = worker.term.fence.revision;
  }

  get modRevision(): number {
    return this.#modRevision;
  }

  /** Holds until the next rewrite. */
  get isUnchanged(): Comparison {
    return compare({ key: this.#worker.term.key }).modRevision.eq(this.#modRevision);
  }

  get isOutdated(): boolean {
    return summaryOf(this.#status()) !== this.#published;
  }

  markOutdated(): void {
    this.#published = null;
  }

  /** Rewrites the key, or makes sure that it is gone. If that fails, it stays outdated. */
  async publish(signal: AbortSignal): Promise<void> {
    try {
      let isDone = false;
      while (!isDone) isDone = await this.#maybeWrite(signal);
    } catch (error) {
      this.markOutdated();
      throw error;
    }
  }

  async #maybeWrite(signal: AbortSignal): Promise<boolean> {
    const { term, watchdog, leaseId } = this.#worker;
    const status = this.#status();
    this.#published = summaryOf(status);
    const marks = status.isLeaving ? [withPurpose(term.key, "finishing")] : [];
    const { succeeded, revision, results } = await this.#context
      .txn()
      .if(compare({ key: term.key }).leaseId.eq(leaseId), this.isUnchanged, ...marks)
      .then(...this.#writesFor(status))
      .else(op.get(term.key))
      .commitAs("once", { signal, isReroutable: true });
    if (!succeeded && results[0]?.leaseId === leaseId) {
      // A write without a response took effect, or the store was restored.
      this.#modRevision = results[0].modRevision;
      return false;
    }
    this.#modRevision = revision;
    if (succeeded) watchdog.expect(revision);
    else if (!term.lost.aborted) await term.verify();
    return true;
  }

  #writesFor(status: Status) {
    const { keys, term, record, leaseId } = this.#worker;
    // A full store refuses a transaction that contains a put, and an ended term needs none.
    if (term.lost.aborted) return [op.delete(term.key)];
    const { outageSince: _, ...created } = record; // The status omits this field once it is over.
    const put = op.put(term.key, JSON.stringify({ ...created, ...status }), { leaseId });
    // The registration may be gone before the planner has seen that it was leaving.
    return status.isLeaving ? [put, op.put(keys.stop(term.fence.revision), "")] : [put];
  }
}
