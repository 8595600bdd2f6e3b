/** Whether this is `npm test`, which runs each suite on one running member of Conclave, and not `npm run test:all`. */
export const isQuick: boolean = process.env.CONCLAVE_QUICK === "1";

/** The contract of SDK and server, as `npm test` runs it: on running members of Conclave (`quick-servers.ts`), with Node and git alone. */
export const QUICK_CONTRACT: readonly string[] = [
  "test/{client,conformance,failure-modes,support}/**/*.test.ts",
  "examples/**/*.test.ts",
];

/** What of it only `npm run test:all` runs, and why. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  "test/conformance/million.test.ts": "a million keys take a minute",
  "test/conformance/durability.test.ts":
    "nine restarts of three members take a minute; restart.test.ts has the same of one",
  "test/conformance/etcdctl-*.test.ts": "what they say of behaviour, the tests named grpc-* say",
  "test/conformance/curl.test.ts": "takes curl",
  "test/conformance/patroni.test.ts": "takes Patroni and PostgreSQL, and a minute",
  "test/conformance/python-*.test.ts": "takes Python and libraries for it",
  "examples/deploy/deploy.test.ts": "an image takes a minute to make",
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
  "test/client/auth.test.ts": "waits for tokens to end; auth-service.test.ts has the rules",
  "test/failure-modes/23-token-expiry.test.ts": "takes etcd, which checks more often",
};

export const NOT_IN_QUICK_CONTRACT: readonly string[] = Object.keys(LEFT_OUT);
