// @module-tag shutdown
// @module-tag locks
// @module-tag adapters
// @module-tag needs/cpu

/** What the hold of a decorated method covers. */
import type { Client } from "@conclave/client";
import {
  ClusterCron,
  CONCLAVE,
  ConclaveModule,
  Lock,
  OnLeader,
  OnShard,
} from "@conclave/client/nestjs";
import { type Simulation, simulate } from "@conclave/testing";
import { Controller, Get, Module, Post, Sse } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import {
  BehaviorSubject,
  concatMap,
  defer,
  filter,
  finalize,
  from,
  lastValueFrom,
  mergeAll,
  mergeMap,
  NEVER,
  type Observable,
  of,
  Subject,
  take,
  throwError,
} from "rxjs";
import { expect, expectTypeOf, test, vi } from "vitest";
import { releasedClient } from "./released-sdks.ts";

interface Running {
  readonly sim: Simulation;
  readonly client: Client;
  call(): Promise<Observable<unknown>>;
  /** Calls a route that forwards to the method. */
  route(name: "get" | "post" | "sse"): Observable<unknown>;
  heldCount(): Promise<number>;
  close(): Promise<void>;
}

interface ClientChoice {
  readonly clientType?: typeof Client;
  /** Whether the module takes the client for one that it has created, and closes it. */
  readonly isOwned?: boolean;
}

/** Runs an application with this method, and routes that call it. */
async function withMethod(
  decorators: MethodDecorator[],
  method: (client: Client) => unknown,
  body: (running: Running) => Promise<void>,
  { clientType, isOwned = false }: ClientChoice = {},
): Promise<void> {
  await using sim = await simulate({ members: 1 });
  const client = clientType ? sim.clientOfType(clientType) : sim.client();
  class Service {
    work() {
      return method(client);
    }
  }
  const descriptor = Object.getOwnPropertyDescriptor(Service.prototype, "work")!;
  for (const decorate of decorators) decorate(Service.prototype, "work", descriptor);
  Object.defineProperty(Service.prototype, "work", descriptor);
  const call = async () => app.get(Service).work() as Observable<unknown>;
  class Routes {}
  for (const [name, decorate] of Object.entries({ get: Get(), post: Post(), sse: Sse("events") })) {
    const handler = { value: () => from(call()).pipe(mergeAll()), configurable: true };
    decorate(Routes.prototype, name, handler);
    Object.defineProperty(Routes.prototype, name, handler);
  }
  const controllers = [Service, Routes];
  for (const controller of controllers) Controller()(controller);
  class App {}
  const conclave = await ConclaveModule.forRoot(isOwned ? {} : { client });
  const others = conclave.providers.filter(({ provide }) => provide !== CONCLAVE);
  const providers = [...others, { provide: CONCLAVE, useValue: client }];
  Module({ imports: [{ ...conclave, providers }], controllers })(App);
  // Nest loads modules, which virtual time does not wait for. Only `init` needs the cluster.
  const app = await NestFactory.create(App, { logger: false });
  await sim.run(async () => {
    await app.init();
    const route = (name: string) => Reflect.get(app.get(Routes), name)();
    const heldCount = async () => {
      await sim.sleep(100);
      return (await client.locks.query()).held.length;
    };
    await body({ sim, client, call, route, heldCount, close: () => app.close() }).finally(() =>
      app.close(),
    );
  });
}

test("@Lock covers a method and its Observable with one hold", () => {
  let charges = 0;
  const pay = (client: Client) =>
    charges > 0 ? of("paid before") : defer(() => client.sleep("1s").then(() => (charges += 1)));
  return withMethod([Lock("order")], pay, async ({ call, heldCount }) => {
    const answers = await Promise.all([1, 2, 3].map(async () => lastValueFrom(await call())));
    expect([answers, await heldCount()]).toEqual([[1, "paid before", "paid before"], 0]);
  });
});

test("@Lock keeps the lock only while its Observable has a subscriber", () =>
  withMethod(
    [Lock("order")],
    () => NEVER,
    async ({ client, call, heldCount }) => {
      const observable = await call();
      expect(await heldCount()).toBe(0);
      const [holding, waiting] = [observable.subscribe(), observable.subscribe()];
      expect(await heldCount()).toBe(1);
      waiting.unsubscribe();
      expect([await heldCount(), (await client.locks.query()).pending]).toEqual([1, []]);
      holding.unsubscribe();
      expect(await heldCount()).toBe(0);
    },
  ));

test("@Lock passes on the error of an Observable, and releases", () =>
  withMethod(
    [Lock("order")],
    () => throwError(() => "declined"),
    async ({ call, heldCount }) => {
      await expect(lastValueFrom(await call())).rejects.toBe("declined");
      expect(await heldCount()).toBe(0);
    },
  ));

test("@Lock unsubscribes with an error when its lock is lost", () => {
  const onEnd = vi.fn();
  return withMethod(
    [Lock("order")],
    () => NEVER.pipe(finalize(onEnd)),
    async ({ client, call }) => {
      const failure = lastValueFrom(await call()).catch(({ code }) => code);
      await client.kv.deleteAll("order/");
      expect([await failure, onEnd.mock.calls.length]).toEqual(["LOCK_LOST", 1]);
    },
  );
});

test("the work of an Observable can reenter its @Lock", () => {
  const options = { reentrant: true };
  const work = ({ locks }: Client) => defer(() => locks.request("order", options, () => "inside"));
  return withMethod([Lock("order", options)], work, async ({ call }) => {
    expect(await lastValueFrom(await call())).toBe("inside");
  });
});

test.each([
  ["above", [Lock("events"), Sse()]],
  ["below", [Sse(), Lock("events")]],
])("a route with @Sse %s @Lock keeps no lock for its events", (_, decorators) =>
  withMethod(
    decorators,
    () => NEVER,
    async ({ call, heldCount }) => {
      const subscription = (await call()).subscribe();
      expect(await heldCount()).toBe(0);
      subscription.unsubscribe();
    },
  ),
);

test("an @Sse route streams the Observable of another method's @Lock to several callers", () => {
  const [events, onEvent] = [new Subject<string>(), vi.fn()];
  const feed = () => defer(() => events);
  return withMethod([Lock("events")], feed, async ({ sim, route, heldCount }) => {
    const subscriptions = [1, 2].map(() => route("sse").subscribe(onEvent));
    await sim.sleep("1s");
    events.next("event");
    expect([onEvent.mock.calls.length, await heldCount()]).toEqual([2, 0]);
    for (const subscription of subscriptions) subscription.unsubscribe();
    expect(events.observed).toBe(false);
  });
});

test("@Lock returns the read-only view of a Subject unchanged", () => {
  const events = new Subject().asObservable();
  return withMethod(
    [Lock("events")],
    () => events,
    async ({ call }) => expect(await call()).toBe(events),
  );
});

test.each<[string, () => Observable<unknown>, RegExp | null, number]>([
  [
    "a pipe from a Subject",
    () => new BehaviorSubject(1).pipe(filter(Boolean)),
    /does not cover it/,
    0,
  ],
  [
    "a pipe from its view",
    () => new Subject().asObservable().pipe(take(1)),
    /"order" covers it/,
    1,
  ],
  ["a Subject", () => new Subject(), null, 0],
  ["its view", () => new Subject().asObservable(), null, 0],
  ["another pipe", () => NEVER.pipe(take(1)), null, 1],
])("@Lock warns once about %s only if its intent is unclear", async (_, method, effect, held) => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  await withMethod([Lock("order")], method, async ({ call, heldCount }) => {
    await call();
    const subscription = (await call()).subscribe();
    expect(await heldCount()).toBe(held);
    subscription.unsubscribe();
  });
  const warnings =
    effect === null ? [] : [[expect.stringMatching(effect), { code: "CONCLAVE_NEST" }]];
  expect(warn.mock.calls).toEqual(warnings);
});

test.each([
  ["the method of the route", [Lock("events"), Sse()]],
  ["a method that it calls", [Lock("events")]],
])("a pipe from a Subject causes no warning in an @Sse route, from %s", async (_, decorators) => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const events = () => new Subject().pipe(filter(Boolean));
  await withMethod(decorators, events, async ({ sim, call, route }) => {
    const subscription = (decorators.length === 2 ? await call() : route("sse")).subscribe();
    await sim.sleep("1s");
    subscription.unsubscribe();
  });
  expect(warn.mock.calls).toEqual([]);
});

test("an Observable that needs its own @Lock is reported as a possible deadlock", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const work = ({ locks }: Client) =>
    of(1).pipe(concatMap(() => locks.request("order", { timeout: "10s" }, () => {})));
  await withMethod([Lock("order")], work, async ({ call, heldCount }) => {
    await expect(lastValueFrom(await call())).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(await heldCount()).toBe(0);
  });
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('"order"'), {
    code: "CONCLAVE_DEADLOCK",
  });
});

test("an Observable can use its own @Lock if both requests are reentrant", () => {
  const options = { reentrant: true };
  const work = ({ locks }: Client) =>
    of(1).pipe(concatMap(() => locks.request("order", options, () => "paid")));
  return withMethod([Lock("order", options)], work, async ({ call }) => {
    expect(await lastValueFrom(await call())).toBe("paid");
  });
});

test.each<[string, (step: () => Promise<void>) => unknown]>([
  ["an async method", (step) => step()],
  ["an Observable", (step) => defer(step)],
])("a request for its own @Lock that %s does not await is granted afterwards", (_, resultOf) => {
  let later: Promise<string> | undefined;
  const work = (client: Client) =>
    resultOf(async () => {
      later = client.locks.request("order", () => "granted");
      await client.sleep("20s");
    });
  return withMethod([Lock("order")], work, async ({ call }) => {
    using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    await lastValueFrom((await call()) ?? of(null));
    expect(await later).toBe("granted");
  });
});

test("the subscriber of a long Observable can wait for the same @Lock", () => {
  const work = (client: Client) => of(10, 20_000).pipe(concatMap((ms) => client.sleep(ms)));
  return withMethod([Lock("order")], work, async ({ client, call }) => {
    using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    const request = () => client.locks.request("order", () => "granted");
    expect(await lastValueFrom((await call()).pipe(mergeMap(request)))).toBe("granted");
  });
});

test("the retry of a POST whose caller has hung up waits for the work under @Lock", () => {
  let charges = 0;
  const pay = (client: Client) =>
    charges > 0 ? of("paid before") : defer(() => client.sleep("5s").then(() => (charges += 1)));
  return withMethod([Lock("order")], pay, async ({ sim, route }) => {
    const first = route("post").subscribe();
    await sim.sleep("1s");
    first.unsubscribe();
    expect([await lastValueFrom(route("post")), charges]).toEqual(["paid before", 1]);
  });
});

test.each([
  ["get", "at once", 0],
  ["post", "after a minute", 1],
] as const)("an endless %s whose caller has hung up releases its @Lock %s", (name, _, expected) =>
  withMethod(
    [Lock("order")],
    () => NEVER,
    async ({ sim, route, heldCount }) => {
      const subscription = route(name).subscribe();
      await sim.sleep("1s");
      subscription.unsubscribe();
      expect(await heldCount()).toBe(expected);
      await sim.sleep("1m");
      expect(await heldCount()).toBe(0);
    },
  ),
);

test.each([
  ["@OnLeader", OnLeader("relay")],
  ["@OnShard", OnShard("feeds", { count: 1 })],
])("%s stays subscribed until it is asked to stop", async (_, decorator) => {
  const [onStart, onEnd] = [vi.fn(() => NEVER), vi.fn()];
  await withMethod(
    [decorator],
    () => defer(onStart).pipe(finalize(onEnd)),
    async ({ sim }) => {
      await sim.sleep("20s");
      expect([onStart.mock.calls.length, onEnd.mock.calls.length]).toEqual([1, 0]);
    },
  );
  expect(onEnd).toHaveBeenCalledOnce();
});

test("@ClusterCron records the last value of an Observable", () => {
  const work = (client: Client) => defer(() => client.sleep(500).then(() => "sent"));
  return withMethod([ClusterCron("* * * * * *")], work, async ({ sim, client }) => {
    await sim.sleep("3s");
    const { items } = await client.kv.getAll({ prefix: "" });
    expect(items.map(({ text }) => text)).toContainEqual(expect.stringMatching(/"done".*sent/));
  });
});

test("a long job stops between two sections while the application closes, and requests get their locks", () => {
  const events: string[] = [];
  const section = async (client: Client) => {
    events.push("charged");
    await client.sleep("3s");
    await client.locks.request("ledger", () => events.push("recorded"));
  };
  const work = async (client: Client) => {
    for (;;) await client.locks.request("account", () => section(client));
  };
  const check = async ({ sim, client, close }: Running) => {
    const { locks } = client;
    const serve = () =>
      locks.request("a", () => locks.request("b", ({ signal }) => signal.aborted));
    while (events.length === 0) await sim.sleep(100);
    const closing = close().then(() => events.push("closed"));
    await sim.sleep("11s"); // The grace period has ended, and the last section has not.
    expect([await serve(), events.at(-1)]).toEqual([false, "charged"]);
    await closing;
    expect(events.slice(-2)).toEqual(["recorded", "closed"]);
  };
  return withMethod([ClusterCron("* * * * * *")], work, check, { isOwned: true });
});

test("a long job on a given client continues after the application has closed", () => {
  const steps: number[] = [];
  const work = async (client: Client) => {
    for (const step of [1, 2, 3, 4, 5]) {
      await client.locks.request("account", ({ signal }) => client.sleep("5s", { signal }));
      steps.push(step);
    }
  };
  return withMethod([ClusterCron("* * * * * *")], work, async ({ sim, close }) => {
    await sim.sleep("2s");
    const startedMs = sim.nowMs;
    await close();
    expect(sim.nowMs - startedMs).toBeLessThan(10_100);
    await sim.sleep("20s");
    expect(steps).toEqual([1, 2, 3, 4, 5]);
  });
});

test("an application does not wait for a lock that its job has kept after returning", () => {
  const work = async ({ locks }: Client) => void (await locks.try("kept"));
  return withMethod([ClusterCron("* * * * * *")], work, async ({ sim, close, heldCount }) => {
    await sim.sleep(2_500);
    const startedMs = sim.nowMs;
    await close();
    expect(sim.nowMs - startedMs).toBeLessThan(1_000);
    expect(await heldCount()).toBe(1);
  });
});

test("the decorators work with a client of the last release", () => {
  const work = vi.fn((client: Client) => defer(() => client.sleep(100).then(() => "paid")));
  const check = async ({ sim, call }: Running) => {
    expect(await lastValueFrom(await call())).toBe("paid");
    await sim.sleep("2s");
    expect(work.mock.calls.length).toBeGreaterThan(1);
  };
  return withMethod([Lock("order"), ClusterCron("* * * * * *")], work, check, {
    clientType: releasedClient(),
  });
});

test("the name of @Lock() can come from arguments of any type, which are strings by default", () => {
  type Decorator = ReturnType<typeof Lock>;
  const byOrder = (shop: number, order: { id: string }) => `${shop}/${order.id}`;
  expectTypeOf(Lock(byOrder)).toEqualTypeOf<Decorator>();
  Lock((id) => {
    expectTypeOf(id).toEqualTypeOf<string>();
    return id;
  });
});

test.each([
  { name: "@Lock", decorator: Lock("a"), held: 'the lock "a"' },
  { name: "@OnLeader", decorator: OnLeader("a"), held: 'the leadership "a"' },
  { name: "@OnShard", decorator: OnShard("a", { count: 1 }), held: 'the shards "0" of "a"' },
])("the warning about a lost session names the work of a method with $name", async (row) => {
  let calls = 0;
  const work = (client: Client) => client.sleep(++calls === 1 ? "10s" : "1s");
  await withMethod([row.decorator as MethodDecorator], work, async ({ sim, client, call }) => {
    using note = vi.spyOn(sim.history, "note");
    const rejected = row.name === "@Lock" && expect(call()).rejects.toThrow("was lost");
    await sim.sleep("3s");
    await sim.pause(client, "30s");
    await Promise.all([rejected, sim.sleep("1s")]);
    expect(note).toHaveBeenCalledWith(expect.stringContaining(`It held ${row.held}`));
  });
});
