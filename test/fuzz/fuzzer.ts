import { setImmediate as nextTurn } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import type { Prng } from "@conclave/base";
import type { HangGuard } from "./hang-guard.ts";
import { mutated } from "./inputs.ts";

type ErrorClass = abstract new (...args: never[]) => Error;

/** Code that parses external bytes or text. */
export interface FuzzTarget {
  readonly name: string;
  /** Valid inputs to mutate. */
  readonly corpus: readonly Uint8Array[];
  /** Default 4 KiB. */
  readonly inputBytesMax?: number;
  /** Generates an input from scratch, for targets where random bytes would fail the first check. */
  readonly generate?: (prng: Prng) => Uint8Array;
  /**
   * Processes one input. Any error that is not listed in `refusals` is a bug, including a failed assertion. May return or resolve to a string
   * that distinguishes outcomes that do not throw.
   */
  readonly run: (input: Uint8Array) => unknown;
  readonly refusals: readonly ErrorClass[];
  /** The fraction of the usual iterations to run, for slow targets. Default 1. */
  readonly share?: number;
}

/** The longest time for which an input may block the event loop. */
const RUN_MS_MAX = 1_000;
/** A slow input is retried, to distinguish it from a busy machine. */
const SLOW_TIMES_MAX = 3;
/** Memory limit for one input. Inputs are a few KiB, whatever lengths they declare. */
const USED_BYTES_MAX = 16 * 2 ** 20;
/** Limit on memory growth over a whole run, which detects leaks. */
const HELD_BYTES_MAX = 256 * 2 ** 20;
/** The maximum number of inputs with new outcomes to keep for further mutation. */
const FINDS_MAX = 64;
/** The number of iterations after which new finds join the corpus. */
const FINDS_USED_AFTER = 256;

/** The results of fuzzing one target. */
export interface FuzzResult {
  readonly target: string;
  readonly count: number;
  readonly accepted: number;
  /** The number of distinct outcomes: acceptance, and each error message. */
  readonly outcomes: number;
  /** The first input for each outcome. */
  readonly finds: readonly Uint8Array[];
  /** The most memory used by one input. */
  readonly usedBytesMax: number;
}

/** Fuzzes one target with mutated and generated inputs. An input with a new outcome has probably reached new code, so it is mutated further. */
export class Fuzzer {
  readonly #target: FuzzTarget;
  readonly #guard: HangGuard;
  readonly #outcomes = new Set<string>();
  readonly #finds: Uint8Array[] = [];
  readonly #heldBytesBefore = usedBytes();
  #count = 0;
  #accepted = 0;
  #usedBytesMax = 0;

  constructor(target: FuzzTarget, guard: HangGuard) {
    this.#target = target;
    this.#guard = guard;
  }

  /** @throws Error with the input in hex */
  async run(input: Uint8Array): Promise<void> {
    const outcome = await this.#outcomeOf(input);
    this.#count += 1;
    if (!outcome.startsWith(REFUSED)) this.#accepted += 1;
    if (this.#outcomes.has(outcome)) return;
    this.#outcomes.add(outcome);
    if (this.#finds.length < FINDS_MAX) this.#finds.push(Uint8Array.from(input));
  }

  /** @throws as {@link run} */
  async runRandom(prng: Prng, count: number): Promise<void> {
    const { corpus } = this.#target;
    for (let left = count; left > 0; left -= FINDS_USED_AFTER) {
      const source = { ...this.#target, corpus: [...corpus, ...this.#finds] };
      for (let step = Math.min(left, FINDS_USED_AFTER); step > 0; step--) {
        await this.run(mutated(prng, source));
      }
    }
    await nextTurn(); // surfaces unhandled rejections
    if (usedBytes() - this.#heldBytesBefore > HELD_BYTES_MAX) {
      throw new Error(`${this.#target.name} leaks memory`);
    }
  }

  get result(): FuzzResult {
    return {
      target: this.#target.name,
      count: this.#count,
      accepted: this.#accepted,
      outcomes: this.#outcomes.size,
      finds: this.#finds,
      usedBytesMax: this.#usedBytesMax,
    };
  }

  async #outcomeOf(input: Uint8Array): Promise<string> {
    for (let times = 1; ; times++) {
      const usedBefore = usedBytes();
      const beganMs = performance.now();
      this.#guard.enter(this.#target.name, input);
      const outcome = await this.#execute(input);
      this.#guard.leave();
      const tookMs = performance.now() - beganMs;
      const used = usedBytes() - usedBefore;
      this.#usedBytesMax = Math.max(this.#usedBytesMax, used);
      if (used > USED_BYTES_MAX) this.#tooCostly(`${used} bytes`, input);
      if (tookMs <= RUN_MS_MAX) return outcome;
      if (times === SLOW_TIMES_MAX) this.#tooCostly(`${tookMs.toFixed(0)} ms`, input);
    }
  }

  #tooCostly(cost: string, input: Uint8Array): never {
    throw new Error(`${this.#target.name} took ${cost} for ${hexOf(input)}`);
  }

  async #execute(input: Uint8Array): Promise<string> {
    try {
      const running = this.#target.run(input);
      const ending = running instanceof Promise ? await running : running;
      return typeof ending === "string" ? ending : ACCEPTED;
    } catch (error) {
      if (this.#target.refusals.some((refusal) => error instanceof refusal)) {
        return textOfRefusal(error as Error);
      }
      throw new Error(`${this.#target.name} failed on ${hexOf(input)}`, { cause: error });
    }
  }
}

const ACCEPTED = "accepted";
const REFUSED = "refused: ";

/** Normalizes an error by removing numbers and quoted text, which depend on the input. */
function textOfRefusal({ name, message }: Error): string {
  return `${REFUSED}${name}: ${message.replace(/\d+/g, "0").replace(/["'`].*["'`]/gs, "…")}`.slice(
    0,
    80,
  );
}

/** Heap and external memory in use. It only grows between garbage collections. */
function usedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

export function hexOf(input: Uint8Array): string {
  return Buffer.from(input).toString("hex") || "(empty)";
}
