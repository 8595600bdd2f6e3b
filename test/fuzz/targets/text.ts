import { assert } from "@conclave/base";
import { fenceRevision } from "../../../packages/client/src/fencing/fence-token.ts";
import { durationMs } from "../../../packages/client/src/support/arguments/limits.ts";
import { parseInitialUsers } from "../../../packages/server/src/auth/initial-users-file.ts";
import { parseCommandLine } from "../../../packages/server/src/config/command-line.ts";
import { parseInitialCluster } from "../../../packages/server/src/config/initial-cluster.ts";
import { resolveServerConfig } from "../../../packages/server/src/config/resolve.ts";
import {
  addressProblemOf,
  parseCount,
  parseDuration,
  parseSize,
} from "../../../packages/server/src/config/typed-values.ts";
import {
  ConfigError,
  parseEndpointUrl,
  parseEtcdVersion,
} from "../../../packages/server/src/config/values.ts";
import { HostCheck } from "../../../packages/server/src/http/http-service.ts";
import type { FuzzTarget } from "../fuzzer.ts";
import { textInputs, textOf } from "../inputs.ts";

/** Text that users write: flags, environment variables, URLs, durations and tokens. */
export const textTargets: readonly FuzzTarget[] = [
  {
    name: "command line",
    corpus: textInputs(
      "--name\nm1\n--data-dir=/tmp/d\n--listen-client-urls=http://127.0.0.1:2379",
      "--heartbeat-interval=100\n--election-timeout\n1000\n--quota-backend-bytes=8589934592",
      "--initial-cluster=a=http://h:1,b=http://h:2\n--initial-cluster-state\nnew\n--log-level=warn",
    ),
    run: (input) => {
      const { options } = parseCommandLine(textOf(input).split("\n"), {});
      resolveServerConfig(options);
    },
    refusals: [ConfigError],
  },
  {
    name: "environment",
    corpus: textInputs("ETCD_NAME\nm1\nETCD_DATA_DIR\n/tmp/d", "ETCD_ELECTION_TIMEOUT\n1000"),
    run: (input) => {
      const words = textOf(input).split("\n");
      const pairs = words.flatMap((word, at) => (at % 2 === 0 ? [[word, words[at + 1]]] : []));
      parseCommandLine([], Object.fromEntries(pairs));
    },
    refusals: [ConfigError],
  },
  {
    name: "--initial-cluster",
    corpus: textInputs("m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380", "a=http://[::1]:1"),
    run: (input) => void parseInitialCluster(textOf(input)),
    refusals: [ConfigError],
  },
  {
    name: "--initial-users",
    corpus: textInputs("root,password-file=root\n# comment\napp,prefix=app/,no-password=true"),
    run: (input) => void parseInitialUsers(textOf(input)),
    refusals: [ConfigError],
  },
  {
    name: "endpoint URL",
    corpus: textInputs("http://127.0.0.1:2379", "https://[::1]:0", "unix:///tmp/s"),
    run: (input) => void parseEndpointUrl(textOf(input), "a flag"),
    refusals: [ConfigError],
  },
  {
    name: "duration flag",
    corpus: textInputs("1h30m", "100ms", "1.5s", "0"),
    run: (input) => void parseDuration(textOf(input)),
    refusals: [],
  },
  {
    name: "count, size and address",
    corpus: textInputs("1e3", "1_000", "1.5GiB", "http://010.0.0.5:2379"),
    run: (input) => {
      addressProblemOf(textOf(input));
      for (const parse of [parseCount, parseSize]) {
        assert(Number.isSafeInteger(parse(textOf(input)) ?? 0), "the result is a safe integer");
      }
    },
    refusals: [],
  },
  {
    name: "version to emulate",
    corpus: textInputs("3.6.14", "3.4.0"),
    run: (input) => void parseEtcdVersion(textOf(input), "a flag"),
    refusals: [ConfigError],
  },
  {
    name: "Host header",
    corpus: textInputs("localhost:2379", "[::1]:2379", "example.org."),
    run: (input) => {
      const isAllowed = new HostCheck([]).allows(Buffer.from(input).toString("latin1"));
      assert(typeof isAllowed === "boolean", "the result is a boolean");
    },
    refusals: [],
  },
  {
    name: "duration option",
    corpus: textInputs("10s", "1m", "2.5h", "100ms"),
    run: (input) => {
      const ms = durationMs(textOf(input) as "1s", "ttl");
      assert(ms >= 0 && Number.isFinite(ms), "a duration is a number of ms");
    },
    refusals: [RangeError, TypeError],
  },
  {
    name: "fence token",
    corpus: textInputs("0000000000000042", "7"),
    run: (input) => {
      assert(Number.isSafeInteger(fenceRevision(textOf(input))), "a fence is a safe integer");
    },
    refusals: [RangeError],
  },
];
