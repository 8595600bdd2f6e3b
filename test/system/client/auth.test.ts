// @module-tag auth
// @module-tag needs/processes

import { once } from "node:events";
import { rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { type Client, type ConnectOptions, connect, createClient, op } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import {
  ALLOWED_PREFIX,
  AuthServer,
  type AuthServerOptions,
  PASSWORD,
  USER,
} from "../../support/auth-server.ts";
import { clientsOf, renewals, SHORTEST_SESSION } from "../../support/client-support.ts";
import { describeEachServer, serverKinds } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { conclaveServer, etcdServer, etcdVersion, missingOf } from "../../support/tools.ts";

const kinds = serverKinds.map((kind) => {
  const missing = missingOf([kind === "etcd" ? etcdServer : conclaveServer]);
  return [`${kind}${missing}`, kind, missing] as const;
});
const auth = { username: USER, password: PASSWORD };

/** Whether etcd checks a stream's token at every renewal, as it does since CVE-2026-33413. */
function etcdChecksRenewals(): boolean {
  const [, minor = 0, patch = 0] = etcdVersion().split(".").map(Number);
  return minor > 6 || patch >= ({ 4: 42, 5: 28, 6: 9 }[minor] ?? Number.POSITIVE_INFINITY);
}

function using(kind: ServerKind, missing: string, options: AuthServerOptions) {
  const open: Client[] = [];
  let running: AuthServer | undefined;
  beforeAll(async () => {
    if (missing === "") running = await AuthServer.start(kind, options);
  }, 60_000);
  afterEach(() => Promise.all(open.splice(0).map((client) => client.close())));
  afterAll(() => running?.[Symbol.asyncDispose]());
  return {
    get running() {
      return running!;
    },
    async connect(options: ConnectOptions = { auth }): Promise<Client> {
      const client = await connect(running!.endpoints, { namespace: ALLOWED_PREFIX, ...options });
      open.push(client);
      return client;
    },
  };
}

describe.each(kinds)("auth with the tokens of %s", (_, kind, missing) => {
  const server = using(kind, missing, { tokens: "simple" });
  beforeEach((context) => context.skip(missing !== ""));

  test.each([
    ["our transport", {}],
    ["grpc-js", { transport: grpcTransport() }],
  ] as const)("keys, watches, locks and elections work for a user, over %s", async (_, options) => {
    const client = await server.connect({ auth, ...options });
    const { revision } = await client.kv.put("k", "v");
    const watch = client.watch("k", { from: revision });
    expect((await watch.next()).value?.revision).toBe(revision);
    await client.locks.request("job", (lock) => lock.kv.put("state", "done"));
    const term = await client.election("boss").campaign();
    await term.resign();
  });

  test("a client from createClient signs in at its first use, whichever that is", async () => {
    const create = (options: ConnectOptions = {}) =>
      createClient(server.running.endpoints, { namespace: ALLOWED_PREFIX, auth, ...options });
    await using writer = create();
    const { revision } = await writer.kv.put("first", "v");
    await using watcher = create();
    expect((await watcher.watch("first", { from: revision }).next()).value?.revision).toBe(
      revision,
    );
    await using holder = create({ session: { ...SHORTEST_SESSION, keepalive: "worker" } });
    await holder.locks.request("first/lock", () => renewals(holder, 1));
    await using stranger = create({ auth: { ...auth, password: "wrong" } });
    const refusal = { code: "UNAUTHENTICATED", outcome: "not-applied" };
    await expect(stranger.kv.put("first", "w")).rejects.toMatchObject(refusal);
    await expect(stranger.election("first/boss").lead(() => {})).rejects.toMatchObject(refusal);
  });

  // etcd 3.4 does not check permissions in nested transactions.
  test("a forbidden lock or term is denied beside allowed ones, and the session goes on", async () => {
    const client = await server.connect({ auth, namespace: "", session: SHORTEST_SESSION });
    await client.session.open();
    const [allowed, ...forbidden] = await Promise.allSettled([
      client.locks.acquire(`${ALLOWED_PREFIX}job`),
      client.locks.acquire("bob/job"),
      client.election("bob/boss").campaign(),
      client.locks.try("bob/other"),
      client.services.register("bob/web", { addr: "10.0.0.1:80" }),
    ]);
    expect(allowed.status).toBe("fulfilled");
    expect(forbidden).toMatchObject(Array(4).fill({ reason: { code: "PERMISSION_DENIED" } }));
    await renewals(client, 3); // Longer than a session outlasts a refused deletion.
    expect(client.session.state).not.toBe("lost");
    await client.close();
    const count = (prefix: string) => server.running.asRoot(({ kv }) => kv.count({ prefix }));
    expect([await count("bob/"), await count(`${ALLOWED_PREFIX}job/`)]).toEqual([0, 0]);
  });

  test("a lock whose release is refused after a password change comes free", async () => {
    const client = await server.connect({ auth, session: SHORTEST_SESSION });
    const lock = await client.locks.acquire("refused");
    await server.running.changePassword("changed");
    try {
      expect(await lock.release()).toBe("unknown");
      const options = { timeout: "30s" } as const;
      await server.running.asRoot(({ locks }) =>
        locks.request(`${ALLOWED_PREFIX}refused`, options, () => {}),
      );
    } finally {
      await server.running.changePassword(PASSWORD);
    }
  });

  test("a shard whose release is refused after a password change comes free", async () => {
    const client = await server.connect({ auth, session: SHORTEST_SESSION });
    const stop = new AbortController();
    const shards = client.shards("refused", { count: 1 });
    const running = shards.run((shard) => shard.until(), { signal: stop.signal, onError() {} });
    await eventually(() => expect(shards.owns("0")).toBe(true), 30_000);
    await server.running.changePassword("changed");
    try {
      stop.abort();
      const prefix = `${ALLOWED_PREFIX}conclave.shards/refused/owner/`;
      await server.running.asRoot(({ kv }) =>
        eventually(async () => expect(await kv.count({ prefix })).toBe(0), 30_000),
      );
      await running;
    } finally {
      await server.running.changePassword(PASSWORD);
    }
  });

  test("a worker that may only read the owner keys starts no shard", async () => {
    const group = "conclave.shards/forbidden/";
    await server.running.asRoot(async ({ users }) => {
      await users.addRole("planner");
      await users.grantPermission("planner", "read", { prefix: group });
      await users.grantPermission("planner", "readwrite", { prefix: `${group}group/` });
      await users.grantPermission("planner", "readwrite", { prefix: `${group}planner/` });
      await users.grantRole(USER, "planner");
    });
    const client = await server.connect({ auth, namespace: "" });
    const stop = new AbortController();
    const seen: unknown[] = [];
    const record = (event: unknown) => {
      seen.push(event);
      stop.abort();
    };
    const options = { signal: stop.signal, onError: record };
    await client.shards("forbidden", { count: 1 }).run(({ id }) => record(id), options);
    expect(seen[0]).toMatchObject({ code: "PERMISSION_DENIED" });
  });

  test("a worker that may write only group/, owner/ and planner/ stops cleanly", async () => {
    const group = "conclave.shards/narrow/";
    await server.running.asRoot(async ({ users }) => {
      await users.addRole("narrow");
      await users.grantPermission("narrow", "read", { prefix: group });
      for (const part of ["group/", "owner/", "planner/"]) {
        await users.grantPermission("narrow", "readwrite", { prefix: group + part });
      }
      await users.grantRole(USER, "narrow");
    });
    const client = await server.connect({ auth, namespace: "" });
    const stop = new AbortController();
    const errors: unknown[] = [];
    const options = { signal: stop.signal, onError: (error: unknown) => errors.push(error) };
    const work = async ({ signal }: { signal: AbortSignal }) => {
      const stopped = once(signal, "abort");
      stop.abort();
      await stopped;
    };
    await client.shards("narrow", { count: 1 }).run(work, options);
    expect(errors).toEqual([]);
  });

  test("barriers, transactions, mirrors and discovery stay within a user's prefix", async () => {
    const client = await server.connect();
    const other = await server.connect();
    const parties = { parties: 2 };
    await Promise.all(
      [client, other].map((each) => each.barrier("start", parties).arriveAndWait()),
    );
    await client.transact(async (tx) => tx.put("orders/1", (await tx.get("orders/1")) ?? "new"));
    await using mirror = await other.mirror("orders/");
    expect(mirror.size).toBe(1);
    await using _ = await client.services.register("till", { addr: "10.0.0.1:80" }, { drain: 0 });
    await using till = await other.services.use("till");
    expect(till.endpoints).toHaveLength(1);
  });

  test("a keep-alive worker keeps the lease of a user", async () => {
    const session = { ...SHORTEST_SESSION, keepalive: "worker" } as const;
    const client = await server.connect({ auth, session });
    const leaseId = await client.session.open();
    await renewals(client, 4); // Three per TTL.
    client.session.assert();
    expect(await client.leases.timeToLive(leaseId)).not.toBeNull();
  });

  test("an operation without permission is denied, and not applied", async () => {
    const client = await server.connect({ auth, namespace: "elsewhere/" });
    await expect(client.kv.put("k", "v")).rejects.toMatchObject({
      code: "PERMISSION_DENIED",
      outcome: "not-applied",
      message: expect.stringContaining("including the client's namespace"),
    });
    const outside = await server.connect({ auth, namespace: "" });
    const message = expect.stringContaining('connects with { namespace: "shop/" }');
    for (const call of [() => outside.kv.get("k"), () => outside.watch("k").next()]) {
      await expect(call()).rejects.toMatchObject({ code: "PERMISSION_DENIED", message });
    }
    const denied = `denied to user "${USER}" for "k"`;
    await expect(outside.kv.put("k", "v")).rejects.toThrow(denied);
    await expect(outside.watch("k").next()).rejects.toThrow(denied);
    await expect(client.watch("k").next()).rejects.toThrow(
      `denied to user "${USER}" for "elsewhere/k"; the user needs permission for these keys`,
    );
    await expect(outside.txn().then(op.put("k", "v")).commit()).rejects.toThrow(denied);
    const rootOnly = expect.stringContaining('this requires a user with the role "root"');
    await expect(outside.users.list()).rejects.toMatchObject({ message: rootOnly });
  });

  test("transactions stay within the user's writable namespace, or name the permission that they need", async () => {
    const inside = await server.connect();
    expect(await inside.counter("visits").add(2)).toBe(2);
    expect(await inside.latch("warm", { count: 1 }).countDown()).toBe(0);
    const outside = await server.connect({ auth, namespace: "" });
    const visits = outside.counter(`${ALLOWED_PREFIX}visits`);
    expect(await visits.get()).toBe(2);
    await expect(visits.add()).rejects.toMatchObject({
      code: "PERMISSION_DENIED",
      outcome: "not-applied",
      message: expect.stringContaining('"conclave.transact/"'),
    });
  });

  test("an anonymous client is rejected, and the error explains why", async () => {
    const client = await server.connect({});
    await expect(client.kv.put("k", "v")).rejects.toMatchObject({
      code: "UNAUTHENTICATED",
      outcome: "not-applied",
      message:
        "KV/Put: etcdserver: user name is empty; authentication is enabled: connect with { auth: { username, password } }",
    });
  });

  test("a wrong password fails connect(), and does not appear in the error", async () => {
    const password = "wr0ng-secret";
    const error = await server.connect({ auth: { username: USER, password } }).then(
      () => undefined,
      (failure: unknown) => failure,
    );
    expect(error).toMatchObject({ code: "UNAUTHENTICATED", outcome: "not-applied" });
    expect(inspect(error, { depth: 20, showHidden: true })).not.toContain(password);
    const client = await server.connect();
    expect(inspect(client, { depth: 20, showHidden: true })).not.toContain(PASSWORD);
  });

  test("sessions, watches and calls survive a member that forgot its tokens", async () => {
    // Under load, a restart takes longer than a short TTL.
    const client = await server.connect({ auth, session: { ttl: "60s" }, timeout: "30s" });
    const lock = await client.locks.acquire("kept");
    const { revision } = await client.kv.put("after-restart", "1");
    const watch = client.watch("after-restart", { from: revision });
    await watch.next();
    const [member] = server.running.deployment.members;
    await member!.kill();
    await rm(`${member!.dataDirectory}/member/tokens`, { force: true }); // etcd saves none
    await member!.restart();
    await eventually(() => client.kv.put("after-restart", "2"));
    expect((await watch.next()).value?.text).toBe("2");
    await lock.verify();
    expect(await lock.release()).toBe("released");
  });

  test("a changed password is requested again, and a call in progress continues", async () => {
    let password = PASSWORD;
    let asked = 0;
    const provide = async () => {
      asked += 1;
      return password;
    };
    const client = await server.connect({ auth: { username: USER, password: provide } });
    const fixed = await server.connect();
    password = "another-one";
    await server.running.changePassword(password);
    try {
      await client.kv.put("k", "v");
      expect(asked).toBe(2);
      const refused = { code: "UNAUTHENTICATED", outcome: "not-applied" };
      await expect(fixed.kv.put("k", "v")).rejects.toMatchObject(refused);
    } finally {
      await server.running.changePassword(PASSWORD);
    }
    await fixed.kv.put("k", "v");
  });

  test("a leader and an observer continue when the new password reaches the process late", async () => {
    let password = PASSWORD;
    const client = await server.connect({
      auth: { username: USER, password: async () => password },
    });
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const warned = (code: string) =>
      eventually(async () => expect(warn).toHaveBeenCalledWith(expect.any(String), { code }));
    const stop = new AbortController();
    const election = client.election("late-password");
    const seen = { terms: 0, leaders: 0 };
    const body = async (): Promise<void> => {
      seen.terms += 1;
      await sleep(20);
    };
    const leading = election.lead(body, { signal: stop.signal });
    const observing = (async () => {
      for await (const _ of election.observe()) seen.leaders += 1;
    })();
    await eventually(async () => expect(Math.min(seen.terms, seen.leaders)).toBeGreaterThan(0));
    await server.running.changePassword("late");
    try {
      await warned("CONCLAVE_LEAD");
      const before = { ...seen };
      password = "late";
      await eventually(async () => expect(seen.terms).toBeGreaterThan(before.terms), 15_000);
      await eventually(async () => expect(seen.leaders).toBeGreaterThan(before.leaders), 15_000);
      stop.abort();
      await leading;
      await client.close();
      await observing;
    } finally {
      warn.mockRestore();
      await server.running.changePassword(PASSWORD);
    }
  }, 60_000);

  // Its holder could no longer watch its key, and would not notice a theft.
  test("a lock is lost with the password of its user, except on older etcd", async () => {
    const session = SHORTEST_SESSION;
    const client = await server.connect({ auth, session });
    const lock = await client.locks.acquire("held-by-old-password");
    await server.running.changePassword("the next one");
    try {
      if (kind === "etcd" && !etcdChecksRenewals()) {
        await renewals(client, 4); // One every third of the TTL.
        lock.assert();
      } else {
        if (!lock.lost.aborted) await once(lock.lost, "abort");
        expect(() => lock.assert()).toThrow(/authentication failed|invalid auth token/);
      }
    } finally {
      await server.running.changePassword(PASSWORD);
    }
  });

  test.each(["main", "worker"] as const)(
    "a lock is kept if the password function returns the new password (keepalive: %s)",
    async (keepalive) => {
      let password = PASSWORD;
      const client = await server.connect({
        auth: { username: USER, password: () => password },
        session: { ...SHORTEST_SESSION, keepalive },
      });
      const lock = await client.locks.acquire("kept-by-new-password");
      password = "the next one";
      await server.running.changePassword(password);
      try {
        await renewals(client, 2);
        lock.assert();
        expect(await lock.release()).toBe("released");
      } finally {
        await server.running.changePassword(PASSWORD);
      }
    },
  );

  test("keepAliveOnce signs in again when its token is rejected", async () => {
    const client = await server.connect();
    const { leaseId } = await client.leases.grant("10m");
    await server.running.changePassword(PASSWORD);
    expect(await client.leases.keepAliveOnce(leaseId)).toBe(600_000);
  });

  test("concurrently rejected calls authenticate once", async () => {
    let asked = 0;
    const password = () => {
      asked += 1;
      return PASSWORD;
    };
    const client = await server.connect({ auth: { username: USER, password } });
    await server.running.changePassword(PASSWORD);
    await Promise.all(Array.from({ length: 20 }, (_, n) => client.kv.put(`k${n}`, "v")));
    expect(asked).toBe(2);
  });

  test("a rejected token from a provider is requested again, once per call", async () => {
    let asked = 0;
    const token = () => {
      asked += 1;
      return "no.token";
    };
    const client = await server.connect({ auth: { token } });
    const before = asked;
    await expect(client.kv.put("k", "v")).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
    expect(asked - before).toBe(1);
  });

  test("credentials are harmless while authentication is disabled, and are used once it is enabled", async () => {
    await server.running.setAuth("disable");
    const client = await server.connect();
    await client.kv.put("k", "v");
    await server.running.setAuth("enable");
    await client.kv.put("k", "w");
    expect((await client.kv.get("k"))?.text).toBe("w");
  });
});

describe.each(kinds)("auth with signed tokens of %s", (_, kind, missing) => {
  const server = using(kind, missing, { tokens: "jwt", jwtTtl: "4s" });
  beforeEach((context) => context.skip(missing !== ""));

  test("a token is refreshed before it expires, so that no call is rejected", async () => {
    let asked = 0;
    const password = () => {
      asked += 1;
      return PASSWORD;
    };
    const client = await server.connect({ auth: { username: USER, password } });
    const { revision: from } = await client.kv.put("ticks/first", "t");
    const watch = client.watch("ticks/first", { from });
    const endMs = performance.now() + 7_000;
    for (let tick = 0; performance.now() < endMs; tick += 1) {
      // A watch is checked when it is created, with the token of its stream.
      const { revision } = await client.kv.put(`ticks/${tick}`, "t");
      await using other = client.watch(`ticks/${tick}`, { from: revision });
      expect((await other.next()).done).toBe(false);
      await new Promise((resolve) => setTimeout(resolve, 300));
    }
    expect((await watch.next()).value?.keyText).toBe("ticks/first");
    // Every 3.2 s, not once per call.
    expect(asked).toBeGreaterThanOrEqual(2);
    expect(asked).toBeLessThanOrEqual(6);
  });
});

test.each([[{ username: "", password: "p" }], [{ username: "u" }], [{ token: "text" }]] as const)(
  "the auth option is validated immediately: %o",
  async (wrong) => {
    const options = { auth: wrong as unknown as { username: string; password: string } };
    await expect(connect("127.0.0.1:1", options)).rejects.toThrow(TypeError);
  },
);

describeEachServer(
  "disabled authentication",
  (server) => {
    const clients = clientsOf(server);

    test("does not affect a client with credentials", async () => {
      const client = await clients.connect({ auth });
      await client.locks.request("job", (lock) => lock.kv.put("state", "done"));
    });
  },
  { sizes: [1] },
);
