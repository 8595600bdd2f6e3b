/** Whether this is `npm test`, which runs each suite on one shared Conclave member, rather than `npm run test:all`. */
export const isQuick: boolean = process.env.CONCLAVE_QUICK === "1";

/** The contract tests of the SDK and the server that `npm test` runs. They use the members of `quick-servers.ts`, and need only Node and git. */
export const QUICK_CONTRACT: readonly string[] = [
  "test/contract/{client,etcd,http}/**/*.test.ts",
  "test/support/*.test.ts",
  "examples/**/*.test.ts",
];

/** Contract tests that only `npm run test:all` runs, with the reason. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  "examples/deploy/deploy.test.ts": "building an image takes a minute",
  "test/contract/client/failure-modes/23-token-expiry.test.ts":
    "requires etcd, which checks tokens more often",
};

export const NOT_IN_QUICK_CONTRACT: readonly string[] = Object.keys(LEFT_OUT);
