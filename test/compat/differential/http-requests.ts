/** A request to the JSON gateway. */
export interface HttpRequest {
  readonly path: string;
  /** A string is sent unchanged. */
  readonly body: unknown;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Compare only the status and code, because the message comes from Go's JSON parser. */
  readonly ignoresMessage?: boolean;
  /** Conclave's response has more fields than etcd 3.4's. */
  readonly hasMoreFields?: boolean;
  /** The number of lines to read from a streaming response. */
  readonly lines?: number;
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const [a, b, c, z] = ["a", "b", "c", "z"].map(base64);
const post = (path: string, ...bodies: readonly unknown[]): HttpRequest[] =>
  bodies.map((body) => ({ path, body }));
const wrong = (path: string, ...bodies: readonly unknown[]): HttpRequest[] =>
  post(path, ...bodies).map((request) => ({ ...request, ignoresMessage: true }));

/** The order matters: later requests read what earlier ones wrote. */
export const HTTP_REQUESTS: readonly HttpRequest[] = [
  ...post(
    "/v3/kv/put",
    { key: a, value: base64("1") },
    { key: b, value: base64("2") },
    { key: a, value: base64("3"), prev_kv: true },
    { key: b, prevKv: true },
    { key: c, value: base64("<&>ü\0"), lease: "0" },
    { key: a, lease: 77 },
    { key: z, ignore_value: true },
    { key: a, value: a, ignore_value: true },
    { value: a },
    {},
    "",
    null,
  ),
  ...post(
    "/v3/kv/range",
    { key: a },
    { key: z },
    { key: a, range_end: z },
    { key: a, rangeEnd: z, limit: 1 },
    { key: a, range_end: z, limit: "2", sort_order: "DESCEND", sort_target: "MOD" },
    { key: a, range_end: z, sort_order: 2, sort_target: 4 },
    { key: a, range_end: z, keys_only: true },
    { key: a, range_end: z, count_only: true },
    { key: a, range_end: z, min_mod_revision: 3, max_create_revision: "9" },
    { key: "AA==", range_end: "AA==", serializable: true },
    { key: a, revision: 2 },
    { key: a, revision: 2_000 },
    { key: a, unheard: [{}], serializable: null },
    `{"key":"${a}"} and more`,
  ),
  ...wrong(
    "/v3/kv/range",
    "{",
    "[]",
    "x",
    { key: 5 },
    { key: "!!" },
    { key: a, limit: "x" },
    { key: a, limit: 1.5 },
    { key: a, limit: "9223372036854775808" },
    { key: a, sort_order: "UP" },
    { key: a, sort_order: "2" },
    { key: a, serializable: "true" },
  ),
  ...post(
    "/v3/kv/txn",
    {
      compare: [{ target: "CREATE", key: z, create_revision: "0" }],
      success: [{ request_put: { key: z, value: a } }, { request_range: { key: z } }],
    },
    {
      compare: [{ key: z, result: "EQUAL", target: "VALUE", value: b }],
      failure: [
        { requestRange: { key: z } },
        { request_txn: { success: [{ request_delete_range: { key: z, prev_kv: true } }] } },
      ],
    },
    { compare: [{ key: a, target: "VERSION", version: 1, result: "GREATER" }] },
    { success: [{ request_put: { key: a } }, { request_put: { key: a } }] },
    { success: [{}] },
    { success: [{ unheard: 1 }] },
    {},
  ),
  ...post("/v3/kv/deleterange", { key: b, prev_kv: true }, { key: b }, {}),
  ...post("/v3/lease/grant", { TTL: 60, ID: 77 }, { TTL: "60", ID: "77" }, { TTL: 9_000_000_001 }),
  ...post("/v3/kv/put", { key: a, value: a, lease: 77 }),
  ...post("/v3/kv/range", { key: a }),
  ...post("/v3/lease/timetolive", { ID: 78 }),
  ...post("/v3/kv/lease/leases", {}),
  ...post("/v3beta/lease/leases", {}),
  ...post("/v3/lease/keepalive", { ID: "77" }, '{"ID":77}\n{"ID":78}', ""),
  ...post("/v3/kv/lease/revoke", { ID: 77 }, { ID: 77 }),
  ...post("/v3/kv/range", { key: a }),
  ...post("/v3/kv/compaction", { revision: 3 }, { revision: 3 }, { revision: 5_000 }),
  ...post("/v3/kv/range", { key: a, revision: 2 }),
  ...[
    { key: a, range_end: z, start_revision: 4, prev_kv: true },
    { key: a, start_revision: "2" },
    { key: z, range_end: a },
  ].map((create_request, at) => ({
    path: "/v3/watch",
    body: { create_request },
    lines: at === 2 ? 1 : 2,
  })),
  ...post("/v3/cluster/member/remove", { ID: 5 }),
  { path: "/v3/maintenance/alarm", body: { action: "GET" }, hasMoreFields: true },
  ...post("/v3/maintenance/defragment", {}),
  ...post("/v3/maintenance/transfer-leadership", { targetID: 5 }),
  ...post("/v3/election/leader", { name: a }, {}),
  ...post("/v3/election/resign", {}),
  ...post("/v3/lock/unlock", { key: a }),
  ...post("/v3/auth/enable", {}),
  ...post("/v3/auth/authenticate", { name: "u", password: "p" }),
  ...post("/v3/auth/user/add", { name: "u", password: "p" }, { name: "u" }, {}),
  ...post("/v3/auth/user/get", { name: "u" }, { name: "nobody" }),
  ...post("/v3/auth/role/add", { name: "r" }, { name: "r" }),
  ...post(
    "/v3/auth/role/grant",
    { name: "r", perm: { permType: "READWRITE", key: a, range_end: z } },
    { name: "r", perm: { permType: 1, key: c } },
    { name: "nothing", perm: { key: c } },
  ),
  ...post("/v3/auth/role/get", { role: "r" }, { role: "nothing" }),
  ...post("/v3/auth/user/grant", { user: "u", role: "r" }, { user: "u", role: "nothing" }),
  ...post("/v3/auth/user/list", {}),
  ...post("/v3/auth/role/list", {}),
  ...post("/v3/auth/role/revoke", { role: "r", key: c }, { role: "r", key: c }),
  ...post("/v3/auth/user/revoke", { name: "u", role: "r" }, { name: "u", role: "r" }),
  ...post("/v3/auth/user/changepw", { name: "u", password: "q" }, { name: "nobody" }),
  ...post("/v3/auth/role/delete", { role: "r" }, { role: "r" }),
  ...post("/v3/auth/user/delete", { name: "u" }, { name: "u" }),
  { path: "/v3/kv/range", body: { key: a }, headers: { "grpc-timeout": "zz" } },
  { path: "/v3/kv/range", body: { key: a }, headers: { "content-type": "text/plain" } },
  { path: "/v3/kv/range", body: { key: a }, headers: { "grpc-metadata-hasleader": "true" } },
  { path: "/v3/kv/range", body: undefined, method: "GET" },
  { path: "/v3/kv/range", body: undefined, method: "HEAD" },
  { path: "/v3/kv/range", body: {}, method: "PUT" },
  { path: "/v3/kv/range", body: undefined, method: "OPTIONS" },
  ...post("/v3/kv/range/", {}),
  ...post("/v3/kv/nope", {}),
  ...post("/v3/", {}),
  ...post("/v3/kv/put", { key: a, value: Buffer.alloc(1_600_000).toString("base64") }),
  ...post("/v3/kv/put", { key: a, value: Buffer.alloc(2_200_000).toString("base64") }),
  ...wrong("/v3/kv/put", { key: a, value: Buffer.alloc(4_000_000).toString("base64") }),
];
