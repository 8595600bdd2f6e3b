import { inDoubt, OperationLimit, onAbort } from "../abort.ts";
import { must } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { type CallOptions, limitsOf } from "../limits.ts";
import {
  CANDIDATE_SUFFIX,
  type QueueEntry,
  queuePrefix,
  type ReleaseResult,
} from "../ownership/entry.ts";
import { Hold } from "../ownership/hold.ts";
import { isEntry } from "../ownership/order.ts";
import { isUncertain } from "../retry.ts";
import { assertHadSpace } from "../session/full-store.ts";
import { type ElectionValue, electionBytes, type Leader } from "./leader.ts";

/** Candidates that can step back in one transaction: three of its 128 operations and conditions each. */
const STEP_BACK_MAX = 40;

/** After `<name>/`. Only candidates of this SDK know what to do when they have to step back; locks do not. */
const CANDIDATE = new RegExp(`^[0-9a-f]+-[0-9a-f]{16}${CANDIDATE_SUFFIX}$`);

/** What tells the candidate with this key that it was not thrown out, but has to step back. */
export const transferMark = (key: string): string => `conclave.transfer/${key}`;

/** The term that is handed over. */
interface Outgoing {
  readonly name: string;
  readonly key: string;
  readonly guard: Comparison;
}

/**
 * Ends a term in favour of one candidate, at one revision: deletes the leader's key and those of the candidates before the
 * named one, who stand again behind the others. Nobody leads in between.
 * @returns false if the term was over before
 * @throws ConclaveError FAILED_PRECONDITION if there is no such candidate, or one in between cannot step back
 */
async function transferLead(
  context: ClientContext,
  outgoing: Outgoing,
  to: string,
  options: CallOptions,
): Promise<boolean> {
  const { clock } = context.runtime;
  const what = `handing over ${JSON.stringify(outgoing.name)}`;
  using limit = new OperationLimit(clock, what, limitsOf(options));
  const { signal } = limit;
  const attempt = { wasUncertain: false };
  try {
    return await handOver(context, outgoing, to, attempt, signal);
  } catch (error) {
    throw attempt.wasUncertain ? inDoubt(error) : error;
  }
}

async function handOver(
  context: ClientContext,
  outgoing: Outgoing,
  to: string,
  attempt: { wasUncertain: boolean },
  signal: AbortSignal,
): Promise<boolean> {
  let refusal: unknown = null;
  for (;;) {
    const queue = await candidatesOf(context, outgoing.name, signal);
    if (!queue.some(({ keyText }) => keyText === outgoing.key)) {
      // Gone after doubt: by the transfer, if the one it names is first now.
      return attempt.wasUncertain && queue[0]?.keyText === to;
    }
    assertHadSpace(refusal);
    const { inBetween, named } = planOf(queue, outgoing, to);
    const places = [...inBetween, named];
    try {
      const { succeeded } = await context
        .txn()
        .if(outgoing.guard, ...places.map(standsStill))
        .then(
          op.delete(outgoing.key),
          ...inBetween.map(({ key }) => op.delete(key)),
          ...inBetween.map((each) => markOf(each, named)),
        )
        .commit({ signal });
      if (succeeded) return true;
    } catch (error) {
      if (!isUncertain(error)) throw error;
      attempt.wasUncertain = true;
      refusal = error;
      if (signal.aborted) throw error;
    }
  }
}

/** On the candidate's own lease: it is there for as long as there is somebody to read it. */
const markOf = ({ keyText, leaseId }: KeyValue, named: KeyValue) =>
  op.put(transferMark(keyText), named.key, { leaseId });

const standsStill = ({ key, createRevision }: KeyValue): Comparison =>
  compare({ key }).createRevision.eq(createRevision);

async function candidatesOf(
  { kv }: ClientContext,
  name: string,
  signal: AbortSignal,
): Promise<readonly KeyValue[]> {
  const { items } = await kv.getAll(
    { prefix: queuePrefix(name) },
    { signal, keysOnly: true, sort: { by: "create", order: "ascend" } },
  );
  return items.filter(isEntry);
}

function planOf(queue: readonly KeyValue[], { name, key }: Outgoing, to: string) {
  const named = queue.find(({ keyText }) => keyText === to);
  if (named === undefined) throw refusal(name, `${to} is no candidate`);
  const at = (text: string) => queue.findIndex(({ keyText }) => keyText === text);
  const inBetween = queue.slice(at(key) + 1, at(to));
  const { length } = queuePrefix(name);
  const foreign = inBetween.find(({ keyText }) => !CANDIDATE.test(keyText.slice(length)));
  if (foreign !== undefined) {
    throw refusal(name, `${foreign.keyText} stands before it, and its client cannot step back`);
  }
  if (inBetween.length > STEP_BACK_MAX) {
    throw refusal(name, `more than ${STEP_BACK_MAX} candidates stand before it`);
  }
  return { inBetween, named };
}

function refusal(name: string, why: string): ConclaveError {
  const message = `${JSON.stringify(name)} cannot be handed over: ${why}`;
  return new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}

/**
 * One time of leading, from being elected to resigning or losing it.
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
  readonly #leaseId: bigint;
  #value: Uint8Array;
  /** Proclamations go one after the other: each is guarded by the one before it. */
  #proclaiming: Promise<unknown> = Promise.resolve();
  #modRevision: number;

  /** @internal */
  constructor(
    context: ClientContext,
    entry: QueueEntry,
    revision: number,
    value: ElectionValue,
    onOver: () => Promise<void>,
    modRevision = entry.createRevision,
  ) {
    super(context, entry, { code: "LEADERSHIP_LOST", revision, onOver });
    this.#leaseId = entry.leaseId;
    this.#value = electionBytes(value);
    this.#modRevision = modRevision;
  }

  /** What observers see: as campaigned with, or as last proclaimed. */
  get value(): Uint8Array {
    return this.#value;
  }

  /**
   * Names the term, for {@link Election.resume} in the process that takes the place of this one after a crash. Keep it
   * where only that process finds it.
   */
  get token(): string {
    return Buffer.from(JSON.stringify([this.key, this.fence.revision])).toString("base64url");
  }

  /**
   * Tells the observers something new, without giving up the lead. Calls take effect in the order they were made.
   * @throws LockLostError (code LEADERSHIP_LOST, outcome `"not-applied"`) if the lead is lost; ConclaveError
   */
  async proclaim(value: ElectionValue, options: CallOptions = {}): Promise<void> {
    const bytes = electionBytes(value);
    const done = this.#proclaiming.then(() => this.#proclaim(bytes, options));
    this.#proclaiming = done.catch(() => {});
    return done;
  }

  /** Gives up the lead. Never throws; calling it again gives the same answer. */
  resign(): Promise<ReleaseResult> {
    return this.release();
  }

  /**
   * Hands the lead to one of the {@link Election.candidates}, at one revision: nobody leads in between. Those who waited
   * before it stand again behind the others. Stop the work first, as before `resign`.
   * @throws ConclaveError FAILED_PRECONDITION, after which the term goes on: there is no such candidate, or one of another
   *   client (Go, `etcdctl`) waits before it, which cannot step back; LockLostError (code LEADERSHIP_LOST)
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
    const key = typeof to === "string" ? to : to?.key;
    must(typeof key === "string", "to", "a candidate or its key", to);
    if (key === this.key) throw new TypeError("to: it leads already");
    await this.giveUpBy(() => transferLead(this.context, this, key, options));
  }

  /** Resolves when the term is over, for whatever reason. Never rejects. */
  until(): Promise<void> {
    return new Promise((resolve) => {
      onAbort(this.signal, () => resolve());
    });
  }

  async #proclaim(bytes: Uint8Array, options: CallOptions): Promise<void> {
    this.assert();
    try {
      await this.#write(bytes, options);
    } catch (error) {
      if (!(error instanceof ConclaveError) || error.outcome !== "unknown") throw error;
      if (!(await this.#wasWritten(options))) await this.#write(bytes, options);
    }
    this.#value = bytes;
  }

  /** Guarded by the write before it: if it is sent twice, or an old one turns up late, only one takes effect. */
  async #write(bytes: Uint8Array, options: CallOptions): Promise<void> {
    const { succeeded, revision } = await this.context
      .txn()
      .if(this.guard, compare({ key: this.key }).modRevision.eq(this.#modRevision))
      .then(op.put(this.key, bytes, { leaseId: this.#leaseId }))
      .commitAs("once", limitsOf(options));
    if (succeeded) this.#modRevision = revision;
    else throw this.onGuardFailed();
  }

  /** Settles a proclamation that was answered by silence: nobody else writes this key while it is on our lease. */
  async #wasWritten(options: CallOptions): Promise<boolean> {
    const own = await this.context.kv.get(this.key, options);
    const isOurs = own?.createRevision === this.fence.revision && own.leaseId === this.#leaseId;
    if (!isOurs) throw this.onGuardFailed();
    const wasWritten = own.modRevision > this.#modRevision;
    this.#modRevision = own.modRevision;
    return wasWritten;
  }
}
