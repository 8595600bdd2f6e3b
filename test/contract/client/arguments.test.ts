// @module-tag basics
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import {
  type Client,
  compare,
  connect,
  type KeyCodec,
  type Op,
  op,
  type Transaction,
  type TypedKey,
} from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

/** A value that an untyped program may pass. */
const wrong = <T>(value: unknown) => value as T;
const seven = wrong<string>(7);
const nothing = wrong<string>(undefined);
const promised = wrong<string>(Promise.resolve("7"));
const counted: KeyCodec<unknown> = { encode: String, decode: String };

/** Invalid calls, and the expected start of each error message. */
const MISTAKES: readonly [what: string, complaint: string, make: (client: Client) => unknown][] = [
  ["a number as value", "value must be a string or bytes", ({ kv }) => kv.put("k", seven)],
  [
    "an object as value",
    "value must be a string or bytes",
    ({ kv }) => kv.put("k", wrong({ a: 1 })),
  ],
  ["no value", "value must be a string or bytes", ({ kv }) => kv.put("k", nothing)],
  [
    "a promise as value",
    "value must be a string or bytes; received a promise",
    ({ kv }) => kv.put("k", promised),
  ],
  [
    "a promise as value in a transaction",
    "value must be a string or bytes; received a promise",
    (client) => client.transact((tx) => tx.put("k", tx.get("a") as unknown as string)),
  ],
  [
    "a read that is not awaited, as text",
    "an `await` is missing",
    (client) => client.transact((tx) => tx.put("k", `${tx.get("a")}`)),
  ],
  [
    "a read that is not awaited, as JSON",
    "an `await` is missing",
    ({ kv }) => kv.put("k", JSON.stringify({ was: kv.get("a") })),
  ],
  [
    "a sum that is not awaited, as number",
    "an `await` is missing",
    async (client) => Number(client.counter("c").get()) + 1,
  ],
  [
    "a promise for a typed key",
    'the value of "n/a" must be a value that its codec can encode; received a promise',
    (client) => client.kv.put(client.key("n/:id", counted)("a"), promised),
  ],
  [
    "an object for a text codec",
    'the value of "n/a" must be a value that its codec can encode; received an object',
    (client) => client.transact((tx) => tx.put(client.key("n/:id", counted)("a"), { a: 1 })),
  ],
  [
    "a promise in a typed key",
    ":id must be a non-empty string",
    async (client) => client.key("n/:id", counted)(promised),
  ],
  [
    "a promise in a candidate's value",
    "value must be serializable as JSON: zone is a promise",
    (client) => client.election("e").campaign({ value: { zone: promised } }),
  ],
  [
    "a promise in an instance's metadata",
    "meta must be serializable as JSON: shard is a promise",
    ({ services }) => services.register("s", { addr: "a:1", meta: { shard: promised } }),
  ],
  [
    "an object as label",
    "label must be a string",
    ({ locks }) => locks.acquire("l", { label: wrong({}) }),
  ],
  ["a number as key", "key must be a string or bytes", ({ kv }) => kv.put(seven, "x")],
  ["no key", "key must be a string or bytes", ({ kv }) => kv.get(nothing)],
  ["no key to delete", "key must be a string or bytes", ({ kv }) => kv.delete(nothing)],
  ["no keys", "keys must be a string, bytes, { key }", ({ kv }) => kv.getAll(nothing)],
  ["a misspelt range", "keys must be", ({ kv }) => kv.deleteAll(wrong({ prefx: "a/" }))],
  ["no prefix", "prefix must be", ({ kv }) => kv.deleteAll({ prefix: nothing })],
  ["a value in an operation", "value must be a string or bytes", () => op.put("k", seven)],
  ["a key in an operation", "key must be a string or bytes", () => op.get(nothing)],
  [
    "a value to compare with",
    "value must be a string or bytes",
    (client) => client.txn().if(compare("k").value.eq(seven)).commit(),
  ],
  [
    "a value in a transaction",
    "value must be a string or bytes",
    (client) => client.transact((tx) => tx.put("k", seven)),
  ],
  [
    "a value under a lock",
    "value must be a string or bytes",
    (client) => client.locks.request("l", (lock) => lock.kv.put("k", seven)),
  ],
  [
    "a body passed to acquire",
    "options must be an object (to run a function, use request())",
    (client) =>
      client.locks.try(
        "l",
        wrong(() => 1),
      ),
  ],
  [
    "a value of a candidate",
    "value must be serializable as JSON",
    (client) => client.election("e").campaign({ value: wrong(() => 1) }),
  ],
  [
    "a value of a leader",
    "value must be serializable as JSON",
    async (client) => {
      await using term = await client.election("e").campaign();
      await term.proclaim(nothing);
    },
  ],

  [
    "a string as limit",
    'limit must be an integer; received "10"',
    ({ kv }) => kv.getAll("a/", { limit: wrong("10") }),
  ],
  [
    "a misspelt order",
    'sort.by must be "key" or "version" or "create" or "mod" or "value"; received "vrsion"',
    ({ kv }) => kv.getAll("a/", { sort: { by: wrong("vrsion") } }),
  ],
  [
    "a string as order",
    "sort must be { by, order }",
    ({ kv }) => kv.getAll("a/", { sort: wrong("mod") }),
  ],
  [
    "a controller for its signal",
    "signal must be an AbortSignal; received an object (AbortController)",
    ({ kv }) => kv.get("a", { signal: wrong(new AbortController()) }),
  ],
  ["no options", "options must be", ({ kv }) => kv.get("a", wrong(null))],
  [
    "a number as lease",
    "leaseId must be a bigint",
    ({ kv }) => kv.put("a", "1", { leaseId: wrong(7) }),
  ],
  ["no revision", "revision must be an integer", ({ kv }) => kv.compact(wrong(undefined))],
  [
    "nothing to compare with",
    "modRevision must be an integer; received undefined",
    (client) =>
      client
        .txn()
        .if(compare("a").modRevision.eq(wrong(undefined)))
        .commit(),
  ],
  [
    "no condition",
    "conditions must be created with compare()",
    (client) => client.txn().if(wrong(true)),
  ],
  [
    "no operation",
    "operations must be created with op",
    async (client) => void client.txn().then(wrong<Op<unknown>>("put")),
  ],
  [
    "a number of seconds for a timed lock",
    'ttl must be at least one second (numbers are milliseconds; for ten seconds, pass "10s"); received 10',
    ({ locks }) => locks.acquireFor("a", 10),
  ],
  ["no lease", "leaseId must be a bigint", ({ leases }) => leases.revoke(wrong(undefined))],
  ["no name of a lock", "name must be a non-empty string", ({ locks }) => locks.acquire(nothing)],
  [
    "no name among several",
    "name must be a non-empty string",
    ({ locks }) => locks.acquire(["a", nothing]),
  ],
  [
    "no body",
    "body must be a function",
    ({ locks }) => locks.request("a", wrong<() => void>(undefined)),
  ],
  [
    "options without a body",
    "body must be a function",
    ({ locks }) => locks.request("a", wrong<() => void>({})),
  ],
  [
    "a misspelt session",
    'session must be "shared", "own" or a session; received "ownn"',
    ({ locks }) => locks.acquire("a", { session: wrong("ownn") }),
  ],
  ["no held lock", "within must be", ({ locks }) => locks.acquire("a", { within: wrong(true) })],
  [
    "an election without a name",
    "name must be a non-empty string",
    (client) => client.election(nothing),
  ],
  [
    "a leader without a body",
    "body must be a function",
    (client) => client.election("e").lead(wrong(7)),
  ],
  [
    "a latch without a name",
    "name must be a non-empty string",
    (client) => client.latch(nothing).wait(),
  ],
  [
    "a barrier without a name",
    "name must be a non-empty string",
    (client) => client.barrier(nothing).hold(),
  ],
  [
    "a string as parties",
    "parties must be a positive integer",
    (client) => client.barrier("b", { parties: wrong("3") }).arriveAndWait(),
  ],
  ["no key of a counter", "key must be a string", (client) => client.counter(nothing).add()],
  [
    "a transaction without a body",
    "body must be a function",
    (client) => client.transact(wrong<() => void>(undefined)),
  ],
  [
    "no codec",
    "codec must be a Standard Schema or {",
    (client) => client.key("a/:b", wrong<KeyCodec<string>>(undefined)),
  ],
  [
    "a misspelt kind of event",
    'only must be "put" or "delete"',
    (client) => client.watch("a", { only: wrong("delet") }),
  ],
  [
    "no instance",
    "instance must be an object with addr",
    ({ services }) => services.register("s", wrong(undefined)),
  ],
  [
    "a number of seconds for a margin",
    "margin must be greater than 0",
    (client) => client.session.fork({ margin: 3 }),
  ],
  [
    "a number of seconds for a registration",
    "ttl must be at least one second",
    ({ services }) => services.register("s", { addr: "a:1" }, { ttl: 10 }),
  ],
  [
    "no client to close",
    "clients must be a client or an array of clients",
    async () => void closeOnSignals(wrong<Client>(undefined)),
  ],
  [
    "a grace that is not a duration",
    "grace must be a number of milliseconds",
    async (client) => void closeOnSignals(client, { grace: wrong("5 s") }),
  ],
  [
    "no revision to wait for",
    "revision must be an integer",
    async (client) => {
      await using mirror = await client.mirror("a/");
      await mirror.atLeast(wrong(undefined));
    },
  ],
  [
    "a member's id as etcdctl shows it",
    'id must be a bigint, as returned by members(); for an id printed by etcdctl, use BigInt("0x8e9e"); received "8e9e"',
    ({ admin }) => admin.removeMember(wrong("8e9e")),
  ],
  ["no leader to be", "targetId must be a bigint", ({ admin }) => admin.moveLeader(wrong("m2"))],
  [
    "one URL in place of several",
    "peerUrls must be an array of URLs",
    ({ admin }) => admin.updateMember(1n, wrong("http://a:1")),
  ],
  ["an address without a scheme", 'received "a:1"', ({ admin }) => admin.addMember(["a:1"])],
  ["no alarm", "alarm must be an alarm returned by", ({ admin }) => admin.disarm(wrong(undefined))],
  [
    "a misspelt action",
    'action must be "validate", "enable" or "cancel"; received "valid"',
    ({ admin }) => admin.downgrade(wrong("valid")),
  ],
  ["no file", "path must be", ({ admin }) => admin.saveSnapshot(nothing)],
  ["no name of a user", "name must be a non-empty string", ({ users }) => users.remove(nothing)],
  ["no password", "password must be a string or null", ({ users }) => users.add("ada", nothing)],
  ["no role", "role must be a non-empty string", ({ users }) => users.grantRole("ada", nothing)],
  [
    "a method that does not exist",
    "member() is not a method; did you mean members()?",
    ({ admin }) => wrong<{ member(): unknown }>(admin).member(),
  ],
  ["no endpoints", "endpoints must be a string", () => connect(nothing)],
  [
    "a number as namespace",
    "namespace must be a string or bytes",
    () => connect("127.0.0.1:1", { namespace: seven }),
  ],
  [
    "a string as session",
    "session must be { ttl,",
    () => connect("127.0.0.1:1", { session: wrong("10s") }),
  ],
];

describeEachServer(
  "invalid arguments",
  (server) => {
    const clients = clientsOf(server);

    test.each(MISTAKES)("%s is refused: %s", async (_, complaint, make) => {
      const client = await clients.connect();
      const call = async () => make(client);
      const error = await call().then(
        () => null,
        (thrown: unknown) => thrown,
      );
      expect(error).toSatisfy((it) => it instanceof TypeError || it instanceof RangeError);
      expect((error as Error).message).toContain(complaint);
      expect(await client.kv.count({ prefix: "" }), "nothing was stored").toBe(0);
    });
  },
  { kinds: ["conclave"], sizes: [1] },
);

// Each error is expected on the line of the invalid argument.
test("TypeScript reports the error at the invalid argument", () => {
  const written = ({ kv, key }: Client) => {
    const count = key("n/:id", { encode: (value: number) => String(value), decode: Number });
    const inTransaction = (tx: Transaction) => {
      tx.put(
        "k",
        // @ts-expect-error
        7,
      );
      tx.put(
        "k",
        // @ts-expect-error
        tx.get("a"),
      );
      tx.put(
        count("a"),
        // @ts-expect-error
        "7",
      );
    };
    return [
      inTransaction,
      kv.put(
        "k",
        // @ts-expect-error
        7,
      ),
      kv.put(
        count("a"),
        // @ts-expect-error
        "7",
      ),
      kv.put(
        // @ts-expect-error
        7,
        "7",
      ),
      op.put(
        "k",
        // @ts-expect-error
        7,
      ),
      op.put(
        count("a"),
        // @ts-expect-error
        "7",
      ),
    ];
  };
  const read = (client: Client) => [
    client.kv.get(
      // @ts-expect-error
      7,
      { timeout: "1s" },
    ),
    op.get(
      // @ts-expect-error
      7,
      { serializable: true },
    ),
    client.barrier("b", {
      // @ts-expect-error
      parties: "3",
    }),
    client.mirror(
      "m/",
      // @ts-expect-error
      7,
    ),
  ];
  const generic = <T>({ kv }: Client, key: TypedKey<T>, value: T) => [
    kv.put(key, value),
    kv.put<T>(key, value),
    op.put(key, value),
    op.put<T>(key, value),
  ];
  expect([written, read, generic]).toHaveLength(3);
});
