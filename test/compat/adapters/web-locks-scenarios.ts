/** Uses of `navigator.locks`, based on the Web Locks specification. Each scenario returns what it observed. */
import type { WebLockManager } from "@conclave/client/web-locks";

/** The value of a promise, or the name of its error. */
const outcome = (promise: Promise<unknown>): Promise<unknown> =>
  promise.catch((error: unknown) => `rejected: ${error instanceof Error ? error.name : error}`);

/** Resolves once the lock is held. */
function hold(
  locks: WebLockManager,
  name: string,
  mode: "exclusive" | "shared" = "exclusive",
): Promise<{ release(): Promise<unknown> }> {
  return new Promise((granted) => {
    const request: Promise<unknown> = outcome(
      locks.request(
        name,
        { mode },
        () =>
          new Promise<string>((resolve) => {
            const release = () => {
              resolve("released");
              return request;
            };
            granted({ release });
          }),
      ),
    );
  });
}

const untyped = (locks: WebLockManager, ...args: unknown[]): Promise<unknown> =>
  outcome(Reflect.apply(locks.request, locks, args));

export const WEB_LOCKS_SCENARIOS: Readonly<
  Record<string, (locks: WebLockManager) => Promise<unknown>>
> = {
  "results and errors of the callback": async (locks) => [
    await locks.request("a", (lock) => `${lock.name} ${lock.mode}`),
    await locks.request("a", { mode: "shared" }, async (lock) => lock?.mode),
    await outcome(locks.request("a", () => Promise.reject(new RangeError()))),
    await locks.request("a", { ifAvailable: true }, (lock) => lock !== null),
  ],

  "options that are missing": async (locks) => [
    await locks.request("a", undefined, (lock) => lock?.mode),
    await untyped(locks, "a", null, () => "granted"),
    await untyped(locks, "a", { mode: undefined, signal: undefined }, () => "granted"),
    await untyped(locks, 7, ({ name }: { name: string }) => name),
  ],

  "invalid arguments": async (locks) => {
    const { signal } = new AbortController();
    const options = [
      { mode: "other" },
      { steal: true, ifAvailable: true },
      { steal: true, mode: "shared" },
      { steal: true, signal },
      { ifAvailable: true, signal },
      { signal: "no signal" },
      "no options",
    ];
    return Promise.all([
      untyped(locks, "a"),
      untyped(locks, "a", {}),
      untyped(locks, "-a", () => "granted"),
      untyped(locks, Symbol("a"), () => "granted"),
      ...options.map((each) => untyped(locks, "a", each, () => "granted")),
    ]);
  },

  "requests are granted in order": async (locks) => {
    const order: number[] = [];
    const modes = ["exclusive", "shared", "exclusive", "exclusive", "shared"] as const;
    await Promise.all(modes.map((mode, at) => locks.request("a", { mode }, () => order.push(at))));
    return order;
  },

  "ifAvailable with a shared lock held": async (locks) => {
    const held = await hold(locks, "a", "shared");
    const isFree = (name: string, mode: "shared" | "exclusive") =>
      locks.request(name, { mode, ifAvailable: true }, (lock) => lock !== null);
    return [
      await isFree("a", "shared"),
      await isFree("a", "exclusive"),
      await isFree("a/b", "exclusive"),
      await held.release(),
    ];
  },

  "a signal before, during and after the wait": async (locks) => {
    const held = await hold(locks, "a");
    const [during, after] = [new AbortController(), new AbortController()];
    const waiting = outcome(locks.request("a", { signal: during.signal }, () => "granted"));
    during.abort("during");
    return [
      await waiting,
      await held.release(),
      await outcome(locks.request("a", { signal: AbortSignal.abort() }, () => "granted")),
      await outcome(locks.request("a", { signal: after.signal }, () => after.abort() ?? "granted")),
    ];
  },

  "a stolen lock": async (locks) => {
    const held = await hold(locks, "a");
    return [await untyped(locks, "a", { steal: true }, () => "stolen"), await held.release()];
  },

  "a query lists the requests of the same tick, and those behind a holder": async (locks) => {
    const snapshots: unknown[] = [];
    for (const modes of ["x", "x x", "x s s", "s s x s", "x ".repeat(12).trim()]) {
      const release = Promise.withResolvers<void>();
      const requests = modes
        .split(" ")
        .map((mode) =>
          locks.request(
            "listed",
            { mode: mode === "x" ? "exclusive" : "shared" },
            () => release.promise,
          ),
        );
      for (const { held, pending } of [await locks.query(), await locks.query()]) {
        const lists = [held, pending].map((list) => list.filter(({ name }) => name === "listed"));
        snapshots.push(
          lists.map((list) => list.map(({ mode }) => mode)),
          new Set(lists.flat().map(({ clientId }) => clientId)).size,
        );
      }
      release.resolve();
      await Promise.all(requests);
    }
    return snapshots;
  },

  "steals and requests of the same tick keep their order": async (locks) => {
    const never = () => new Promise(() => {});
    const order: string[] = [];
    const outcomes = await Promise.all([
      untyped(locks, "raced", never),
      untyped(locks, "raced", { steal: true }, never),
      untyped(locks, "raced", { steal: true }, () => order.push("last steal")),
      untyped(locks, "raced", () => order.push("first request")),
      untyped(locks, "raced", () => order.push("second request")),
    ]);
    return [outcomes, order];
  },

  "requests with and without a signal keep their order behind a steal": async (locks) => {
    const { signal } = new AbortController();
    const order: number[] = [];
    const requests = [{ steal: true }, { signal }, {}, { signal }, {}];
    await Promise.all(
      requests.map((options, at) => untyped(locks, "behind", options, () => order.push(at))),
    );
    return order;
  },

  "a query": async (locks) => {
    const held = await hold(locks, "queried", "shared");
    const waiting = locks.request("queried", () => {});
    let snapshot = await locks.query();
    while (snapshot.pending.length === 0) snapshot = await locks.query();
    await Promise.all([held.release(), waiting]);
    return [snapshot.held, snapshot.pending].map((list) =>
      list.map(({ name, mode, clientId }) => [name, mode, typeof clientId]),
    );
  },
};
