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

/** The turn of a task whose entry was asked for by a key, and not answered yet. */
function asked(lines: LocalQueues, key: string, name = "l"): LocalTurn {
  const turn = take(lines, name);
  turn.send(key, 0);
  return turn;
}

test("tasks that want a name for themselves get their turns one at a time, first come first served", async () => {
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
  turns[0]!.leave(); // A second call of the same turn is not another's.
  await settle();
  expect(order).toEqual([1, 2]);
  turns[1]!.leave();
  await settle();
  expect(order).toEqual([1, 2, 3]);
});

// Failure mode 16: however many tasks wait in a process, a few of them stand in the remote queue.
test("tasks that want no more than a place share the places there are, first come first served", async () => {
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

test("nobody overtakes a task that wants the name for itself, and it shares it with nobody", async () => {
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

test("all who want to know of a waiting task are told, though each listens no more after that", async () => {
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

test("trying gives the turn only if nobody has it", async () => {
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

test("an entry is found by its queue, its key and the revision that created it, until it is gone", () => {
  const lines = new LocalQueues();
  const entry = asked(lines, "l/1-a");
  const found = { keyText: "l/1-a", createRevision: 7 };
  expect(lines.find("l", found)).toBeNull();
  entry.stand(7);
  expect(lines.find("l", found)).toBe(entry);
  expect(lines.find("l", { ...found, createRevision: 5 })).toBeNull();
  entry.giveUp();
  expect(lines.find("l", found)).toBe(entry);
  entry.end();
  expect(lines.find("l", found)).toBeNull();
});

test("an entry of a queue below is not found in the one above", () => {
  const lines = new LocalQueues();
  asked(lines, "l/x/1-a", "l/x").stand(7);
  expect(lines.find("l", { keyText: "l/x/1-a", createRevision: 7 })).toBeNull();
});

test("an entry whose key is used again is found no more, and its end leaves the new one alone", () => {
  const lines = new LocalQueues();
  const old = asked(lines, "l/1-a");
  old.stand(7);
  const next = asked(lines, "l/1-a");
  next.stand(9);
  old.end();
  expect(lines.find("l", { keyText: "l/1-a", createRevision: 7 })).toBeNull();
  expect(lines.find("l", { keyText: "l/1-a", createRevision: 9 })).toBe(next);
});

test("an entry comes behind the one that was asked for before it, while that has no answer", () => {
  const lines = new LocalQueues();
  const first = asked(lines, "l/1-a");
  expect(first.ahead).toBeNull();
  expect(take(lines, "m").ahead).toBeNull();
  const second = asked(lines, "l/1-b");
  expect(second.ahead).toBe(first);
  first.stand(7);
  expect(take(lines).ahead).toBe(second);
  second.stand(8);
  expect(second.ahead).toBeNull(); // Else each would keep all those before it.
  const third = take(lines);
  third.send("l/1-c", 0);
  third.end();
  expect(take(lines).ahead).toBe(third); // for as long as the one before it has no answer
});

test("who asked after one that gave up comes after the one before that", async () => {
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
  first.stand(7);
  await answered;
});

test("ten thousand that gave up one after the other are answered when the first is", async () => {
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

test("others rely on its place only while its first request is under way, and learn whether it came by that", () => {
  const lines = new LocalQueues();
  const entry = take(lines);
  expect(entry.isInFlight).toBe(false);
  entry.send("l/1-a", 0);
  expect(entry.isInFlight).toBe(true);
  entry.stand(7);
  expect([entry.isInFlight, entry.wasCreatedFirstTime]).toEqual([false, true]);
  const repeated = asked(lines, "l/1-b");
  repeated.repeat();
  expect(repeated.isInFlight).toBe(false);
  repeated.stand(8);
  expect(repeated.wasCreatedFirstTime).toBe(false);
  const refused = asked(lines, "l/1-c");
  refused.end();
  expect([refused.isInFlight, refused.wasCreatedFirstTime]).toEqual([false, false]);
});

test("after requests came in another order the next thousand do not rely on it, and then it is tried again", () => {
  const lines = new LocalQueues();
  expect(lines.reliesOnOrder()).toBe(true);
  lines.onReordered();
  for (let count = 0; count < 1_000; count += 1) expect(lines.reliesOnOrder()).toBe(false);
  expect(lines.reliesOnOrder()).toBe(true);
});

test.each([
  ["given up and then gone", "given-up"],
  ["gone without that", "otherwise"],
] as const)(
  "who waits for an entry that is %s learns that, before or after",
  async (_what, fate) => {
    const entry = asked(new LocalQueues(), "l/1-a");
    entry.stand(7);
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

test("a line is the same for all who use it, until nobody does", async () => {
  const lines = new LocalQueues();
  const first = asked(lines, "l/1-a");
  const line = lines.of("l");
  expect(lines.of("l")).toBe(line);
  const second = take(lines);
  second.end(); // It comes after the first one, which has no answer.
  first.end();
  await settle();
  expect(lines.of("l")).not.toBe(line);
  const aborted = AbortSignal.abort(new Error("too late"));
  const other = lines.of("m");
  await expect(other.enter(aborted)).rejects.toThrow("too late");
  expect(lines.of("m")).not.toBe(other);
});
