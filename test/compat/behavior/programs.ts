/** Short programs, written as a user of any release would write them. Each rejects if it does not get what it expects. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@conclave/client";
import type { Sdk } from "../golden/released-sdk.ts";

/** A fault, as a program sees it. */
export interface Fault {
  /** Resolves when all programs have called it, and the fault has begun. */
  begin(): Promise<void>;
  isOver(): boolean;
}

export type Program = (client: Client, fault: Fault, sdk: Sdk) => Promise<void>;

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

/** Repeats a step from the start of the fault until after its end. @returns the number of steps */
async function throughout(
  fault: Fault,
  step: (count: number) => Promise<unknown>,
): Promise<number> {
  await fault.begin();
  let count = 0;
  for (let after = 0; after < 3; after += fault.isOver() ? 1 : 0) {
    count += 1;
    await step(count);
    await sleep(fault.isOver() ? 0 : 50);
  }
  return count;
}

/** In the releases, calls take turns among the members, so one of three concurrent calls reaches the faulty member before the SDK avoids it. */
const thrice = (call: (lane: number) => Promise<unknown>) => Promise.all(range(3).map(call));

/** Repeats a call whose outcome is unknown, as the error reference advises for calls that are safe to repeat. */
async function repeatedIfUnknown<Result>(
  call: (attempt: number) => Promise<Result>,
): Promise<Result> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await call(attempt);
    } catch (error) {
      if (attempt === 5 || (error as { outcome?: string }).outcome !== "unknown") throw error;
    }
  }
}

/** These succeed through the loss of a member. */
export const TOLERANT: Readonly<Record<string, Program>> = {
  async "reads a key"(client, fault) {
    await client.kv.put("key", "value");
    await throughout(fault, async () => assert.equal((await client.kv.get("key"))?.text, "value"));
  },
  async "requests a lock"(client, fault) {
    await client.session.open();
    await throughout(fault, () => client.locks.request("lock", async () => {}));
  },
  async "writes in order under a lock"(client, fault) {
    await using lock = await client.locks.acquire("lock");
    await throughout(fault, (count) =>
      thrice((lane) => repeatedIfUnknown(() => lock.kv.put(`count/${lane}`, `${count}`))),
    );
    await repeatedIfUnknown(() => lock.kv.put("count/end", ""));
    const latest = new Map<string, number>();
    for await (const { keyText, text } of client.watch("count/", { from: lock.fence.revision })) {
      if (keyText === "count/end") break;
      assert(Number(text) >= (latest.get(keyText) ?? 0), "an earlier write was applied later");
      latest.set(keyText, Number(text));
    }
    await lock.verify();
  },
  async "adds to a counter"(client, fault) {
    await client.counter("counter").add();
    const add = async (count: number) =>
      assert.equal(await client.counter("counter").add(), count + 1);
    await throughout(fault, add);
  },
  async "runs jobs"(client, fault) {
    const queue = client.queue<number>("jobs");
    const done = new Set<number>();
    await using _worker = queue.work(({ value }) => void done.add(value));
    const added = await throughout(fault, (count) => repeatedIfUnknown(() => queue.add(count)));
    while (done.size < added) await sleep(50);
  },
};

/** These do not handle an unknown outcome, so they succeed only while every member responds in the end. */
export const PATIENT: Readonly<Record<string, Program>> = {
  async "puts keys, and watches them"(client, fault) {
    const { revision } = await client.kv.put("key/0", "");
    await using watch = client.watch("key/", { from: revision + 1 });
    await throughout(fault, async (count) => {
      await client.kv.put(`key/${count}`, "");
      assert.equal((await watch.next()).value?.keyText, `key/${count}`);
    });
  },
  async "tries free locks"(client, fault) {
    await client.session.open();
    const take = async (name: string) =>
      assert.notEqual(await client.locks.try(name), null, "a free lock was reported as held");
    await throughout(fault, (count) => thrice((lane) => take(`${lane}-${count}`)));
  },
  async "commits transactions"(client, fault, { op }) {
    await throughout(fault, () =>
      thrice(() => client.txn().then(op.put("a", ""), op.delete("b")).commit()),
    );
  },
  async "writes as the leader"(client, fault) {
    const term = await client.election("leader").campaign();
    await throughout(fault, (count) => thrice((lane) => term.kv.put(`count/${lane}`, `${count}`)));
    assert.equal(term.signal.aborted, false, "the term ended");
  },
  async "stores many documents at once"(client, fault) {
    await fault.begin();
    // With three calls for each, one link gets all the documents.
    const document = "x".repeat(12_000);
    const store = (at: number) => [
      client.kv.put(`text/${at}`, document),
      client.kv.put(`owner/${at}`, "ada"),
      client.kv.put(`date/${at}`, "today"),
    ];
    await Promise.all(range(100).flatMap(store));
  },
};

export const NESTED: Readonly<Record<string, Program>> = {
  async "starts a follow-up under a reentrant lock, and does not await it"({ locks }) {
    const use = (name: string, body: () => unknown = () => {}) =>
      locks.request(name, { reentrant: true }, body);
    let followUp: Promise<unknown> | undefined;
    const first = async () => {
      await sleep(1);
      followUp = use("b");
      await sleep(100);
    };
    await locks.request(["a", "b"], { reentrant: true }, () =>
      Promise.all([use("a", first), use("b", () => sleep(20).then(() => use("a")))]),
    );
    await followUp;
  },
};

export const LARGE: Readonly<Record<string, Program>> = {
  async "stores a value of 1.5 MB"(client) {
    await client.kv.put("key", "x".repeat(1_500_000));
    assert.equal((await client.kv.get("key"))?.value.length, 1_500_000);
  },
  async "stores text that was cut inside an emoji"(client) {
    await client.kv.put("preview", "😀".repeat(1_000).slice(0, 999));
    assert.equal((await client.kv.get("preview"))?.text, `${"😀".repeat(499)}\uFFFD`);
  },
  async "reads, mirrors and deletes thousands of keys"(client, _fault, { op }) {
    for (const batch of range(20)) {
      const puts = range(128).map((at) => op.put(`key/${batch}/${at}`, "x".repeat(2_000)));
      await client
        .txn()
        .then(...puts)
        .commit();
    }
    assert.equal((await client.kv.getAll("key/")).items.length, 2_560);
    await using mirror = await client.mirror("key/");
    assert.equal(mirror.size, 2_560);
    assert.equal((await client.kv.deleteAll("key/")).deleted, 2_560);
    while (mirror.size > 0) await sleep(50);
  },
  async "locks 32 long names at once"(client) {
    await client.locks.request(
      range(32).map((at) => `${at}`.padEnd(500, "x")),
      async () => {},
    );
  },
  async "runs a job of 1 MB"(client) {
    const queue = client.queue<string>("jobs");
    await queue.add("x".repeat(1_000_000));
    const length = await new Promise((resolve) => queue.work(({ value }) => resolve(value.length)));
    assert.equal(length, 1_000_000);
  },
};
