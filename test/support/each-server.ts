import { afterAll, beforeAll, beforeEach, describe, TestRunner } from "vitest";
import { QUICK } from "../../scripts/suites.ts";
import type { ServerKind } from "./member-process.ts";
import { type ClusterOptions, ProcessCluster } from "./process-cluster.ts";
import { isBesideQuick, isQuick } from "./quick.ts";
import { quickServer } from "./quick-servers.ts";
import { conclaveServer, etcdServer, missingOf, type Tool } from "./tools.ts";

export interface EachServerOptions {
  /** Tools that the suite requires in addition to the server. */
  readonly needs?: readonly Tool[];
  /** Default: both. */
  readonly kinds?: readonly ServerKind[];
  /** Default: one member and three, and one for etcd, which only shows that the test is right. A quick run uses only the first size. */
  readonly sizes?: readonly (1 | 3)[];
  /** Gives the suite its own server even in a quick run, for example to stop members. Default: true if there are flags. */
  readonly hasOwnServer?: boolean;
  readonly flags?: ClusterOptions["flags"];
  /** Excludes a slow suite from quick runs. */
  readonly isLong?: boolean;
}

/** The server that a suite runs against. */
export interface ServerUnderTest {
  readonly kind: ServerKind;
  readonly size: 1 | 3;
  /** The running deployment. Only valid inside tests and hooks. */
  readonly deployment: ProcessCluster;
  /** A key prefix that no other call of this function returned: `<word><n>/`. */
  prefix(word: string): string;
}

const servers: Record<ServerKind, Tool> = { conclave: conclaveServer, etcd: etcdServer };
/** The default server kinds. */
export const serverKinds: readonly ServerKind[] = isQuick ? ["conclave"] : ["conclave", "etcd"];
const DEFAULT_SIZES = { conclave: [1, 3], etcd: [1] } as const;
const START_TIMEOUT_MS = 60_000;

/** Whether the quick suite runs the first size. It follows from the tags of the current file. */
function isInQuickSuite(kind: ServerKind, { isLong, needs = [] }: EachServerOptions): boolean {
  if (kind !== "conclave" || isLong || needs.length > 0) return false;
  const { name, tags = [] } = TestRunner.getCurrentSuite().file;
  return QUICK.selects({ path: name, tags });
}

/**
 * Runs a suite against each kind of server in each size. A server starts without keys and is shared by the suite's tests, so each test must
 * use its own key prefix. If a tool is missing, the suite is skipped and its title names the tool. The members' logs are printed when a test
 * fails.
 */
export function describeEachServer(
  area: string,
  suite: (server: ServerUnderTest) => void,
  options: EachServerOptions = {},
): void {
  const { kinds = serverKinds, flags = [], isLong = false } = options;
  if (isQuick && isLong) return;
  for (const kind of kinds) {
    const missing = missingOf([servers[kind], ...(options.needs ?? [])]);
    const sizes = options.sizes ?? DEFAULT_SIZES[kind];
    const skipped = isBesideQuick && isInQuickSuite(kind, options) ? 1 : 0;
    for (const size of isQuick ? sizes.slice(0, 1) : sizes.slice(skipped)) {
      const hasOwnServer = !isQuick || size > 1 || (options.hasOwnServer ?? flags.length > 0);
      const title = `${area}, against ${kind} with ${size === 1 ? "one member" : "three members"}`;
      describe.skipIf(missing !== "")(`${title}${missing}`, () => {
        let running: ProcessCluster | undefined;
        let prefixes = 0;
        beforeAll(async () => {
          running = hasOwnServer
            ? await ProcessCluster.start({ kind, members: size, flags })
            : await quickServer();
        }, START_TIMEOUT_MS);
        afterAll(async () => {
          if (hasOwnServer) await running?.[Symbol.asyncDispose]();
        });
        beforeEach((context) => {
          context.onTestFailed(() => {
            if (running !== undefined) console.error(running.logTail());
          });
        });
        suite({
          kind,
          size,
          get deployment() {
            if (running === undefined) throw new Error("the server has not been started");
            return running;
          },
          prefix: (word) => `${word}${++prefixes}/`,
        });
      });
    }
  }
}
