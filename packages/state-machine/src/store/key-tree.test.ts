// @module-tag storage
// @module-tag needs/node
// @module-tag slow

import assert from "node:assert/strict"; // in loops, where expect() would take most of the time
import { type ByteString, nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { describe, expect, test } from "vitest";
import { KeyTree } from "./key-tree.ts";

/** Each character is one byte. */
const raw = (text: string): ByteString => text as ByteString;

function isEven(number: number): boolean {
  return number % 2 === 0;
}

/** Even numbers are counted. */
function set(tree: KeyTree, key: string, number: number): void {
  if (tree.find(raw(key))) tree.setFound(number, isEven(number));
  else tree.insertFound(raw(key), number, isEven(number));
}

function get(tree: KeyTree, key: string): number | undefined {
  return tree.find(raw(key)) ? tree.foundNumber() : undefined;
}

function inOrder(model: ReadonlyMap<string, number>): [string, number][] {
  return [...model].sort(([a], [b]) => (a < b ? -1 : 1));
}

describe.each([
  { keys: "short keys, in wide leaves", tail: "" },
  { keys: "long keys, in a deep tree", tail: "-".repeat(250) },
])("a tree of $keys", ({ tail }) => {
  const keyOf = (number: number) => raw(`k${String(number).padStart(5, "0")}${tail}`);

  test("agrees with a sorted Map through random inserts and deletes", () => {
    const prng = seededPrng(testSeed(4711));
    const tree = new KeyTree();
    const model = new Map<string, number>();
    for (const deletesInTen of [1, 9, 2, 8]) {
      for (let step = 0; step < 16_000; step += 1) {
        const key = keyOf(nextBelow(prng, 10_000));
        if (nextBelow(prng, 10) < deletesInTen) assert.equal(tree.delete(key), model.delete(key));
        else {
          set(tree, key, 2 ** 32 - 1 - step);
          model.set(key, 2 ** 32 - 1 - step);
        }
      }
      const sorted = inOrder(model);
      expect(tree.size).toBe(model.size);
      expect([...tree.entries()]).toEqual(sorted);
      const seen: [string, number][] = [];
      tree.visitRange(raw("k02"), raw("k03"), (key, number) => seen.push([key, number]) > 0);
      expect(seen).toEqual(sorted.filter(([key]) => key.startsWith("k02")));
      expect(sorted.map(([key]) => get(tree, key))).toEqual(tree.numbers());
    }
    // In order: an empty leaf then stands beside a full one.
    for (const [key] of inOrder(model)) expect(tree.delete(raw(key))).toBe(true);
    expect([tree.size, tree.counted, [...tree.entries()]]).toEqual([0, 0, []]);
  });

  test("counts and visits the counted entries of any range", () => {
    const prng = seededPrng(testSeed(4713));
    const tree = new KeyTree();
    const model = new Map<string, number>();
    for (let phase = 0; phase < 6; phase += 1) {
      const deletesInTen = phase % 2 === 0 ? 2 : 7;
      for (let step = 0; step < 8_000; step += 1) {
        const nth = phase < 2 ? step : nextBelow(prng, 12_000);
        const key = keyOf(nth);
        if (nextBelow(prng, 10) < deletesInTen) {
          tree.delete(key);
          model.delete(key);
          continue;
        }
        // Long runs of one kind, and now and then the other.
        const number =
          2 * nextBelow(prng, 9) + ((nth >> 11) % 2 || nextBelow(prng, 50) === 0 ? 1 : 0);
        set(tree, key, number);
        model.set(key, number);
      }
      const counted = inOrder(model).filter(([, number]) => isEven(number));
      expect(tree.counted).toBe(counted.length);
      for (let round = 0; round < 30; round += 1) {
        const start = keyOf(nextBelow(prng, 12_000));
        const end = round % 5 === 0 ? null : keyOf(nextBelow(prng, 12_000));
        const expected = counted.filter(([key]) => key >= start && (end === null || key < end));
        expect(tree.countRange(start, end)).toBe(expected.length);
        const seen: [string, number][] = [];
        const stopAt = round % 3 === 0 ? 1 + nextBelow(prng, 100) : Number.POSITIVE_INFINITY;
        tree.visitCounted(start, end, (key, number) => seen.push([key, number]) < stopAt);
        assert.deepEqual(seen, expected.slice(0, stopAt));
      }
    }
  });

  test("keeps all keys and counts when a leaf that is nearly empty stands between full ones", () => {
    const tree = new KeyTree();
    const model = new Map<string, number>();
    for (let nth = 0; nth < 6_000; nth += 1) {
      set(tree, keyOf(nth), nth);
      model.set(keyOf(nth), nth);
    }
    for (let nth = 1_000; nth < 5_000; nth += 1) {
      expect(get(tree, keyOf(nth + 1))).toBe(nth + 1);
      tree.delete(keyOf(nth));
      model.delete(keyOf(nth));
    }
    expect([...tree.entries()]).toEqual(inOrder(model));
    expect(tree.countRange(keyOf(500), keyOf(5_500))).toBe(500);
  });

  test("findNear finds and inserts keys like a search from the root", () => {
    const prng = seededPrng(testSeed(4712));
    const tree = new KeyTree();
    const model = new Map<string, number>();
    let before = "";
    for (let step = 0; step < 36_000; step += 1) {
      // Mostly in order, with occasional jumps and repeats.
      const around = nextBelow(prng, 20) === 0 ? nextBelow(prng, 9_000) : step % 9_000;
      const key = keyOf(around + nextBelow(prng, 40));
      if (nextBelow(prng, 10) < (step < 18_000 ? 2 : 6)) {
        assert.equal(tree.delete(key), model.delete(key));
        continue;
      }
      const isKnown = tree.findNear(key);
      assert.equal(isKnown ? tree.foundNumber() : undefined, model.get(key));
      if (isKnown) tree.setFound(step, true);
      else tree.insertFound(key, step, true);
      model.set(key, step);
      if (nextBelow(prng, 4) === 0) assert.equal(get(tree, before), model.get(before));
      before = key;
    }
    expect(tree.size).toBe(model.size);
    expect([...tree.entries()]).toEqual(inOrder(model));
  });

  test("finds no old keys after it is cleared and refilled", () => {
    const tree = new KeyTree();
    const fill = (first: number) => {
      for (let nth = first; nth < first + 2_000; nth += 1) set(tree, keyOf(nth), nth);
    };
    fill(0);
    expect(get(tree, keyOf(7))).toBe(7);
    tree.clear();
    fill(2_000);
    expect(get(tree, keyOf(7))).toBeUndefined();
    expect(get(tree, keyOf(2_007))).toBe(2_007);
  });
});

test("a visit can stop early", () => {
  const tree = new KeyTree();
  for (let nth = 0; nth < 10_000; nth += 1) set(tree, String(nth).padStart(6, "0"), nth);
  const seen: number[] = [];
  tree.visitRange(raw("005000"), null, (_key, number) => seen.push(number) < 3);
  expect(seen).toEqual([5000, 5001, 5002]);
});

test("findNear does not leave a stale position for the previous key", () => {
  const tree = new KeyTree();
  for (const [at, key] of ["a", "b", "c"].entries()) set(tree, key, at);
  expect(tree.find(raw("a"))).toBe(true);
  expect(tree.findNear(raw("c"))).toBe(true);
  set(tree, "a", 10);
  expect(tree.numbers()).toEqual([10, 1, 2]);
});

test("keys of any bytes and lengths stay in order, including prefixes of each other", () => {
  const prng = seededPrng(testSeed(4714));
  const parts = ["\0", "a", "\xff", "a".repeat(300)];
  const draw = () =>
    Array.from({ length: nextBelow(prng, 7) }, () => parts[nextBelow(prng, 4)]).join("");
  const tree = new KeyTree();
  const model = new Map([["a".repeat(70_000), 0]]);
  for (const [key, number] of model) set(tree, key, number);
  for (const deletesInTen of [1, 9, 5, 10]) {
    for (let step = 0; step < 8_000; step += 1) {
      const key = raw(draw());
      if (nextBelow(prng, 10) < deletesInTen) assert.equal(tree.delete(key), model.delete(key));
      else {
        set(tree, key, 2 * step);
        model.set(key, 2 * step);
      }
    }
    const sorted = inOrder(model);
    expect([...tree.entries()]).toEqual(sorted);
    const start = raw(draw());
    expect(tree.countRange(start, raw("\u0100"))).toBe(
      sorted.filter(([key]) => key >= start).length,
    );
  }
});

test("keys and bounds that differ at any byte of a word compare like strings", () => {
  const prng = seededPrng(testSeed(4715));
  const draw = (letters: string) =>
    Array.from({ length: nextBelow(prng, 6) }, () =>
      letters[nextBelow(prng, letters.length)]!.repeat(1 + nextBelow(prng, 3)),
    ).join("");
  const keys = [...new Set(Array.from({ length: 3_000 }, () => draw("\0\x7f\x80\xff")))];
  const tree = new KeyTree();
  for (const key of keys) set(tree, key, 0);
  for (let step = 0; step < 1_000; step += 1) {
    const bound = raw(draw("\0\x7f\x80\xff\u0100\u0180"));
    assert.equal(tree.find(bound), keys.includes(bound));
    assert.equal(tree.countRange(raw(""), bound), keys.filter((key) => key < bound).length);
  }
  expect(() => set(tree, "\u0100", 0)).toThrow("a key must be a byte string");
});
