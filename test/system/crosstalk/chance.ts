import { nextBelow, nextChance, type Prng, seededPrng } from "@conclave/base";

/** The random choices of a run. */
export class Chance {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = seededPrng(seed);
  }

  below(bound: number): number {
    return nextBelow(this.#prng, bound);
  }

  of(probability: number): boolean {
    return nextChance(this.#prng, probability);
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]!;
  }
}
