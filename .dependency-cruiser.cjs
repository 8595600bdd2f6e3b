/** The layers of docs/inside/architecture.md: each package, and those that it may import. */
const layers = {
  base: [],
  wire: ["base"],
  raft: ["base"],
  rpc: ["base"],
  console: [],
  "state-machine": ["base", "wire"],
  server: ["base", "wire", "raft", "rpc", "state-machine", "console"],
  client: ["base", "wire", "rpc"],
  testing: ["base", "wire", "raft", "rpc", "state-machine", "server", "client"],
};

/** The folders of the server that may import the SDK: they act as clients, or read its keys. */
const SDK_USERS = "^packages/server/src/(cli/client/|console/|discovery/)";

const layerRules = Object.entries(layers).map(([name, below]) => ({
  name: `layer-${name}`,
  comment: `packages/${name} may import only ${below.join(", ") || "nothing"}`,
  severity: "error",
  from: { path: `^packages/${name}/src`, pathNot: ["\\.test\\.ts$", SDK_USERS] },
  to: { path: `^packages/(?!(${[name, ...below].join("|")})/)` },
}));

/** These layers must be deterministic, so they import nothing from Node. */
const pure = ["base", "raft", "state-machine", "wire"].map((name) => ({
  name: `pure-${name}`,
  severity: "error",
  from: {
    path: `^packages/${name}/src`,
    pathNot: "(\\.test\\.ts|base/src/system-clock\\.ts)$",
  },
  to: { dependencyTypes: ["core"] },
}));

/**
 * The folders of a package, lowest first. A folder may import those in earlier rows, but not those
 * in its own row. A file that is listed by itself does not count as part of its folder. The server
 * lists everything; the files at the root of another package are not checked.
 */
const folders = {
  rpc: [["http2"], ["grpc"], ["client/routing"], ["client", "server"]],
  "state-machine": [["store"], ["auth", "mvcc"], ["watch"]],
  server: [
    ["bundle", "errors", "observe"],
    ["config"],
    ["storage/disk", "tls"],
    ["storage/level-files", "storage/log"],
    ["storage/state"],
    ["storage"],
    ["peer", "process"],
    ["member/requests", "member/resources"],
    ["member/member-options.ts"],
    ["member/state"],
    ["member/peers"],
    ["member/consensus"],
    ["member/health", "member/leases", "member/membership"],
    ["member/limits"],
    ["member/member.ts"],
    ["member/readiness"],
    ["auth", "backup", "offline", "reporting"],
    ["api", "bootstrap"],
    ["http"],
    ["gateway"],
    ["discovery", "surveys", "console/feed"],
    ["console/views"],
    ["console"],
    ["listeners"],
    ["lifecycle"],
    ["cli"],
    ["cli/client", "cli/init"],
    ["cli/command-words.ts", "cli/help.ts"],
    ["cli/command.ts"],
    ["cli/client-program.ts", "cli/program.ts"],
    ["cli.ts", "index.ts", "simulation.ts"],
    ["storage/testing"],
    ["testing"],
  ],
};

const TESTS = "\\.test\\.ts$";
const isFile = (entry) => entry.endsWith(".ts");

/** Matches the files of some folders of a package, without those of their subfolders. */
function patternOf(name, entries) {
  const listedFiles = folders[name].flat().filter(isFile).join("|");
  const files = entries.filter(isFile).join("|");
  const directories = entries.filter((entry) => !isFile(entry)).join("|");
  return `^packages/${name}/src/(${files}|(?!(${listedFiles})$)(${directories})/[^/]+)$`;
}

const folderRules = Object.entries(folders).flatMap(([name, rows]) =>
  rows.flatMap((row, at) => {
    const above = rows.slice(at + 1).flat();
    return row.map((entry) => ({
      name: `folder-${name}-${entry.replace(/\W/g, "-")}`,
      comment: `packages/${name}/src/${entry} may import only the folders that precede it in .dependency-cruiser.cjs`,
      severity: "error",
      from: { path: patternOf(name, [entry]), pathNot: TESTS },
      to: { path: patternOf(name, [...above, ...row.filter((other) => other !== entry)]) },
    }));
  }),
);

/**
 * The layers of the SDK (packages/client/src/README.md), and the order within some of them, lowest
 * first. No folder imports a later one.
 */
const sdkStacks = {
  "": "fencing support host lifecycle etcd ownership recipes fleets client.ts connect.ts integrations",
  "support/": "errors observe arguments async runtime",
  "etcd/": "transport kv watch session options.ts context.ts mirror admin",
  "ownership/": "mutex guarded-writes waiting holds acquisition",
  "recipes/": "elections locks transact barriers",
  "recipes/transact/": "attempt contention",
  "fleets/shards/": "group placement worker entities",
};

const inSdk = (parent, names) => `^packages/client/src/${parent}(${names.join("|")})(/|$)`;

const sdkRules = Object.entries(sdkStacks).flatMap(([parent, stack]) =>
  stack.split(" ").map((name, at, names) => ({
    name: `sdk-${parent}${name}`.replace(/\W/g, "-"),
    comment: "it may import only what precedes it in sdkStacks of .dependency-cruiser.cjs",
    severity: "error",
    from: { path: inSdk(parent, [name]), pathNot: TESTS },
    to: { path: inSdk(parent, [...names.slice(at + 1), "index.ts", "internal.ts", "testing"]) },
  })),
);

/** A new folder or loose file of the server fails, whether it imports, is imported, or neither. */
const unlisted = {
  path: "^packages/server/src/.+\\.ts$",
  pathNot: [TESTS, patternOf("server", folders.server.flat())],
};
const unlistedRules = [
  { from: unlisted, to: {} },
  { from: {}, to: unlisted },
  { from: { ...unlisted, orphan: true }, to: {} },
].map((rule, at) => ({
  name: `server-folder-not-listed-${at + 1}`,
  comment: "move the file into a folder, and list that folder in .dependency-cruiser.cjs",
  severity: "error",
  ...rule,
}));

module.exports = {
  forbidden: [
    { name: "no-circle", severity: "error", from: {}, to: { circular: true } },
    {
      name: "rpc-knows-only-sockets",
      severity: "error",
      // route.ts asks the system which loopback interface a socket is on, names.ts resolves host
      // names, pem.ts parses certificates, and on-demand.ts loads modules for all packages.
      from: {
        path: "^packages/rpc/src",
        pathNot: "(\\.test|http2/route|client/names|tls/pem|on-demand)\\.ts$",
      },
      to: { dependencyTypes: ["core"], pathNot: "^(node:)?(net|tls)$" },
    },
    {
      name: "not-resolvable",
      severity: "error",
      // The smoke test runs in a project that has installed the package.
      from: { pathNot: "^test/compat/published/smoke\\.mjs$" },
      to: { couldNotResolve: true },
    },
    {
      name: "reporting-only-through-its-view",
      comment:
        "code that only reports gets the member and its timers from reporting/member-view.ts",
      severity: "error",
      from: { path: "^packages/server/src/(console|discovery|gateway|surveys)/", pathNot: TESTS },
      to: {
        path: ["^packages/(server|raft)/", "^(node:)?timers"],
        pathNot: [
          "^packages/server/src/(console|discovery|surveys|reporting|gateway|config|observe)/",
          // These do not lead to a member.
          "^packages/server/src/(api/forced-removal|auth/bounded-map|http/(guarded-request|http-service))\\.ts$",
        ],
      },
    },
    {
      name: "sdk-tricks-only-in-host",
      comment: "below integrations/, only host/ may hook into V8 or use async context",
      severity: "error",
      from: {
        path: "^packages/client/src/",
        pathNot: [TESTS, inSdk("", ["host", "integrations"])],
      },
      to: { path: "^(node:)?(v8|vm|async_hooks)$" },
    },
    ...layerRules,
    ...sdkRules,
    ...pure,
    ...folderRules,
    ...unlistedRules,
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    // The packages of the shop and of the programs with drivers are installed only when they run.
    exclude: {
      path: [
        "(^|/)(dist|\\.cache)/",
        "^examples/ticket-shop/",
        "^test/compat/golden/releases/",
        "^test/compat/(postgresql|stores)/programs/",
      ],
    },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["conclave-source", "import", "require", "node", "default"],
    },
  },
};
