// @module-tag kv
// @module-tag limits
// @module-tag needs/node

import { nextBelow, seededPrng, VirtualClock } from "@conclave/base";
import { describe, expect, test } from "vitest";
import { LongReads } from "./long-reads.ts";

const NO_TIMEOUT = Number.POSITIVE_INFINITY;
const STEP_MS = 0.5;

interface Request {
  readonly connection: object;
  readonly costMs: number;
  readonly timeoutMs: number;
  /** When the caller gives up. Default: at its timeout. */
  readonly abandonMs?: number;
  /** The work after which it has to wait for its client, until the next turn. Default: never. */
  readonly windowMs?: number;
}

interface Outcome {
  readonly isInTime: boolean;
  readonly tookMs: number;
}

/** A member whose only work is long reads. Requests arrive between its turns. */
class Member {
  readonly clock = new VirtualClock();
  readonly #turns: (() => void)[] = [];
  readonly #arrived: (() => void)[] = [];
  readonly #reads = new LongReads({
    clock: this.clock,
    defer: (callback) => this.#turns.push(callback),
    isReadable: () => true,
  });

  send(request: Request, onEnd: (outcome: Outcome) => void = () => {}): void {
    const { connection, costMs, timeoutMs, abandonMs = timeoutMs, windowMs = costMs } = request;
    const { clock } = this;
    const sentMs = clock.nowMs();
    let leftMs = costMs;
    let isWanted = true;
    const end = (isInTime: boolean): void => {
      if (!isWanted) return;
      isWanted = false;
      onEnd({ isInTime, tookMs: clock.nowMs() - sentMs });
    };
    if (abandonMs !== NO_TIMEOUT) clock.setTimer(abandonMs, () => end(false));
    const read = {
      connection,
      deadlineMs: sentMs + timeoutMs,
      gatheredBytes: 0,
      get isWanted() {
        return isWanted;
      },
      step: () => {
        clock.advance(STEP_MS);
        leftMs -= STEP_MS;
        if (leftMs > 0 && (costMs - leftMs) % windowMs === 0) {
          this.#arrived.push(() => this.#reads.resume(read));
          return "blocked" as const;
        }
        if (leftMs > 0) return "more" as const;
        end(true);
        return "done" as const;
      },
      restart() {},
      releaseRevision() {},
      refuse: () => end(false),
    };
    this.#arrived.push(() => this.#reads.submit(read));
  }

  /** A caller that sends its next request when the previous one has ended. */
  loop(request: Request): Outcome[] {
    const outcomes: Outcome[] = [];
    const next = (): void =>
      this.send(request, (outcome) => {
        outcomes.push(outcome);
        next();
      });
    next();
    return outcomes;
  }

  /** Requests that arrive at random, whether or not earlier ones have ended. */
  flood(
    load: number,
    connections: readonly object[],
    request: Omit<Request, "connection">,
    spread = 0.02,
  ) {
    const outcomes: Outcome[] = [];
    const prng = seededPrng(1);
    const nextShare = (): number => nextBelow(prng, 1e6) / 1e6;
    const next = (): void => {
      const connection = connections[nextBelow(prng, connections.length)]!;
      // The time left varies with the way to the member.
      const timeoutMs = request.timeoutMs * (1 - spread * nextShare());
      this.send({ ...request, connection, timeoutMs }, (outcome) => outcomes.push(outcome));
      this.clock.setTimer((-Math.log(1 - nextShare()) * request.costMs) / load, next);
    };
    next();
    return outcomes;
  }

  run(durationMs: number): void {
    const endMs = this.clock.nowMs() + durationMs;
    while (this.clock.nowMs() < endMs) {
      for (const submit of this.#arrived.splice(0)) submit();
      if (this.#turns.length === 0) this.clock.advance(STEP_MS);
      for (const turn of this.#turns.splice(0)) turn();
    }
  }
}

const connectionsOf = (count: number): object[] => Array.from({ length: count }, () => ({}));
const inTime = (outcomes: readonly Outcome[]): number =>
  outcomes.filter(({ isInTime }) => isInTime).length;
const longestMs = (outcomes: readonly Outcome[]): number =>
  Math.max(...outcomes.map(({ tookMs }) => tookMs));

describe("while all reads finish in time", () => {
  test.each([1, 4, 16])("a quiet client does not wait behind %i busy ones", (count) => {
    const member = new Member();
    for (const connection of connectionsOf(count)) {
      for (let at = 0; at < 50; at++) member.loop({ connection, costMs: 500, timeoutMs: 1e6 });
    }
    member.run(20_000);
    const quiet = member.loop({ connection: {}, costMs: 16, timeoutMs: 5_000 });
    member.run(2_000);
    // It shares the processor with the four running reads.
    expect(quiet.length).toBeGreaterThan(10);
    expect(longestMs(quiet)).toBeLessThan(6 * 16);
  });

  test("busy connections get equal turns, however many reads each has", () => {
    const member = new Member();
    const [few, many] = [10, 1_000].map((count) => {
      const request = { connection: {}, costMs: 5, timeoutMs: NO_TIMEOUT };
      return Array.from({ length: count }, () => member.loop(request));
    });
    member.run(2_000);
    expect(Math.abs(inTime(few!.flat()) - inTime(many!.flat()))).toBeLessThan(5);
  });

  test("a small read does not wait until the large responses of its connection are sent", () => {
    const member = new Member();
    const request = { connection: {}, timeoutMs: 5_000 };
    const large = { ...request, costMs: 100, windowMs: 1 };
    for (let at = 0; at < 20; at++) member.clock.setTimer(at, () => member.send(large));
    member.run(500);
    const small = member.loop({ ...request, costMs: 3 });
    member.run(1_000);
    expect(small.length).toBeGreaterThan(10);
    expect(longestMs(small)).toBeLessThan(100);
  });

  test("the reads of a connection start in order, also after some were abandoned early", () => {
    const member = new Member();
    const request = { connection: {}, costMs: 2, timeoutMs: 1_000 };
    for (let at = 0; at < 20; at++) member.send({ ...request, abandonMs: 10 });
    const order: number[] = [];
    for (let at = 0; at < 200; at++) member.send(request, () => order.push(at));
    member.run(1_000);
    expect(order).toHaveLength(200);
    // Five run concurrently, and may end in any order.
    expect(order.filter((at, place) => Math.abs(at - place) > 5)).toEqual([]);
  });
});

describe("when reads expire", () => {
  const loads = [2, 10].flatMap((load) =>
    [1, 4, 8, 40, 100, 5_000].flatMap((connections) =>
      [3, 50, 100].map((costMs) => ({ load, connections, costMs })),
    ),
  );

  test.each(loads)(
    "$load times the capacity, $connections connections, $costMs ms each: much of it is used",
    ({ load, connections, costMs }) => {
      const member = new Member();
      const outcomes = member.flood(load, connectionsOf(connections), { costMs, timeoutMs: 250 });
      member.run(5_000);
      expect((inTime(outcomes) * costMs) / 5_000).toBeGreaterThan(costMs < 100 ? 0.7 : 0.4);
    },
  );

  test("a client whose timer fires just before the member's counts as expired", () => {
    const member = new Member();
    const outcomes = member.flood(2, [{}], { costMs: 20, timeoutMs: 250, abandonMs: 240 });
    member.run(5_000);
    expect((inTime(outcomes) * 20) / 5_000).toBeGreaterThan(0.7);
  });

  const patient = [1, 4, 100, 5_000].flatMap((connections) =>
    [600, 5_000, NO_TIMEOUT].map((timeoutMs) => ({ connections, timeoutMs })),
  );

  test.each(patient)(
    "a timeout of $timeoutMs ms keeps its place on one of $connections connections",
    ({ connections, timeoutMs }) => {
      const member = new Member();
      const all = connectionsOf(connections);
      member.flood(4, all, { costMs: 3, timeoutMs: 250 });
      const outcomes = member.loop({ connection: all[0]!, costMs: 3, timeoutMs });
      member.run(5_000);
      expect(outcomes.length).toBeGreaterThan(10);
      expect(inTime(outcomes)).toBe(outcomes.length);
      // It waits until the older reads have expired, and then for its connection's turn.
      expect(longestMs(outcomes)).toBeLessThan(2 * 250);
    },
  );

  test("one read that is too large for a long timeout does not starve others with that timeout", () => {
    const member = new Member();
    const connection = {};
    member.flood(4, [connection], { costMs: 3, timeoutMs: 250 });
    member.run(500);
    member.send({ connection, costMs: 1e6, timeoutMs: 2_000 });
    const outcomes = member.loop({ connection, costMs: 3, timeoutMs: 2_000 });
    member.run(10_000);
    expect(outcomes.length).toBeGreaterThan(10);
    expect(inTime(outcomes)).toBe(outcomes.length);
  });

  const oneOffs = [1, 4].flatMap((connections) =>
    [0, 10_100].map((floodAtMs) => ({ connections, floodAtMs })),
  );

  test.each(oneOffs)(
    "such a read starves no shorter timeout in an overload by $connections from $floodAtMs ms on",
    ({ connections, floodAtMs }) => {
      const member = new Member();
      const all = connectionsOf(connections);
      const connection = all[0]!;
      // These keep the queue from becoming empty.
      for (let at = 0; at < 8; at++) member.loop({ connection, costMs: 3, timeoutMs: NO_TIMEOUT });
      member.run(10);
      member.send({ connection, costMs: 1e6, timeoutMs: 10_000 });
      member.run(floodAtMs);
      member.flood(4, all, { costMs: 3, timeoutMs: 250 });
      member.run(10_500 - floodAtMs);
      const outcomes = member.loop({ connection, costMs: 3, timeoutMs: 1_000 });
      member.run(4_000);
      expect(outcomes.length).toBeGreaterThan(5);
      expect(inTime(outcomes)).toBe(outcomes.length);
    },
  );

  test("a large response does not take all the turns of its connection", () => {
    const member = new Member();
    const all = connectionsOf(40);
    const request = { connection: all[0]!, timeoutMs: NO_TIMEOUT };
    member.flood(4, all, { costMs: 10, timeoutMs: 250 });
    member.run(1_000);
    member.send({ ...request, costMs: 1_000, windowMs: 1 });
    const outcomes = member.loop({ ...request, costMs: 3, timeoutMs: 2_000 });
    member.run(8_000);
    expect(outcomes.length).toBeGreaterThan(8);
    expect(inTime(outcomes)).toBe(outcomes.length);
  });

  test.each([1, 4, 40])("a patient response does not queue again for each window (%i)", (count) => {
    const member = new Member();
    const all = connectionsOf(count);
    const flood = member.flood(4, all, { costMs: 10, timeoutMs: 250 });
    member.run(1_000);
    const request = { connection: all[0]!, costMs: 64, windowMs: 1, timeoutMs: NO_TIMEOUT };
    const outcomes = member.loop(request);
    member.run(10_000);
    expect(outcomes.length).toBeGreaterThan(5);
    expect(longestMs(outcomes)).toBeLessThan(1_500);
    expect((inTime(flood) * 10) / 11_000).toBeGreaterThan(0.6);
  });

  test.each([1, 16, 100])("%i connections finish reads that wait for their clients", (count) => {
    const member = new Member();
    const request = { costMs: 30, windowMs: 3, timeoutMs: 250 };
    const outcomes = member.flood(2, connectionsOf(count), request);
    member.run(5_000);
    expect((inTime(outcomes) * 30) / 5_000).toBeGreaterThan(0.7);
  });

  test.each([10, 40])("a patient read does not wait for 40 turns of %i ms each", (costMs) => {
    const member = new Member();
    const connection = {};
    for (const [at, other] of connectionsOf(40).entries()) {
      member.loop({ connection, costMs, timeoutMs: 250 });
      member.clock.setTimer(6 * at, () =>
        member.loop({ connection: other, costMs, timeoutMs: 250 }),
      );
    }
    member.run(1_000);
    const request = { connection, costMs, timeoutMs: NO_TIMEOUT };
    const callers = [1, 2, 3].map(() => member.loop(request));
    member.run(15_000);
    for (const outcomes of callers) expect(outcomes.length).toBeGreaterThan(10);
    expect(longestMs(callers.flat())).toBeLessThan(1_500);
  });

  test("reads that arrive with different times left use much of the capacity", () => {
    const member = new Member();
    const outcomes = member.flood(2, connectionsOf(4), { costMs: 60, timeoutMs: 250 }, 0.5);
    member.run(10_000);
    expect((inTime(outcomes) * 60) / 10_000).toBeGreaterThan(0.4);
  });

  test("two loads with different timeouts leave much of the capacity in use", () => {
    const member = new Member();
    const all = connectionsOf(4);
    const floods = [250, 1_000].map((timeoutMs) => member.flood(2, all, { costMs: 10, timeoutMs }));
    member.run(10_000);
    expect((inTime(floods.flat()) * 10) / 10_000).toBeGreaterThan(0.7);
  });

  test("a quiet client with the same timeout as the overloading ones is served at once", () => {
    const member = new Member();
    member.flood(4, connectionsOf(4), { costMs: 10, timeoutMs: 250 });
    member.run(1_000);
    const quiet = member.loop({ connection: {}, costMs: 3, timeoutMs: 250 });
    member.run(3_000);
    expect(longestMs(quiet)).toBeLessThan(30);
  });

  test.each([20, 60])("%i callers that fit into their timeout recover from a pause", (count) => {
    const member = new Member();
    const request = { connection: {}, costMs: 3, timeoutMs: 250 };
    const callers = Array.from({ length: count }, () => member.loop(request));
    member.run(1_000);
    member.clock.advance(230);
    member.run(2_000);
    expect(inTime(callers.flat())).toBeLessThan(callers.flat().length);
    for (const outcomes of callers) outcomes.length = 0;
    member.run(2_000);
    expect(inTime(callers.flat())).toBe(callers.flat().length);
  });
});
