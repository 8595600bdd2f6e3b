import type { ClientContext } from "../../etcd/context.ts";
import { checkOptions, must, nameOf, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { campaign } from "./campaign.ts";
import type { LeadOptions } from "./lead.ts";
import { lead } from "./lead.ts";
import {
  CAMPAIGN_RULES,
  type CampaignOptions,
  type ElectionValue,
  Leader,
  type ResumeOptions,
} from "./leader.ts";
import { observeLeader, readCandidates, readFirst } from "./observe.ts";
import { OwnTerms } from "./own-terms.ts";
import { checkedPriority } from "./priority.ts";
import { resumeTerm } from "./resume.ts";
import type { Term } from "./term.ts";

/** Options of {@link Client.election}. */
export interface ElectionOptions {
  /** The value that observers see while this candidate leads. Default: an empty string. */
  readonly value?: ElectionValue | undefined;
  /**
   * An integer from 0 to 999. A leader that runs {@link Election.lead} stops its body and transfers the leadership when a
   * candidate with a higher priority joins. Default 0.
   */
  readonly priority?: number | undefined;
}

/**
 * Elects one leader for a name, in the order of candidacy. Go's `concurrency.Election`, `etcdctl elect` and the `v3election`
 * service use the same queues.
 *
 * @example
 * ```ts
 * const election = client.election("billing", { value: "host-a" });
 * await using term = await election.campaign({ timeout: "10s" });
 * console.log(`leading with fence ${term.fence}`, (await election.leader())?.text);
 * ```
 */
export class Election {
  /** The name, within the client's namespace. */
  readonly name: string;
  readonly #context: ClientContext;
  readonly #value: ElectionValue;
  readonly #priority: number;

  /** @internal */
  constructor(context: ClientContext, name: string, options: ElectionOptions) {
    this.name = nameOf(name);
    checkOptions(options, { value: 0, priority: 0 } satisfies Rules<ElectionOptions>);
    this.#context = context;
    this.#value = options.value ?? "";
    this.#priority = checkedPriority(options.priority ?? 0);
  }

  /**
   * Whether this client leads now, by the local clock and without a request. It can change at any
   * moment, so use it for a status page or a metric, and do a leader's work in {@link lead}.
   * It is false once the client begins to resign or to transfer its term, and true again once a
   * failed transfer is known to have left the term.
   * @example
   * ```ts
   * const election = client.election("status");
   * await using term = await election.campaign();
   * const leader = await election.leader();
   * console.log(election.isLeader); // true
   * console.log(`${leader?.host} (pid ${leader?.pid}) leads with the fence ${term.fence}`);
   * ```
   */
  get isLeader(): boolean {
    return this.#context.singleton(OwnTerms).check(this.name);
  }

  /**
   * Waits to be elected.
   * @throws ConclaveError TIMEOUT or CANCELLED, after which the candidacy is withdrawn; SessionLostError if there is no
   *   `timeout` and the candidate loses its place together with its session: pass `FOREVER`, or use
   *   {@link lead}; ConclaveError FAILED_PRECONDITION if no candidate is ahead except that of a
   *   longer name, such as `jobs/cleanup` for `jobs`
   */
  async campaign(options: CampaignOptions = {}): Promise<Term> {
    checkSurplus(arguments, 1);
    checkOptions(options, CAMPAIGN_RULES);
    const value = options.value ?? this.#value;
    return campaign(this.#context, this.name, { ...options, value, priority: this.#priority });
  }

  /**
   * Runs `body` whenever this client leads. After a term ends it campaigns again, but never before the previous body has
   * ended. Pass `term.signal` to the work: it aborts when the leadership is about to be lost.
   *
   * A body that returns resigns, and the client queues behind the other candidates, at most ten times a second. So does a body that
   * throws: its error becomes the process warning `CONCLAVE_LEAD`, unless {@link LeadOptions.onError} is set.
   *
   * An outage ends at most the term. A campaign that fails is retried with backoff, and errors other than outages are
   * reported as the same warning.
   *
   * Resolves when `signal` aborts or the client is closed, after the body has ended.
   * @throws what `body` threw, if `onError` is `"throw"` and the error does not only report the aborted signal
   * @throws TypeError if `body` returns without having waited for anything, because its work would continue without the term
   * @throws ConclaveError TIMEOUT if `body` still runs 30 seconds after its term was lost, and another process leads;
   *   FAILED_PRECONDITION for a conflict with a longer name, as in {@link campaign}; PERMISSION_DENIED or another refusal before
   *   the client's first candidacy; CLOSED if the client was closed before the call
   *
   * @example
   * ```ts
   * const shutdown = new AbortController();
   * const work = async (signal: AbortSignal) => shutdown.abort(); // ends when the signal aborts
   *
   * await client.election("billing", { value: { host: "a" } }).lead(
   *   async (term) => {
   *     console.log(`leading with fence ${term.fence}`);
   *     await work(term.signal);
   *   },
   *   { signal: shutdown.signal, grace: "5s" },
   * );
   * ```
   */
  async lead(body: (term: Term) => void | Promise<void>, options: LeadOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    this.#context.sessions.assertOpen();
    must(typeof body === "function", "body", "a function", body);
    const candidate = { value: this.#value, priority: this.#priority };
    return lead(this.#context, this.name, candidate, body, options);
  }

  /**
   * Continues a term after a crash and restart, as long as its lease has not expired. The term
   * keeps its fence and value, and its key is reattached to this client's session, so no other
   * candidate leads in between.
   *
   * It is meant for a process that replaces a dead one. If the old process is still alive, its term ends as `stolen`.
   * @param token the saved {@link Term.token}
   * @returns null if that term is over
   * @throws TypeError for an invalid token or one of another election; ConclaveError FAILED_PRECONDITION if the session
   *   already holds the term; TIMEOUT, CANCELLED or another code, after which the term is unchanged or, if the server may
   *   have reattached it, given up; SessionLostError
   *
   * @example
   * ```ts
   * const election = client.election("billing", { value: "host-a" });
   * const former = await election.campaign();
   * const { token } = former; // store it, for example in a file, until the process restarts
   *
   * const session = client.session.fork();
   * const term = (await election.resume(token, { session })) ?? (await election.campaign());
   * await former.until(); // a former holder that is still alive loses its term
   * await term.resign();
   * ```
   */
  async resume(token: string, options: ResumeOptions = {}): Promise<Term | null> {
    checkSurplus(arguments, 2);
    return resumeTerm(this.#context, this.name, token, options);
  }

  /**
   * The current leader, from a linearizable read; null if there is none.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   */
  async leader(options: CallOptions = {}): Promise<Leader | null> {
    checkSurplus(arguments, 1);
    checkOptions(options, CALL_RULES);
    return this.#context.lifecycle.trackCall(readFirst(this.#context, this.name, options));
  }

  /**
   * All candidates in the order in which they will lead, the leader first.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   */
  async candidates(options: CallOptions = {}): Promise<readonly Leader[]> {
    checkSurplus(arguments, 1);
    checkOptions(options, CALL_RULES);
    const reading = readCandidates(this.#context, this.name, options);
    return (await this.#context.lifecycle.trackCall(reading)).map((kv) => new Leader(kv));
  }

  /**
   * Yields the current leader and then every change; null while there is no leader. A slow reader may skip leaders, but
   * never the latest. The loop ends when the client is closed. After the first value, failed reads are retried with backoff,
   * and errors other than outages are reported as the process warning `CONCLAVE_OBSERVE`.
   * @throws (while iterating) ConclaveError CANCELLED when `signal` aborts; CLOSED, PERMISSION_DENIED or UNAUTHENTICATED
   *   before the first value
   */
  async *observe(
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): AsyncGenerator<Leader | null, void, undefined> {
    checkSurplus(arguments, 1);
    checkOptions(options, { signal: "signal" });
    this.#context.sessions.assertOpen();
    using limit = this.#context.limit(`observing ${JSON.stringify(this.name)}`, options);
    limit.alsoEndWith(this.#context.closed);
    yield* observeLeader(this.#context, this.name, limit.signal);
  }
}
