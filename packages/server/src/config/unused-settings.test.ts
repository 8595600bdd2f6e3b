// @module-tag config
// @module-tag needs/node

import { expect, test } from "vitest";
import { parseCommandLine } from "./command-line.ts";
import { resolveServerConfig } from "./resolve.ts";
import { unusedSettingsOf } from "./unused-settings.ts";

function warningsOf(line: string, environment = {}): readonly string[] {
  const { options, labels } = parseCommandLine(line.split(" ").filter(Boolean), environment);
  return unusedSettingsOf(options, resolveServerConfig(options), labels);
}

const BACKUPS = "--snapshot-dir=backups --snapshot-schedule=1h";
const HTTPS = "--listen-client-urls=https://127.0.0.1:2379";
const PAIR = "--cert-file=a --key-file=b";
const PEER_FILES = "--peer-cert-file=a --peer-key-file=b";
const PEER_HTTPS = "--listen-peer-urls=https://127.0.0.1:2380";
const PEER_PAIR = `${PEER_FILES} ${PEER_HTTPS}`;

test.each([
  ["--snapshot-keep=3", "", BACKUPS],
  ["--auto-compaction-mode=revision", "", "--auto-compaction-retention=1000"],
  ["--auth-token-ttl=60", "--auth-token=jwt,sign-method=HS256,priv-key=a", ""],
  ['--log-rotation-config-json={"maxsize":1}', "", "--enable-log-rotation --log-outputs=a.log"],
  ["--cors=*", "--enable-grpc-gateway=false", ""],
  ["--auto-tls", `${HTTPS} ${PAIR}`, HTTPS],
  ["--peer-auto-tls", PEER_PAIR, PEER_HTTPS],
  ["--peer-auto-tls", "", PEER_HTTPS],
  [PEER_FILES, "", PEER_HTTPS],
  ["--tls-min-version=TLS1.3", "", PEER_PAIR],
  ["--tls-max-version=TLS1.2", "", `${HTTPS} ${PAIR}`],
  ["--cipher-suites=TLS_AES_128_GCM_SHA256", "", `${HTTPS} ${PAIR}`],
  ["--trusted-ca-file=c", `${PAIR} ${HTTPS},http://127.0.0.1:2381`, `${PAIR} ${HTTPS}`],
  ["--peer-trusted-ca-file=c", PEER_FILES, PEER_PAIR],
])("%s is named beside %j, but not beside %j", (flag, unused, used) => {
  const named = expect.stringMatching(`^${flag.split("=")[0]} (is ignored|has no effect)`);
  expect(warningsOf(`${flag} ${unused}`)).toEqual([named]);
  expect(warningsOf(`${flag} ${used}`)).toEqual([]);
});

test.each([
  "--auto-tls",
  PAIR,
  "--peer-auto-tls --peer-trusted-ca-file=c",
  "--refuse-empty-cluster",
])("%s is refused", (flags) =>
  expect(() => warningsOf(flags)).toThrow(/https URL|peer CA|removed in 2\.0/),
);

test("a setting is named as it was given, and default values are not reported", () => {
  const defaults =
    "--auth-token-ttl=300 --tls-min-version=TLS1.2 --auto-tls=false --cipher-suites=";
  expect(warningsOf(defaults, { ETCD_SNAPSHOT_KEEP: "3" })).toEqual([
    expect.stringMatching(/^ETCD_SNAPSHOT_KEEP is ignored: no backups/),
  ]);
});
