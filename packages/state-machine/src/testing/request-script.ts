import { nextBelow, nextChance, type Prng } from "@conclave/base";
import type {
  CompareInit,
  DeleteRangeRequestInit,
  PutRequestInit,
  RangeRequestInit,
  RequestOpInit,
  TxnRequestInit,
} from "@conclave/wire";
import { bytes } from "./member.ts";

export const KEYS = ["a", "ab", "b", "c", "c\0", "ca", "d", "e\xff", "f"];
export const ENDS = ["", "", "", "\0", "b", "c", "d", "g", "a"];
export const LEASES = [1n, 2n, -3n, 2n ** 62n];

/** Generates random requests for a few keys, with revisions near the model's. */
export class Script<Model extends { readonly revision: number }> {
  readonly prng: Prng;
  readonly model: Model;

  constructor(prng: Prng, model: Model) {
    this.prng = prng;
    this.model = model;
  }

  one<T>(items: readonly T[]): T {
    return items[nextBelow(this.prng, items.length)]!;
  }

  chance(probability: number): boolean {
    return nextChance(this.prng, probability);
  }

  revision(): number {
    if (this.chance(0.5)) return 0;
    return nextBelow(this.prng, this.model.revision + 3) - 1;
  }

  put(): PutRequestInit {
    const ignoreValue = this.chance(0.1);
    const ignoreLease = this.chance(0.1);
    return {
      key: bytes(this.one(KEYS)),
      value: ignoreValue ? bytes("") : bytes(this.one(["", "x", "y", "z".repeat(40)])),
      lease: ignoreLease || this.chance(0.6) ? 0n : this.one(LEASES),
      prevKv: this.chance(0.4),
      ignoreValue,
      ignoreLease,
    };
  }

  delete(): DeleteRangeRequestInit {
    const rangeEnd = this.chance(0.6) ? "" : this.one(ENDS);
    return { key: bytes(this.one(KEYS)), rangeEnd: bytes(rangeEnd), prevKv: this.chance(0.5) };
  }

  range(): RangeRequestInit {
    const bound = () => (this.chance(0.1) ? nextBelow(this.prng, this.model.revision + 2) : 0);
    return {
      key: bytes(this.one([...KEYS, "\0"])),
      rangeEnd: bytes(this.one(ENDS)),
      revision: this.revision(),
      limit: this.chance(0.5) ? 0 : nextBelow(this.prng, 5),
      sortOrder: nextBelow(this.prng, 3),
      sortTarget: this.chance(0.5) ? 0 : nextBelow(this.prng, 5),
      keysOnly: this.chance(0.2),
      countOnly: this.chance(0.1),
      minModRevision: bound(),
      maxModRevision: bound(),
      minCreateRevision: bound(),
      maxCreateRevision: bound(),
    };
  }

  compare(): CompareInit {
    const target = nextBelow(this.prng, 5);
    const number = nextBelow(this.prng, this.chance(0.5) ? 4 : this.model.revision + 2);
    const unions: CompareInit[] = [
      { version: number },
      { createRevision: number },
      { modRevision: number },
      { value: bytes(this.one(["", "x", "y"])) },
      { lease: this.one([0n, ...LEASES]) },
    ];
    const rangeEnd = this.chance(0.7) ? "" : this.one(ENDS);
    const base = { key: bytes(this.one(KEYS)), rangeEnd: bytes(rangeEnd), target };
    return { ...base, result: nextBelow(this.prng, 4), ...unions[target] };
  }

  txn(depth = 0): TxnRequestInit {
    const some = <T>(max: number, draw: () => T) =>
      Array.from({ length: nextBelow(this.prng, max + 1) }, draw);
    const op = (): RequestOpInit => {
      const kind = nextBelow(this.prng, depth < 2 ? 8 : 7);
      if (kind < 3) return { requestPut: this.put() };
      if (kind < 5) return { requestRange: this.range() };
      if (kind < 7) return { requestDeleteRange: this.delete() };
      return { requestTxn: this.txn(depth + 1) };
    };
    return { compare: some(2, () => this.compare()), success: some(4, op), failure: some(3, op) };
  }
}
