// @module-tag locks
// @module-tag needs/node

import { utf8ByteString } from "@conclave/base";
import { expect, test } from "vitest";
import { settle } from "../../testing/scripted-caller.ts";
import {
  LOCAL_SLOTS,
  LOCAL_WAITERS_MAX,
  type LocalQueue,
  LocalQueues,
  type Ticket,
} from "./local-queue.ts";

/** Resolves with a ticket that needs one slot, or all, once it has them. */
async function enterFor(line: LocalQueue, slots: number, signal = never): Promise<Ticket> {
  if (slots === LOCAL_SLOTS) return await line.enter(signal);
  const ticket = line.join(slots);
  if (ticket.state === "waiting") await ticket.untilChanged(signal);
  return ticket;
}

const never = new AbortController().signal;
const newQueues = () => new LocalQueues({ runtime: {} });
const newLine = () => newQueues().of("a");

const take = (lines: LocalQueues, name = "l"): Ticket => lines.of(name).join(1);

/** The ticket of a task whose entry was requested. */
function asked(lines: LocalQueues, key: string, createRevision = 0, name = "l"): Ticket {
  const ticket = take(lines, name);
  ticket.send({ keys: [key], createRevision }, 0);
  return ticket;
}

const seen = (key: string, createRevision: number) => ({
  key: utf8ByteString(key),
  createRevision,
});

test("tasks that need the whole queue get it one at a time, in order", async () => {
  const line = newLine();
  const order: number[] = [];
  const tickets: Ticket[] = [];
  for (const task of [1, 2, 3]) {
    void line.enter(never).then((ticket) => {
      order.push(task);
      tickets.push(ticket);
    });
  }
  await settle();
  expect(order).toEqual([1]);
  tickets[0]!.leave();
  tickets[0]!.leave(); // A second call must not end another ticket.
  await settle();
  expect(order).toEqual([1, 2]);
  tickets[1]!.leave();
  await settle();
  expect(order).toEqual([1, 2, 3]);
});

// Failure mode 16: however many tasks wait in a process, only a few are in the server's queue.
test("tasks that need one slot share the available slots, in order", async () => {
  const line = newLine();
  const order: number[] = [];
  const tickets: Ticket[] = [];
  for (let task = 0; task < LOCAL_SLOTS + 2; task += 1) {
    void enterFor(line, 1).then((ticket) => {
      order.push(task);
      tickets.push(ticket);
    });
  }
  await settle();
  expect(order).toEqual([...Array(LOCAL_SLOTS).keys()]);
  tickets[3]!.leave();
  tickets[3]!.leave();
  await settle();
  expect(order).toHaveLength(LOCAL_SLOTS + 1);
  for (const ticket of tickets) ticket.leave();
  await settle();
  expect(order).toEqual([...Array(LOCAL_SLOTS + 2).keys()]);
});

test("a task that needs the whole queue is not overtaken, and runs alone", async () => {
  const line = newLine();
  const first = await enterFor(line, 1);
  const impatient = new AbortController();
  const order: string[] = [];
  const enter = (what: string, slots: number, signal = never) =>
    enterFor(line, slots, signal).then(
      (ticket) => {
        order.push(what);
        return ticket;
      },
      () => null,
    );
  void enter("impatient", LOCAL_SLOTS, impatient.signal);
  const behind = enter("behind", 1);
  const whole = enter("whole", LOCAL_SLOTS);
  void enter("last", 1);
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
    const listener = line.onWaiting(() => {
      told.push(who);
      listener.close();
    });
  }
  void line.enter(never);
  expect(told).toEqual(["a", "b", "c"]);
  first.leave();
});

test("names do not wait for one another", async () => {
  const lines = newQueues();
  await lines.of("a").enter(never);
  await lines.of("b").enter(never);
});

test("a task that gives up waiting leaves its slot to the next", async () => {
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

test("a ticket that ends while it waits frees no slots", () => {
  const line = newLine();
  const first = line.join(1);
  line.join(LOCAL_SLOTS).end();
  expect(line.freeSlots).toBe(LOCAL_SLOTS - 1);
  first.leave();
  expect(line.freeSlots).toBe(LOCAL_SLOTS);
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
  const lines = newQueues();
  const ticket = asked(lines, "l/1-a", 7);
  expect(lines.find("l", seen("l/1-a", 5))).toBeUndefined();
  expect(lines.find("l", seen("l/1-b", 7))).toBeUndefined();
  ticket.setState("queued");
  ticket.setState("handed-over");
  expect(lines.find("l", seen("l/1-a", 7))).toBe(ticket);
  ticket.end();
  expect(lines.find("l", seen("l/1-a", 7))).toBeUndefined();
});

test("a ticket that has handed over and ended is still found by the next one", () => {
  const lines = newQueues();
  const [ticket] = [asked(lines, "l/1-a", 7), asked(lines, "l/1-b")];
  ticket.setState("queued");
  ticket.setState("handed-over");
  ticket.end();
  expect(lines.find("l", seen("l/1-a", 7))).toBe(ticket);
});

test("an entry of a nested name is not found in the parent's queue", () => {
  const lines = newQueues();
  asked(lines, "l/x/1-a", 7, "l/x");
  expect(lines.find("l", seen("l/x/1-a", 7))).toBeUndefined();
});

test("an entry whose key is reused is no longer found, and ending it does not affect the new one", () => {
  const lines = newQueues();
  const [old, next] = [asked(lines, "l/1-a", 7), asked(lines, "l/1-a", 9)];
  old.end();
  expect(lines.find("l", seen("l/1-a", 7))).toBeUndefined();
  expect(lines.find("l", seen("l/1-a", 9))).toBe(next);
});

test("a ticket follows the previous one until that is queued, and skips those that have ended", () => {
  const lines = newQueues();
  const [first, second, third] = [asked(lines, "l/1-a"), take(lines), take(lines)];
  expect([first.previous, take(lines, "m").previous]).toEqual([null, null]);
  expect(third.previous).toBe(second);
  second.end();
  expect(third.previous).toBe(first);
  first.setState("queued");
  expect(third.previous).toBeNull();
});

test.each(["handed-over", "ended"] as const)(
  "a waiter learns that a ticket is %s, which is final",
  async (state) => {
    const ticket = asked(newQueues(), "l/1-a", 7);
    ticket.setState("queued");
    const told = ticket.untilChanged(never).then(() => ticket.state);
    ticket.setState(state);
    ticket.end();
    expect(await told).toBe(state);
    expect(ticket.isOver).toBe(true);
  },
);

test("waiting for a ticket ends with the reason of the signal that aborts first", async () => {
  const ticket = asked(newQueues(), "l/1-a");
  const impatient = new AbortController();
  const waiting = ticket.untilChanged(impatient.signal);
  impatient.abort(new Error("too slow"));
  await expect(waiting).rejects.toThrow("too slow");
  await expect(ticket.untilChanged(impatient.signal)).rejects.toThrow("too slow");
});

test("a queue is shared by its users, and dropped when it is idle", async () => {
  const lines = newQueues();
  const first = asked(lines, "l/1-a");
  const line = lines.of("l");
  expect(lines.of("l")).toBe(line);
  const second = take(lines);
  second.end();
  first.end();
  await settle();
  expect(lines.of("l")).not.toBe(line);
  const aborted = AbortSignal.abort(new Error("too late"));
  const other = lines.of("m");
  await expect(other.enter(aborted)).rejects.toThrow("too late");
  expect(lines.of("m")).not.toBe(other);
});
