import { TERM_RESULT_REVISIONS, type TermResult } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { asOutcome, type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import { assertHadSpace, isFull } from "../../etcd/session/full-store.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { tokenOf } from "../../ownership/acquisition/token.ts";
import { touch } from "../../ownership/guarded-writes/ordered-writes.ts";
import { Hold } from "../../ownership/holds/hold.ts";
import { isCandidateKey, type ReleaseResult } from "../../ownership/mutex/entry.ts";
import { isKeyOf } from "../../ownership/mutex/longer-names.ts";
import type { Grant } from "../../ownership/mutex/mutex.ts";
import { must } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { BACKGROUND_DELAY, isUncertain, retry } from "../../support/runtime/retry.ts";
import { type ElectionValue, electionBytes, type Leader } from "./leader.ts";
import { readEntries } from "./observe.ts";
import { OwnTerms } from "./own-terms.ts";

/** Candidates that can step back in one transaction. Each takes three of its 128 operations and conditions. */
const STEP_BACK_MAX = 40;

/** The key that tells a candidate that its entry was deleted for a transfer, so that it queues again. */
export const transferMark = (key: string): string => `conclave.transfer/${key}`;

/**
 * Transfers a term to one candidate, at one revision: deletes the keys of the leader and of the candidates ahead of the
 * successor, which queue again. No other candidate leads in between.
 * @param onEffect called when an unfinished transfer has changed the queue, or may have. Its
 *   argument is true if an unanswered request may still be applied.
 * @returns false if the term was already over
 * @throws ConclaveError FAILED_PRECONDITION if there is no such candidate, or one ahead of it cannot step back
 */
async function transferLead(
  context: ClientContext,
  term: Term,
  to: string,
  options: CallOptions,
  onEffect: (mayArrive: boolean) => void,
): Promise<boolean> {
  using limit = context.limit(`transferring ${JSON.stringify(term.name)}`, limitsOf(options));
  const { signal } = limit;
  /** The last error of a transaction with an unknown outcome. */
  let uncertain: unknown = null;
  const onError = (error: unknown): null => {
    if (!isUncertain(error)) throw error;
    uncertain = error;
    onEffect(!isFull(error));
    if (signal.aborted) throw error;
    return null;
  };
  for (;;) {
    const queue = await readEntries(context, term.name, { signal });
    const own = queue.find(({ keyText }) => keyText === term.key);
    if (own === undefined) {
      // After an unknown outcome, the transfer succeeded if the successor is first now.
      return uncertain !== null && queue[0]?.keyText === to;
    }
    assertHadSpace(uncertain);
    const { inBetween: all, named } = planOf(queue, term, to);
    // If there are more, they step back first, while the leader stays.
    const inBetween = all.slice(0, STEP_BACK_MAX);
    const isLast = inBetween.length === all.length;
    const mark = isLast ? resultMarkOf(term) : undefined;
    // So that a write of the term's key cancels a request that is still on its way.
    const isUnchanged = compare({ key: term.key }).modRevision.lt(own.modRevision + 1);
    const result = await context
      .txn()
      .if(
        term.guard,
        isUnchanged,
        ...[...inBetween, named].map(isStillQueued),
        ...(mark ? [mark] : []),
      )
      .then(
        ...(isLast ? [op.delete(term.key)] : []),
        ...inBetween.map(({ key }) => op.delete(key)),
        ...inBetween.map((each) => markOf(each, named)),
      )
      .commit({ signal })
      .catch(onError);
    if (result?.succeeded && isLast) return true;
    if (result?.succeeded) onEffect(false);
  }
}

/** Whether a transfer to the candidate would be accepted now. @throws ConclaveError if the queue cannot be read */
export async function mayTransfer(
  context: ClientContext,
  term: Term,
  to: string,
  signal: AbortSignal,
): Promise<boolean> {
  const queue = await readEntries(context, term.name, { signal });
  try {
    planOf(queue, term, to);
    return true;
  } catch {
    return false;
  }
}

/** Tells the console why a term is given up, if that is known. */
function resultMarkOf(term: Term): Comparison | undefined {
  const result = term.callbackResult ?? (term.ending.aborted ? "stopped" : null);
  if (result === null) return undefined;
  return compare({ key: term.key }).modRevision.ne(TERM_RESULT_REVISIONS[result]);
}

/** On the candidate's lease, so that it exists as long as its reader does. */
const markOf = ({ keyText, leaseId }: KeyValue, named: KeyValue) =>
  op.put(transferMark(keyText), named.key, { leaseId });

const isStillQueued = ({ key, createRevision }: KeyValue): Comparison =>
  compare({ key }).createRevision.eq(createRevision);

function planOf(queue: readonly KeyValue[], { name, key }: Term, to: string) {
  const named = queue.find(({ keyText }) => keyText === to);
  if (named === undefined || !isKeyOf(name, to)) throw refusal(name, `${to} is not a candidate`);
  const at = (text: string) => queue.findIndex(({ keyText }) => keyText === text);
  const inBetween = queue.slice(at(key) + 1, at(to));
  // Only this SDK's candidates can step back; lock requests cannot.
  const canStepBack = (text: string): boolean => isKeyOf(name, text) && isCandidateKey(text);
  const foreign = inBetween.find(({ keyText }) => !canStepBack(keyText));
  if (foreign !== undefined) {
    throw refusal(
      name,
      `${foreign.keyText} is ahead of it, and its client cannot yield its position`,
    );
  }
  return { inBetween, named };
}

function refusal(name: string, why: string): ConclaveError {
  const message = `the leadership of ${JSON.stringify(name)} cannot be transferred: ${why}`;
  return new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}

/**
 * One period of leadership, from the election until the leader resigns or loses it.
 *
 * @example
 * ```ts
 * await using term = await client.election("billing", { value: "starting" }).campaign();
 * await term.proclaim("ready");
 * await term.kv.put("state/billing", "open"); // commits only while leading
 * await term.resign();
 * ```
 */
export class Term extends Hold {
  /** How the callback of `lead` has ended; null until then, and without one. @internal */
  callbackResult: TermResult | null = null;
  /** Its transfers that are in progress, or whose outcome is not known yet. Count. */
  #transfers = 0;
  readonly #leaseId: bigint;
  #value: Uint8Array;

  /** @internal */
  constructor(grant: Grant, value: ElectionValue, onOver: () => Promise<void>) {
    const terms = grant.entry.context.singleton(OwnTerms);
    super(grant, {
      release: () => grant.entry.release(resultMarkOf(this)),
      onOver: () => {
        terms.delete(this);
        return onOver();
      },
    });
    this.#leaseId = grant.entry.leaseId;
    this.#value = electionBytes(value);
    terms.add(this);
  }

  /** Whether a successor may lead before this client learns of it. @internal */
  get mayBeTransferred(): boolean {
    return this.#transfers > 0;
  }

  /** The value that observers see: the one of the campaign, or the last one proclaimed. */
  get value(): Uint8Array {
    return this.#value;
  }

  /** Identifies the term for {@link Election.resume} after a crash. Store it where only the replacing process can read it. */
  get token(): string {
    return tokenOf({ key: this.key, createRevision: this.fence.revision });
  }

  /**
   * Changes the value that observers see, without resigning. Calls take effect in order.
   * @throws LockLostError (code LEADERSHIP_LOST, outcome `"not-applied"`) if the leadership is lost; ConclaveError
   */
  async proclaim(value: ElectionValue, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    refuseInBody(this.context.lifecycle, "term.proclaim()");
    const bytes = electionBytes(value);
    this.assert();
    const put = op.put(this.key, bytes, { leaseId: this.#leaseId });
    await this.kv.writes.rewrite(put, limitsOf(options));
    this.#value = bytes;
  }

  /**
   * Gives up the leadership, like {@link release}.
   * @throws LockLostError if it was lost, and no error or signal has shown the program that
   */
  resign(): Promise<ReleaseResult> {
    return rejectSurplus(arguments, 0) ?? this.release();
  }

  /**
   * Transfers the leadership to one of the {@link Election.candidates}, at one revision, so that no other candidate leads in
   * between. Candidates ahead of the successor queue again behind the others. Stop the work first, as before `resign`.
   * @throws ConclaveError FAILED_PRECONDITION, after which the term continues, if there is no such candidate or a candidate
   *   of another client (Go, `etcdctl`) is ahead of it; LockLostError (code LEADERSHIP_LOST)
   *
   * @example
   * ```ts
   * import type { Leader } from "conclave/client";
   *
   * const election = client.election("billing");
   * const term = await election.campaign({ value: "old" });
   * const next = election.campaign({ value: "new" });
   * let successor: Leader | undefined;
   * while (successor === undefined) {
   *   successor = (await election.candidates()).find(({ text }) => text === "new");
   * }
   * await term.transfer(successor);
   * await (await next).resign();
   * ```
   */
  async transfer(to: Leader | string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const key = typeof to === "string" ? to : to?.key;
    must(typeof key === "string", "to", "a candidate or its key", to);
    if (key === this.key) throw new TypeError("to must not be the current leader");
    let mayHaveEffect = false;
    let mustCancel = false;
    const onEffect = (mayArrive: boolean): void => {
      mayHaveEffect = true;
      mustCancel ||= mayArrive;
    };
    // Each `proclaim` would make it start again.
    const transfer = () =>
      this.kv.writes.delayRewrites(transferLead(this.context, this, key, options, onEffect));
    this.#transfers += 1;
    try {
      await this.giveUpBy(transfer);
    } catch (error) {
      if (mayHaveEffect)
        this.#settleTransfer(mustCancel).catch(() => {}); // The term ends in that case.
      else this.#transfers -= 1;
      throw mayHaveEffect ? inDoubt(error) : error;
    }
  }

  /** Finds out whether the term has survived a failed transfer. A read could overtake its request. */
  async #settleTransfer(mustCancel: boolean): Promise<void> {
    const { context, key, ended: signal } = this;
    const cancel = mustCancel ? [touch(key)] : [];
    const settle = () =>
      context
        .txn()
        .if(this.guard, asOutcome(key))
        .then(...cancel)
        .commitAs("idempotent", { signal });
    // Also after a refusal, such as that of a full store, because `isLeader` is false until then.
    const plan = { signal, retryIf: () => true, delay: BACKGROUND_DELAY };
    const { succeeded } = await retry(context.upkeep.runtime, plan, settle);
    if (succeeded) this.#transfers -= 1;
  }
}
