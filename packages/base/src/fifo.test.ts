// @module-tag basics
// @module-tag needs/node

import assert from "node:assert";
import { expect, test } from "vitest";
import { Fifo } from "./fifo.ts";
import { nextChance, seededPrng } from "./prng.ts";

test("a queue returns its items in order while it grows and shrinks", () => {
  const prng = seededPrng(1);
  const queue = new Fifo<number>();
  let pushed = 0;
  let shifted = 0;
  for (const pushChance of [0.9, 0.5, 0.1, 0.1, 0.7, 0]) {
    for (let step = 0; step < 10_000; step += 1) {
      if (nextChance(prng, pushChance)) queue.push(pushed++);
      else assert.equal(queue.shift(), shifted < pushed ? shifted++ : undefined);
      assert.equal(queue.length, pushed - shifted);
      if (queue.length > 0) assert.equal(queue.at(queue.length - 1), pushed - 1);
    }
  }
  expect(shifted).toBe(pushed);
  expect(queue.at(0)).toBeUndefined();
});

test("pop returns the newest item, and none that was shifted", () => {
  const queue = new Fifo<number>();
  for (let item = 0; item < 2_000; item += 1) queue.push(item);
  expect(queue.shift()).toBe(0);
  for (let item = 1_999; item > 0; item -= 1) assert.equal(queue.pop(), item);
  expect([queue.pop(), queue.shift(), queue.length]).toEqual([undefined, undefined, 0]);
});
