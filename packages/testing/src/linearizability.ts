import { checkOptions } from "@conclave/client/simulation";

/** The sequential specification of an object. States are immutable: each step returns a new one. */
export interface SequentialModel<State, Input, Output> {
  /** The state before the first operation. */
  readonly initial: State;
  /**
   * Returns the state after an operation, or `null` if the operation could not have produced `output`. An `output` of `undefined` means that
   * the result is unknown, so any result is allowed.
   */
  step(state: State, input: Input, output: Output | undefined): State | null;
  /** Returns a string that is equal for two states if and only if the states are equal. */
  identify(state: State): string;
}

/** An operation as observed by its caller. */
export interface TimedOperation<Input, Output> {
  /** The request. */
  readonly input: Input;
  /** The response, or `undefined` if there was none. An operation without a response may take effect at any later time, or never. */
  readonly output: Output | undefined;
  /** The time of the request, in any unit. */
  readonly invokedAt: number;
  /** The time of the response, or `Infinity` if there was none. */
  readonly completedAt: number;
}

/** The result of a linearizability check. `"unknown"` means that the search reached its step limit; do not treat it as a pass. */
export type LinearizabilityVerdict = "linearizable" | "not linearizable" | "unknown";

/** The default step limit of a search. */
const STEPS_MAX = 1_000_000;

/**
 * Checks whether the operations on one object are linearizable: whether they can be ordered, each between its request and its response, so
 * that the model produces the observed responses. Uses the algorithm of Wing and Gong (1993) with Lowe's memoization. The running time grows
 * quickly with the number of overlapping operations, so check each key separately.
 *
 * @example
 * ```ts
 * import { linearizability, type SequentialModel } from "conclave/testing";
 *
 * // The input is a number for a write, or null for a read.
 * const register: SequentialModel<number, number | null, number> = {
 *   initial: 0,
 *   step: (state, write, read) => write ?? (read === undefined || read === state ? state : null),
 *   identify: String,
 * };
 * const verdict = linearizability(register, [
 *   { input: 1, output: 1, invokedAt: 0, completedAt: 5 },
 *   { input: null, output: 0, invokedAt: 6, completedAt: 7 },
 * ]);
 * console.log(verdict); // not linearizable: 1 was written before 0 was read
 * ```
 */
export function linearizability<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  operations: readonly TimedOperation<Input, Output>[],
  options: { readonly stepsMax?: number | undefined } = {},
): LinearizabilityVerdict {
  checkOptions(options, { stepsMax: 0 });
  return new Search(model, operations, options.stepsMax ?? STEPS_MAX).run();
}

/** A request or response in a list ordered by time. Operations are removed from the list as they are linearized. */
interface Entry<Input, Output> {
  /** The index of the operation in the bitset. */
  readonly at: number;
  readonly operation: TimedOperation<Input, Output>;
  /** Null if this entry is a response. */
  readonly answer: Entry<Input, Output> | null;
  before: Entry<Input, Output> | null;
  after: Entry<Input, Output> | null;
}

interface Placed<State, Input, Output> {
  readonly entry: Entry<Input, Output>;
  readonly stateBefore: State;
}

class Search<State, Input, Output> {
  readonly #model: SequentialModel<State, Input, Output>;
  readonly #stepsMax: number;
  /** The sentinel before the first entry. */
  readonly #head: Entry<Input, Output>;
  readonly #placed: Placed<State, Input, Output>[] = [];
  /** Which operations are placed, by bit. */
  readonly #bits: Uint32Array;
  /** Assigns a number to each state, to keep configuration keys short. */
  readonly #stateNumbers = new Map<string, number>();
  /** Configurations (operations placed, state) that are dead ends, or are being explored. */
  readonly #tried = new Set<string>();
  #state: State;

  constructor(
    model: SequentialModel<State, Input, Output>,
    operations: readonly TimedOperation<Input, Output>[],
    stepsMax: number,
  ) {
    this.#model = model;
    this.#stepsMax = stepsMax;
    this.#state = model.initial;
    this.#bits = new Uint32Array(Math.ceil(operations.length / 32));
    this.#head = listOf(operations);
  }

  run(): LinearizabilityVerdict {
    let entry = this.#head.after;
    for (let steps = 0; ; steps += 1) {
      if (entry === null || isNeverAnswered(entry)) return "linearizable";
      if (steps > this.#stepsMax) return "unknown";
      if (entry.answer === null) {
        // The operation could not be placed before its response, so backtrack.
        const wrong = this.#takeBack();
        if (wrong === null) return "not linearizable";
        entry = wrong.after;
      } else if (this.#place(entry)) entry = this.#head.after;
      else entry = entry.after;
    }
  }

  /** Places the operation next in the order, if the model allows it and that configuration is new. */
  #place(entry: Entry<Input, Output>): boolean {
    const { input, output } = entry.operation;
    const stateBefore = this.#state;
    const state = this.#model.step(stateBefore, input, output);
    if (state === null) return false;
    this.#flip(entry);
    const configuration = `${this.#bits.join()}/${this.#numberOf(state)}`;
    if (this.#tried.has(configuration)) {
      this.#flip(entry);
      return false;
    }
    this.#tried.add(configuration);
    this.#placed.push({ entry, stateBefore });
    this.#state = state;
    lift(entry);
    return true;
  }

  /** Undoes the last placement. @returns its entry, null if there is none */
  #takeBack(): Entry<Input, Output> | null {
    const last = this.#placed.pop();
    if (last === undefined) return null;
    this.#state = last.stateBefore;
    this.#flip(last.entry);
    putBack(last.entry);
    return last.entry;
  }

  #flip({ at }: Entry<Input, Output>): void {
    this.#bits[at >> 5] = (this.#bits[at >> 5] ?? 0) ^ (1 << (at & 31));
  }

  #numberOf(state: State): number {
    const identity = this.#model.identify(state);
    const known = this.#stateNumbers.get(identity);
    if (known !== undefined) return known;
    this.#stateNumbers.set(identity, this.#stateNumbers.size);
    return this.#stateNumbers.size - 1;
  }
}

/** Whether only operations without a response remain. They need not have taken effect. */
function isNeverAnswered<Input, Output>({ answer, operation }: Entry<Input, Output>): boolean {
  return answer === null && operation.completedAt === Number.POSITIVE_INFINITY;
}

/** @returns the head of a list of all requests and responses, ordered by time, with requests first on ties */
function listOf<Input, Output>(
  operations: readonly TimedOperation<Input, Output>[],
): Entry<Input, Output> {
  const entries = operations.flatMap((operation, at) => {
    const answer: Entry<Input, Output> = { at, operation, answer: null, before: null, after: null };
    const call: Entry<Input, Output> = { at, operation, answer, before: null, after: null };
    return [
      { time: operation.invokedAt, order: 0, entry: call },
      { time: operation.completedAt, order: 1, entry: answer },
    ];
  });
  entries.sort((a, b) => (a.time === b.time ? a.order - b.order : a.time < b.time ? -1 : 1));
  const nothing = { input: undefined as never, output: undefined, invokedAt: 0, completedAt: 0 };
  const head: Entry<Input, Output> = {
    at: -1,
    operation: nothing,
    answer: null,
    before: null,
    after: null,
  };
  let last = head;
  for (const { entry } of entries) {
    last.after = entry;
    entry.before = last;
    last = entry;
  }
  return head;
}

function lift<Input, Output>(call: Entry<Input, Output>): void {
  unlink(call);
  if (call.answer !== null) unlink(call.answer);
}

/** Undoes {@link lift}, in reverse order. Each entry still points to its neighbours. */
function putBack<Input, Output>(call: Entry<Input, Output>): void {
  if (call.answer !== null) link(call.answer);
  link(call);
}

function unlink<Input, Output>(entry: Entry<Input, Output>): void {
  if (entry.before !== null) entry.before.after = entry.after;
  if (entry.after !== null) entry.after.before = entry.before;
}

function link<Input, Output>(entry: Entry<Input, Output>): void {
  if (entry.before !== null) entry.before.after = entry;
  if (entry.after !== null) entry.after.before = entry;
}
