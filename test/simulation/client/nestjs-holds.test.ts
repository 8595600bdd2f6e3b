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
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { of, Subject, take } from "rxjs";
import { expect, expectTypeOf, test, vi } from "vitest";

interface Running {
  readonly sim: Simulation;
  readonly client: Client;
  call(): Promise<unknown>;
  heldCount(): Promise<number>;
  close(): Promise<void>;
}

interface ClientChoice {
  /** Whether the module takes the client for one that it has created, and closes it. */
  readonly isOwned?: boolean;
}

/** Runs an application with this method. */
async function withMethod(
  decorators: MethodDecorator[],
  method: (client: Client) => unknown,
  body: (running: Running) => Promise<void>,
  { isOwned = false }: ClientChoice = {},
): Promise<void> {
  await using sim = await simulate({ members: 1 });
  const client = sim.client();
  class Service {
    work() {
      return method(client);
    }
  }
  const descriptor = Object.getOwnPropertyDescriptor(Service.prototype, "work")!;
  for (const decorate of decorators) decorate(Service.prototype, "work", descriptor);
  Object.defineProperty(Service.prototype, "work", descriptor);
  const call = async () => app.get(Service).work();
  const controllers = [Service];
  Controller()(Service);
  class App {}
  const conclave = await ConclaveModule.forRoot(isOwned ? {} : { client });
  const others = conclave.providers.filter(({ provide }) => provide !== CONCLAVE);
  const providers = [...others, { provide: CONCLAVE, useValue: client }];
  Module({ imports: [{ ...conclave, providers }], controllers })(App);
  // Nest loads modules, which virtual time does not wait for. Only `init` needs the cluster.
  const app = await NestFactory.create(App, { logger: false });
  await sim.run(async () => {
    await app.init();
    const heldCount = async () => {
      await sim.sleep(100);
      return (await client.locks.query()).held.length;
    };
    await body({ sim, client, call, heldCount, close: () => app.close() }).finally(() =>
      app.close(),
    );
  });
}

test.each<[string, () => unknown]>([
  ["an Observable", () => of(1)],
  ["an Observable", () => new Subject().pipe(take(1))],
  ["a generator", function* () {}],
])("@Lock rejects if its method returns %s, and releases", (what, method) =>
  withMethod([Lock("order")], method, async ({ call, heldCount }) => {
    await expect(call()).rejects.toThrow(`returned ${what}`);
    expect(await heldCount()).toBe(0);
  }),
);

test("@Lock returns the read-only view of a Subject unchanged", () => {
  const events = new Subject().asObservable();
  return withMethod(
    [Lock("events")],
    () => events,
    async ({ call }) => expect(await call()).toBe(events),
  );
});

test("a run of @ClusterCron that returns an Observable is not done", () => {
  const decorator = ClusterCron("* * * * * *", { name: "report", onError: () => {} });
  return withMethod(
    [decorator],
    () => of("sent"),
    async ({ sim, client }) => {
      await sim.sleep("3s");
      const records = (await client.kv.getAll("conclave.jobs/run/")).items.map(({ text }) => text);
      expect(records).toContainEqual(expect.stringMatching(/"failed".*returned an Observable/));
      expect(records).not.toContainEqual(expect.stringContaining('"done"'));
    },
  );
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
  return withMethod([ClusterCron("* * * * * *", { name: "report" })], work, check, {
    isOwned: true,
  });
});

test("a long job on a given client continues after the application has closed", () => {
  const steps: number[] = [];
  const work = async (client: Client) => {
    for (const step of [1, 2, 3, 4, 5]) {
      await client.locks.request("account", ({ signal }) => client.sleep("5s", { signal }));
      steps.push(step);
    }
  };
  return withMethod(
    [ClusterCron("* * * * * *", { name: "report" })],
    work,
    async ({ sim, close }) => {
      await sim.sleep("2s");
      const startedMs = sim.nowMs;
      await close();
      expect(sim.nowMs - startedMs).toBeLessThan(10_100);
      await sim.sleep("20s");
      expect(steps).toEqual([1, 2, 3, 4, 5]);
    },
  );
});

test("an application does not wait for a lock that its job has kept after returning", () => {
  const work = async ({ locks }: Client) => void (await locks.try("kept"));
  return withMethod(
    [ClusterCron("* * * * * *", { name: "report" })],
    work,
    async ({ sim, close, heldCount }) => {
      await sim.sleep(2_500);
      const startedMs = sim.nowMs;
      await close();
      expect(sim.nowMs - startedMs).toBeLessThan(1_000);
      expect(await heldCount()).toBe(1);
    },
  );
});

test.each([
  ["@OnLeader", OnLeader("a")],
  ["@OnShard", OnShard("a", { count: 1 })],
])("a method with %s that hangs gets two periods, and no third", async (_, decorator) => {
  using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const check = async ({ sim, close }: Running) => {
    await sim.sleep("5s");
    const startMs = sim.nowMs;
    await close();
    expect(Math.floor((sim.nowMs - startMs) / 10_000)).toBe(2); // The default grace is 10 s.
  };
  await withMethod([decorator], () => new Promise(() => {}), check, { isOwned: true });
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
