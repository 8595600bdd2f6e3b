// @module-tag network
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

/** A request is sent again only with proof that it had no effect, whatever other clients write in the meantime. */
import { type Client, connect, op } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { describe, expect, test } from "vitest";
import { Redlock } from "../../../packages/client/src/integrations/adapters/redlock.ts";
import {
  FaultyCaller,
  type UnaryFault,
} from "../../../packages/client/src/testing/faulty-caller.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";

const TXN = "/etcdserverpb.KV/Txn";
const UNKNOWN = { outcome: "unknown" };
const LONG = { timeout: "60s" } as const;

/** Applies `fault` to the next `count` transactions, and refuses the later ones until `meanwhile` has ended. */
async function interrupted<Result>(
  faults: FaultyCaller,
  fault: UnaryFault,
  call: () => Promise<Result>,
  meanwhile: () => Promise<unknown>,
  count = 1,
): Promise<Result> {
  let seen = 0;
  faults.faultOf = (path) => (path !== TXN ? undefined : ++seen <= count ? fault : "refuse");
  const calling = call();
  calling.catch(() => {});
  await eventually(() => expect(seen).toBeGreaterThan(count));
  await meanwhile();
  faults.faultOf = () => undefined;
  return await calling;
}

const textOf = async ({ kv }: Client, key: string) => (await kv.get(key))?.text ?? null;

describeEachServer(
  "a call whose response is lost",
  (server) => {
    const clients = clientsOf(server);

    async function holder() {
      const { client, faults } = await clients.connectFaulty({ session: { ttl: "10m" } });
      const { kv } = await client.locks.acquire("job");
      return { kv, faults, other: await clients.connect() };
    }

    const REACTIONS = [
      { what: "replaced", react: ({ kv }: Client) => kv.put("order", "done"), left: "done" },
      { what: "deleted", react: ({ kv }: Client) => kv.delete("order"), left: null },
    ];

    test.each(REACTIONS)("is not repeated if its put was $what", async ({ react, left }) => {
      const { kv, faults, other } = await holder();
      const put = () => kv.put("order", "pending", LONG);
      const putting = interrupted(faults, "drop-answer", put, () => react(other));
      await expect(putting).rejects.toMatchObject(UNKNOWN);
      expect(await textOf(other, "order")).toBe(left);
    });

    test.each(REACTIONS)(
      "is repeated if it was delayed and its key was $what",
      async ({ react }) => {
        const { kv, faults, other } = await holder();
        const put = () => kv.put("order", "pending", LONG);
        const { revision } = await interrupted(faults, "hold-request", put, async () => {
          await other.kv.put("order", "draft");
          await react(other);
        });
        await faults.sendHeld();
        expect(await other.kv.get("order")).toMatchObject({
          text: "pending",
          modRevision: revision,
        });
      },
    );

    describe.each(["work", "fail"])("among many other revisions, if watches %s", (watches) => {
      async function busyHolder() {
        const { kv, faults, other } = await holder();
        const noise = () =>
          Promise.all(Array.from({ length: 150 }, () => other.kv.put("noise", "")));
        const among = <Result>(call: () => Promise<Result>, step: () => Promise<unknown>) =>
          interrupted(faults, "hold-request", call, async () => {
            await noise().then(step).then(noise);
            faults.calls.clear();
          });
        if (watches === "fail") faults.cutOffStreams();
        return { kv, faults, other, among };
      }

      test("is not repeated if its put arrived late", async () => {
        const { kv, faults, other, among } = await busyHolder();
        const undo = () => faults.sendHeld().then(() => other.kv.delete("order"));
        const putting = among(() => kv.put("order", "pending", LONG), undo);
        await expect(putting).rejects.toMatchObject(UNKNOWN);
        expect(await textOf(other, "order")).toBeNull();
      });

      test("is not repeated if its deletion arrived late", async () => {
        const { kv, faults, other, among } = await busyHolder();
        await kv.put("inbox/1", "old");
        const undo = () => faults.sendHeld().then(() => other.kv.put("inbox/2", "new"));
        await expect(among(() => kv.deleteAll("inbox/", LONG), undo)).rejects.toMatchObject(
          UNKNOWN,
        );
        expect(await textOf(other, "inbox/2")).toBe("new");
      });

      test("is repeated if its key had only another value", async () => {
        const { kv, faults, other, among } = await busyHolder();
        const draft = () => other.kv.put("order", "draft").then(() => other.kv.delete("order"));
        await among(() => kv.put("order", "pending", LONG), draft);
        // The cancellation, the current state and the repetition.
        if (watches === "work" && server.kind === "conclave") expect(faults.calls.get(TXN)).toBe(3);
        expect(await other.kv.get("order")).toMatchObject({ text: "pending", version: 1 });
      });
    });

    test("does not succeed because another client wrote the same value before the call", async () => {
      const { kv, faults, other } = await holder();
      faults.cutOffStreams();
      await other.kv.put("order", "pending");
      await other.kv.put("order", "done");
      faults.failNext(TXN, "drop-request");
      const outcome = await kv.put("order", "pending").then(
        () => "pending",
        (error) => error.outcome,
      );
      expect([outcome, await textOf(other, "order")]).toEqual(["unknown", "done"]);
      faults.restoreStreams();
    });

    test("is not repeated if the key that it deleted was created again", async () => {
      const { kv, faults, other } = await holder();
      await kv.put("inbox/1", "old");
      const drain = () => kv.deleteAll("inbox/", LONG);
      const refill = () => other.kv.put("inbox/1", "new");
      await expect(interrupted(faults, "drop-answer", drain, refill)).rejects.toMatchObject(
        UNKNOWN,
      );
      expect(await textOf(other, "inbox/1")).toBe("new");
    });

    test("is repeated if it deleted nothing", async () => {
      const { kv, faults, other } = await holder();
      const drain = () => kv.deleteAll("inbox/", LONG);
      const fill = () => other.kv.put("inbox/1", "new");
      expect(await interrupted(faults, "hold-request", drain, fill)).toMatchObject({ deleted: 1 });
    });

    test("is repeated if another write had only some of its values", async () => {
      const { kv, faults, other } = await holder();
      const commit = () => kv.commit([op.put("dirty", "1"), op.put("order", "pending")], LONG);
      await interrupted(faults, "drop-request", commit, () => other.kv.put("dirty", "1"));
      expect(await other.kv.get("order")).toMatchObject({ text: "pending", version: 1 });
    });

    test("succeeds without a repetition if the holder's concurrent writes replaced it", async () => {
      const { kv, faults, other } = await holder();
      const save = () => Promise.all(["1", "2", "3"].map((at) => kv.put("offset", at, LONG)));
      const isApplied = async () =>
        expect(await other.kv.get("offset")).toMatchObject({ version: 3 });
      await interrupted(faults, "drop-answer", save, () => eventually(isApplied), 3);
      await isApplied();
    });

    test("succeeds without a repetition if an earlier concurrent write was applied after it", async () => {
      const { kv, faults, other } = await holder();
      const planned: UnaryFault[] = ["hold-request", "drop-answer"];
      faults.faultOf = (path) => (path === TXN ? (planned.shift() ?? "refuse") : undefined);
      const saving = Promise.all(["1", "2"].map((at) => kv.put("offset", at, LONG)));
      await eventually(async () => expect(await textOf(other, "offset")).toBe("2"));
      await faults.sendHeld();
      faults.faultOf = () => undefined;
      await saving;
      expect(await other.kv.get("offset")).toMatchObject({ text: "1", version: 2 });
    });

    test.each([
      { lost: ["drop-answer", "drop-answer", "drop-request"], values: ["on", "off", "on"] },
      { lost: ["drop-answer", "drop-answer", "drop-request"], values: ["on", null, "on"] },
      { lost: ["drop-answer", "drop-answer", "drop-request"], values: [null, "on", null] },
      { lost: [undefined, "drop-answer", "drop-request"], values: ["on", "off", "on"] },
      { lost: [undefined, undefined, "drop-request"], values: [null, "on", null] },
    ] as const)(
      "is repeated if an identical concurrent write was applied: %j",
      async ({ lost, values }) => {
        const { kv, faults, other } = await holder();
        await kv.put("state", "initial");
        // Each request is released by the response to the previous one, which fixes their order.
        const send = faults.unary.bind(faults);
        const planned = [...lost];
        let turn = Promise.resolve();
        faults.unary = (path, request, options, callback) => {
          const bytes = Uint8Array.from(request);
          turn = turn.then(
            () =>
              new Promise((next) => {
                const fault = path === TXN ? planned.shift() : undefined;
                faults.faultOf = () => fault;
                send(path, bytes, options, (...response) => next(callback(...response)));
              }),
          );
        };
        await Promise.all(
          values.map((it) => (it ? kv.put("state", it, LONG) : kv.delete("state", LONG))),
        );
        expect(await textOf(other, "state")).toBe(values[2]);
      },
    );

    test("is repeated after a compaction if the remaining history shows every change of its key", async () => {
      const { kv, faults, other } = await holder();
      await kv.put("order", "draft");
      const put = () => kv.put("order", "pending", LONG);
      await interrupted(faults, "drop-request", put, async () => {
        const noise = () => other.kv.put("noise", "");
        await Promise.all([noise(), noise()]);
        await other.kv.compact((await noise()).revision);
        await noise();
        await other.kv.put("order", "changed");
      });
      expect(await other.kv.get("order")).toMatchObject({ text: "pending", version: 3 });
    });

    test("is decided after a compaction only if its key is unchanged or shows it", async () => {
      const { kv, faults, other } = await holder();
      const compact = async () => {
        await other.kv.put("noise", "");
        await other.kv.compact((await other.kv.put("noise", "")).revision);
      };
      const put = (value: string) => () => kv.put("order", value, LONG);
      await interrupted(faults, "drop-answer", put("1"), compact);
      await interrupted(faults, "drop-request", put("2"), compact);
      expect(await other.kv.get("order")).toMatchObject({ text: "2", version: 2 });
      const hide = () => other.kv.delete("order").then(compact);
      await expect(interrupted(faults, "drop-answer", put("3"), hide)).rejects.toMatchObject(
        UNKNOWN,
      );
      expect(await textOf(other, "order")).toBeNull();
    });

    test("of `transact` is not applied late after its marker has become surplus", async () => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      const write = (key: string) => client.transact((tx) => tx.put(key, "1"));
      const keys = Array.from({ length: 40 }, (_, at) => `order/${at}`);
      const writeAll = () => Promise.all(keys.map(write));
      await interrupted(faults, "hold-request", writeAll, async () => {}, keys.length);
      await eventually(() => expect(faults.underWay).toBe(0));
      expect(await faults.sendHeld()).toBe(keys.length);
      const { items } = await client.kv.getAll("order/");
      expect(items.map(({ version }) => version)).toEqual(keys.map(() => 1));
    });

    test.each([1, 2])(
      "of a first `add` is not applied late to a removed queue: request %i",
      async (nth) => {
        const { client, faults } = await clients.connectFaulty();
        const queue = client.queue("mails");
        let seen = 0;
        faults.faultOf = (path) => (path === TXN && ++seen === nth ? "hold-request" : undefined);
        await queue.add("hello", { id: "1" });
        await queue.remove("1");
        await client.kv.deleteAll("conclave.queue/mails/");
        expect(await faults.sendHeld()).toBe(1);
        expect(await client.kv.count("conclave.queue/mails/job/")).toBe(0);
      },
    );

    test("of a redlock extension does not move the lock back after a later one", async () => {
      const { client, faults } = await clients.connectFaulty();
      const lock = await new Redlock([client]).acquire(["job"], 60_000);
      let seen = 0;
      faults.faultOf = (path) => {
        if (path.endsWith("LeaseRevoke")) return "refuse";
        return path === TXN && ++seen === 2 ? "hold-request" : undefined;
      };
      await (await lock.extend(60_000)).extend(120_000);
      const leaseOf = async () => (await client.kv.getAll({ prefix: "" })).items[0]!.leaseId;
      const before = await leaseOf();
      expect(await faults.sendHeld()).toBe(1);
      expect(await leaseOf()).toBe(before);
      faults.faultOf = () => undefined;
    });
  },
  { sizes: [1] },
);

test("a guarded write is repeated if the server allows few operations in a transaction", async () => {
  await using cluster = await ProcessCluster.start({
    kind: "conclave",
    flags: ["--max-txn-ops=8"],
  });
  const { endpoints } = cluster;
  const faults = new FaultyCaller(createChannel({ endpoints }));
  await using client = await connect(endpoints, { transport: () => faults, ...LONG });
  const { kv } = await client.locks.acquire("job");
  const noise = () => Promise.all(Array.from({ length: 40 }, () => client.kv.put("noise", "")));
  await interrupted(faults, "drop-request", () => kv.put("order", "pending"), noise);
  expect(await client.kv.get("order")).toMatchObject({ text: "pending", version: 1 });
}, 60_000);

test("administrative calls that set a value succeed although a response is lost", async () => {
  await using cluster = await ProcessCluster.start({ kind: "conclave" });
  const { endpoints } = cluster;
  const faults = new FaultyCaller(createChannel({ endpoints }));
  await using client = await connect(endpoints, { transport: () => faults, ...LONG });
  const { users, admin } = client;
  await users.add("root", "old");
  await users.addRole("root");
  await users.grantRole("root", "root");
  const { id, peerUrls } = (await admin.members())[0]!;
  const calls = {
    UserChangePassword: () => users.changePassword("root", "secret"),
    RoleGrantPermission: () => users.grantPermission("root", "read", { key: "order" }),
    SetLimits: () => users.setLimits("root", {}),
    MemberUpdate: () => admin.updateMember(id, peerUrls),
    Alarm: () => admin.disarm({ memberId: id, kind: "NOSPACE" }),
    Downgrade: () =>
      admin
        .downgrade("cancel", "3.5.0")
        .catch((error) => expect(error.outcome).toBe("not-applied")),
    AuthDisable: () => users.disableAuth(),
    AuthEnable: () => users.enableAuth(),
  };
  for (const [method, call] of Object.entries(calls)) {
    // Once authentication is enabled, this client could not repeat a call.
    const fault = method === "AuthEnable" ? "drop-request" : "drop-answer";
    let sent = 0;
    faults.faultOf = (path) => (path.endsWith(method) && ++sent === 1 ? fault : undefined);
    await call();
    expect(sent, method).toBe(2);
  }
}, 60_000);

test("a guarded write is resolved with permission for only its lock and its key", async () => {
  await using cluster = await ProcessCluster.start({ kind: "conclave" });
  const { endpoints } = cluster;
  await using anonymous = await connect(endpoints);
  const { users } = anonymous;
  for (const name of ["root", "clerk"]) {
    await users.add(name, "secret");
    await users.addRole(name);
    await users.grantRole(name, name);
  }
  await users.grantPermission("clerk", "readwrite", { prefix: "job/" });
  await users.grantPermission("clerk", "readwrite", { key: "order" });
  await users.grantPermission("clerk", "write", { key: "audit" });
  await users.enableAuth();
  const faults = new FaultyCaller(createChannel({ endpoints }));
  const auth = { username: "clerk", password: "secret" };
  await using clerk = await connect(endpoints, { auth, transport: () => faults, ...LONG });
  const { kv } = await clerk.locks.acquire("job");
  for (const fault of ["drop-request", "drop-answer"] as const) {
    faults.failNext(TXN, fault);
    await kv.put("order", fault);
  }
  expect(await clerk.kv.get("order")).toMatchObject({ text: "drop-answer", version: 2 });
  faults.failNext(TXN, "drop-answer");
  await expect(kv.put("audit", "1")).rejects.toMatchObject(UNKNOWN);
}, 60_000);
