import { expect, test } from "vitest";
import { settle } from "../testing/scripted-caller.ts";
import { LOCAL_PLACES, LOCAL_WAITERS_MAX, LocalQueues, type LocalTurn } from "./local-queue.ts";

const never = new AbortController().signal;
const newLine = () => new LocalQueues().of("a");

/** The turn of a task that has let the next one in. */
function take(lines: LocalQueues, name = "l"): LocalTurn {
  const turn = lines.of(name).enterNow("place")!;
  turn.leave();
  return turn;
}

/** The turn of a task whose entry was requested and has no response yet. */
function asked(lines: LocalQueues, key: string, name = "l"): LocalTurn {
  const turn = take(lines, name);
  turn.send(key, 0);
  return turn;
}

test("tasks that need the whole queue get their turns one at a time, in order", async () => {
  const line = newLine();
  const order: number[] = [];
  const turns: LocalTurn[] = [];
  for (const task of [1, 2, 3]) {
    void line.enter(never).then((turn) => {
      order.push(task);
      turns.push(turn);
    });
  }
  await settle();
  expect(order).toEqual([1]);
  turns[0]!.leave();
  turns[0]!.leave(); // A second call must not end another turn.
  await settle();
  expect(order).toEqual([1, 2]);
  turns[1]!.leave();
  await settle();
  expect(order).toEqual([1, 2, 3]);
});

// Failure mode 16: however many tasks wait in a process, only a few are in the server's queue.
test("tasks that need one place share the available places, in order", async () => {
  const line = newLine();
  const order: number[] = [];
  const turns: LocalTurn[] = [];
  for (let task = 0; task < LOCAL_PLACES + 2; task += 1) {
    void line.enter(never, "place").then((turn) => {
      order.push(task);
      turns.push(turn);
    });
  }
  await settle();
  expect(order).toEqual([...Array(LOCAL_PLACES).keys()]);
  turns[3]!.leave();
  turns[3]!.leave();
  await settle();
  expect(order).toHaveLength(LOCAL_PLACES + 1);
  for (const turn of turns) turn.leave();
  await settle();
  expect(order).toEqual([...Array(LOCAL_PLACES + 2).keys()]);
});

test("a task that needs the whole queue is not overtaken, and runs alone", async () => {
  const line = newLine();
  const first = await line.enter(never, "place");
  const impatient = new AbortController();
  const order: string[] = [];
  const enter = (what: string, share: "place" | "whole", signal = never) =>
    line.enter(signal, share).then(
      (turn) => {
        order.push(what);
        return turn;
      },
      () => null,
    );
  void enter("impatient", "whole", impatient.signal);
  const behind = enter("behind", "place");
  const whole = enter("whole", "whole");
  void enter("last", "place");
  await settle();
  expect(order).toEqual([]);
  impatient.abort(new Error("too slow"));
  await settle();
  expect(order).toEqual(["behind"]);
  first.leave();
  await settle();
  expect(order).toEqual(["behind"]);
  (await behind)?.leave();
  await settle();
  expect(order).toEqual(["behind", "whole"]);
  (await whole)?.leave();
  await settle();
  expect(order).toEqual(["behind", "whole", "last"]);
});

test("all listeners are notified of a waiting task, even if each unsubscribes when called", async () => {
  const line = newLine();
  const first = await line.enter(never);
  const told: string[] = [];
  for (const who of ["a", "b", "c"]) {
    const stop = line.onWaiting(() => {
      told.push(who);
      stop();
    });
  }
  void line.enter(never);
  expect(told).toEqual(["a", "b", "c"]);
  first.leave();
});

test("names do not wait for one another", async () => {
  const lines = new LocalQueues();
  await lines.of("a").enter(never);
  await lines.of("b").enter(never);
});

test("a task that gives up waiting leaves its place to the next", async () => {
  const line = newLine();
  const first = await line.enter(never);
  const impatient = new AbortController();
  const second = line.enter(impatient.signal);
  const third = line.enter(never);
  impatient.abort(new Error("too slow"));
  await expect(second).rejects.toThrow("too slow");
  first.leave();
  await third;
});

test("a try gets the turn only if it is free", async () => {
  const line = newLine();
  const turn = line.tryEnter();
  expect(turn).not.toBeNull();
  expect(line.tryEnter()).toBeNull();
  turn!.leave();
  expect(line.tryEnter()).not.toBeNull();
});

test("beyond the limit of waiters a task is refused with LOCAL_QUEUE_FULL", async () => {
  const line = newLine();
  await line.enter(never);
  for (let task = 0; task < LOCAL_WAITERS_MAX; task += 1) {
    void line.enter(new AbortController().signal);
  }
  await expect(line.enter(never)).rejects.toMatchObject({
    code: "LOCAL_QUEUE_FULL",
    outcome: "not-applied",
  });
});

test("an entry is found by its queue, key and create revision until it is gone", () => {
  const lines = new LocalQueues();
  const entry = asked(lines, "l/1-a");
  const found = { keyText: "l/1-a", createRevision: 7 };
  expect(lines.find("l", found)).toBeNull();
  entry.markQueued(7);
  expect(lines.find("l", found)).toBe(entry);
  expect(lines.find("l", { ...found, createRevision: 5 })).toBeNull();
  entry.giveUp();
  expect(lines.find("l", found)).toBe(entry);
  entry.end();
  expect(lines.find("l", found)).toBeNull();
});

test("an entry of a nested name is not found in the parent's queue", () => {
  const lines = new LocalQueues();
  asked(lines, "l/x/1-a", "l/x").markQueued(7);
  expect(lines.find("l", { keyText: "l/x/1-a", createRevision: 7 })).toBeNull();
});

test("an entry whose key is reused is no longer found, and ending it does not affect the new one", () => {
  const lines = new LocalQueues();
  const old = asked(lines, "l/1-a");
  old.markQueued(7);
  const next = asked(lines, "l/1-a");
  next.markQueued(9);
  old.end();
  expect(lines.find("l", { keyText: "l/1-a", createRevision: 7 })).toBeNull();
  expect(lines.find("l", { keyText: "l/1-a", createRevision: 9 })).toBe(next);
});

test("an entry follows the previous one while that has no response", () => {
  const lines = new LocalQueues();
  const first = asked(lines, "l/1-a");
  expect(first.ahead).toBeNull();
  expect(take(lines, "m").ahead).toBeNull();
  const second = asked(lines, "l/1-b");
  expect(second.ahead).toBe(first);
  first.markQueued(7);
  expect(take(lines).ahead).toBe(second);
  second.markQueued(8);
  expect(second.ahead).toBeNull(); // Otherwise each turn would retain all earlier ones.
  const third = take(lines);
  third.send("l/1-c", 0);
  third.end();
  expect(take(lines).ahead).toBe(third); // while its predecessor has no response
});

test("an entry behind a cancelled one follows that one's predecessor", async () => {
  const lines = new LocalQueues();
  const first = asked(lines, "l/1-a");
  const second = asked(lines, "l/1-b");
  let wasAnswered = false;
  const answered = second.untilAnswered(never).then(() => {
    wasAnswered = true;
  });
  second.end();
  for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
  expect(wasAnswered).toBe(false);
  expect(take(lines).ahead).toBe(second);
  first.markQueued(7);
  await answered;
});

test("a chain of ten thousand cancelled turns resolves with the response to the first", async () => {
  const lines = new LocalQueues();
  const first = asked(lines, "l/1-a");
  let last = first;
  for (let task = 0; task < 10_000; task += 1) {
    last = asked(lines, `l/1-${task}`);
    last.end();
  }
  const answered = last.untilAnswered(never);
  first.end();
  await answered;
  expect(take(lines).ahead).toBeNull();
});

test("an entry is in flight only during its first request, and records whether that request created it", () => {
  const lines = new LocalQueues();
  const entry = take(lines);
  expect(entry.isInFlight).toBe(false);
  entry.send("l/1-a", 0);
  expect(entry.isInFlight).toBe(true);
  entry.markQueued(7);
  expect([entry.isInFlight, entry.wasCreatedFirstTime]).toEqual([false, true]);
  const repeated = asked(lines, "l/1-b");
  repeated.repeat();
  expect(repeated.isInFlight).toBe(false);
  repeated.markQueued(8);
  expect(repeated.wasCreatedFirstTime).toBe(false);
  const refused = asked(lines, "l/1-c");
  refused.end();
  expect([refused.isInFlight, refused.wasCreatedFirstTime]).toEqual([false, false]);
});

test("after a reordering, the next thousand entries do not rely on request order", () => {
  const lines = new LocalQueues();
  expect(lines.reliesOnOrder()).toBe(true);
  lines.onReordered();
  for (let count = 0; count < 1_000; count += 1) expect(lines.reliesOnOrder()).toBe(false);
  expect(lines.reliesOnOrder()).toBe(true);
});

test.each([
  ["handed over and then deleted", "given-up"],
  ["deleted without a handover", "otherwise"],
] as const)(
  "a waiter learns that the entry is %s, whether it waits before or after",
  async (_what, fate) => {
    const entry = asked(new LocalQueues(), "l/1-a");
    entry.markQueued(7);
    const told = entry.untilOver(never);
    if (fate === "given-up") entry.giveUp();
    entry.end();
    expect(await told).toBe(fate);
    expect(await entry.untilOver(never)).toBe(fate);
  },
);

test("waiting for an entry ends with the reason of the signal that aborts first", async () => {
  const entry = asked(new LocalQueues(), "l/1-a");
  const impatient = new AbortController();
  const waiting = [entry.untilAnswered(impatient.signal), entry.untilOver(impatient.signal)];
  impatient.abort(new Error("too slow"));
  for (const each of waiting) await expect(each).rejects.toThrow("too slow");
  await expect(entry.untilOver(impatient.signal)).rejects.toThrow("too slow");
});

test("a queue is shared by its users, and dropped when it is idle", async () => {
  const lines = new LocalQueues();
  const first = asked(lines, "l/1-a");
  const line = lines.of("l");
  expect(lines.of("l")).toBe(line);
  const second = take(lines);
  second.end(); // It comes after the first one, which has no response.
  first.end();
  await settle();
  expect(lines.of("l")).not.toBe(line);
  const aborted = AbortSignal.abort(new Error("too late"));
  const other = lines.of("m");
  await expect(other.enter(aborted)).rejects.toThrow("too late");
  expect(lines.of("m")).not.toBe(other);
});
