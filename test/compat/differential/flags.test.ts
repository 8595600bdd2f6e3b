// @module-tag config
// @module-tag compatibility
// @module-tag needs/cores

import { describe, expect, test } from "vitest";
import { parseCommandLine } from "../../../packages/server/src/config/command-line.ts";
import { resolveServerConfig } from "../../../packages/server/src/config/resolve.ts";
import { ETCD_FLAGS } from "../../../packages/server/src/testing/etcd-flags.ts";
import { runCommand } from "../../support/run-command.ts";
import { etcdServer, missingOf } from "../../support/tools.ts";

const missing = missingOf([etcdServer]);

/** With `--version`, etcd parses all flags and exits without starting. */
const etcdAccepts = async (flag: string): Promise<boolean> =>
  (await runCommand(etcdServer.path, [flag, "--version"])).code === 0;

function conclaveAccepts(flag: string): boolean {
  try {
    resolveServerConfig(parseCommandLine([flag], {}).options);
    return true;
  } catch {
    return false;
  }
}

const NUMBERS = ["5000", "0x1388", "011610", "0b1001110001000", "0o11610", "5_000", "", " 5000"];
const INVALID_NUMBERS = ["1e3", "5.0", "09", "0x", "5x", "_5000", "5__000"];
const DURATIONS = [
  "5s",
  "1h30m",
  ".5m",
  "5.s",
  "1m0.5s",
  "6000ms",
  "6000000µs",
  "+5s",
  "5",
  "5 s",
  "s",
];
const SWITCHES = ["1", "t", "T", "TRUE", "true", "True", "0", "f", "F", "FALSE", "false", "False"];
const INVALID_SWITCHES = ["yes", "on", "tRUE", "2", ""];

const VALUES: readonly (readonly [flag: string, values: readonly string[]])[] = [
  ["election-timeout", [...NUMBERS, ...INVALID_NUMBERS, "5k"]],
  ["quota-backend-bytes", [...NUMBERS, ...INVALID_NUMBERS, "-1", "+7"]],
  ["grpc-keepalive-timeout", DURATIONS],
  ["pre-vote", [...SWITCHES, ...INVALID_SWITCHES]],
  ["strict-reconfig-check", [...SWITCHES, ...INVALID_SWITCHES]],
  ["initial-cluster-state", ["new", "existing", "New", "old"]],
  [
    "listen-peer-urls",
    ["http://127.0.0.1:1", "http://127.0.0.1:1/", "127.0.0.1:1", "http://127.0.0.1"],
  ],
  [
    "listen-metrics-urls",
    ["http://127.0.0.1:1,http://127.0.0.1:2", "http://127.0.0.1:1, http://127.0.0.1:2"],
  ],
];

describe.skipIf(missing !== "")(`flag parsing, compared with etcd${missing}`, () => {
  test.each(VALUES)(
    "--%s accepts exactly the values that etcd accepts",
    async (flag, values) => {
      const written = values.map((value) => `--${flag}=${value}`);
      const taken = await Promise.all(written.map(etcdAccepts));
      const ofEtcd = written.map((each, at) => [each, taken[at]]);
      expect(written.map((each) => [each, conclaveAccepts(each)])).toEqual(ofEtcd);
    },
    60_000,
  );

  test("a size may also have a unit, which etcd refuses", async () => {
    const flag = "--quota-backend-bytes=5k";
    expect([conclaveAccepts(flag), await etcdAccepts(flag)]).toEqual([true, false]);
  });

  test("every flag in the installed etcd's help is recognized", async () => {
    const { stdout, stderr } = await runCommand(etcdServer.path, ["--help"]);
    const names = [...`${stdout}${stderr}`.matchAll(/^ {2}--([a-z0-9-]+)/gm)].map(
      ([, name]) => name,
    );
    const known = new Set(["version", ...ETCD_FLAGS.map(({ name }) => name)]);
    expect(names.length).toBeGreaterThan(70);
    expect(names.filter((name) => !known.has(name!))).toEqual([]);
  });
});
