/** Whether this is `npm test`, which runs each suite on one shared Conclave member, rather than `npm run test:all`. */
export const isQuick: boolean = process.env.CONCLAVE_QUICK === "1";

/** The contract tests of the SDK and the server that `npm test` runs. They use the members of `quick-servers.ts`, and need only Node and git. */
export const QUICK_CONTRACT: readonly string[] = [
  "test/{client,conformance,failure-modes,support}/**/*.test.ts",
  "examples/**/*.test.ts",
];

/** Contract tests that only `npm run test:all` runs, with the reason. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  "test/conformance/million.test.ts": "a million keys take a minute",
  "test/conformance/durability.test.ts":
    "nine restarts of three members take a minute; restart.test.ts covers one member",
  "test/conformance/etcdctl-*.test.ts": "the grpc-* tests cover the same behavior",
  "test/conformance/curl.test.ts": "requires curl",
  "test/conformance/patroni.test.ts": "requires Patroni and PostgreSQL, and takes a minute",
  "test/conformance/python-*.test.ts": "requires Python and its client libraries",
  "examples/deploy/deploy.test.ts": "building an image takes a minute",
  "test/client/entries.test.ts": "runs the TypeScript compiler on the built package",
  "test/client/queue-culprit.test.ts": "takes six seconds of CPU time for simulated crashes",
  "test/client/{barrier,once}-model.test.ts": "simulate hours of faults, and a month of use",
  "test/client/limiter-progress.test.ts": "simulates minutes of steady calls, and a month of use",
  "test/client/election-priority.test.ts": "waits five seconds for a blocked transfer",
  "test/client/shards*.test.ts": "simulate hours of faults, and start worker processes",
  "test/client/{bad-member,outage-limits}.test.ts": "simulate minutes of faults under many clients",
  "test/client/waits.test.ts": "simulates a dozen outages of two minutes",
  "test/client/{fleet,restore}.test.ts": "simulate a large fleet, and restore real servers",
  "test/client/queue-limits.test.ts": "adds twenty thousand jobs",
  "test/client/queue-worker.test.ts": "starts a server with users",
  "test/client/auth.test.ts": "waits for tokens to expire; auth-service.test.ts covers the rules",
  "test/failure-modes/23-token-expiry.test.ts": "requires etcd, which checks tokens more often",
};

export const NOT_IN_QUICK_CONTRACT: readonly string[] = Object.keys(LEFT_OUT);
