// @module-tag config
// @module-tag needs/node

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readSettings } from "../cli/read-settings.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import type { ReadSettings } from "./command-line.ts";
import { flags } from "./flags.ts";
import { CRITICAL_SETTINGS } from "./ignored-settings.ts";

interface Given {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly file?: string;
}

async function settingsOf({ args = [], env = {}, file }: Given): Promise<ReadSettings> {
  const path = join(await temporaryDirectory(), "member.yaml");
  if (file !== undefined) await writeFile(path, file);
  return readSettings(file === undefined ? args : ["--config-file", path, ...args], env);
}

const problemsOf = async (given: Given): Promise<string[]> =>
  (await settingsOf(given)).problems.map(({ message }) => message);

const TLS = "client-transport-security";

test.each<[string, Given]>([
  ["--initial-users", { file: "name: a", args: ["--initial-users=users"] }],
  ["--initial-user", { file: "name: a", args: ["--initial-user=users"] }],
  ["ETCD_DATA_DIR", { file: "name: a", env: { ETCD_DATA_DIR: "/data" } }],
  ["ETCD_INITIAL_USER", { file: "name: a", env: { ETCD_INITIAL_USER: "users" } }],
  ["ETCD_INITIAL_USER", { env: { ETCD_INITIAL_USER: "users" } }],
  ["ETCD_DATADIR", { env: { ETCD_DATADIR: "/data" } }],
  ["CONCLAVE_DATA_DIR", { env: { CONCLAVE_DATA_DIR: "/data" } }],
  ["ETCD_INITIAL_USERS", { args: ["--initial-users=a"], env: { ETCD_INITIAL_USERS: "b" } }],
  ["ETCD_TRUST_NETWORK", { args: ["--trust-network"], env: { ETCD_TRUST_NETWORK: "false" } }],
  ["--data-dir", { args: ["--data-dir=a", "--data-dir=b"] }],
  ["initial-user", { file: "initial-user: users" }],
  ["initialUsers", { file: "initialUsers: users" }],
  ["data-dir", { file: "data-dir: a\ndata-dir: b" }],
  ["data-dir", { file: "name: a\n---\ndata-dir: b" }],
  ["data-dir", { file: "etcd:\n  data-dir: b" }],
  ["trusted-ca-file", { file: "client-transport-securty:\n  trusted-ca-file: ca" }],
  ["trusted-ca-file", { file: `${TLS}:\n  trusted-ca-file: ca\n${TLS}:\n  cert-file: c` }],
  ["initial-users", { file: "peer-transport-security:\n  initial-users: users" }],
  ["has no settings", { file: "# nothing yet\n" }],
  ["has no settings", { file: "name:\ndata-dir:" }],
  ["--config-file", { args: ["--config-file="] }],
  ["initial-users", { file: "name: a\ninitial-users:" }],
  ["ETCD_INITIAL_USERS", { file: "ETCD_INITIAL_USERS: users" }],
  ["ETCD_DATADIR", { env: { ETCD_DATA_DIR: "/data", ETCD_DATADIR: "/real" } }],
  ["--peer-trusted-ca-file", { env: { ETCD_PEER_CA_FILE: "ca" } }],
  ["ETCD_TLS_MIN_VERSION", { file: "name: a", env: { ETCD_TLS_MIN_VERSION: "TLS1.3" } }],
  ["ETCD_CLIENT_CERT_IDENTITY", { file: "name: a", env: { ETCD_CLIENT_CERT_IDENTITY: "false" } }],
  ["ETCD_TRUSTED_NETWORK", { env: { ETCD_TRUSTED_NETWORK: "false" } }],
  ["ETCD_TRUST_NETWORK", { file: "trust-network: true", env: { ETCD_TRUST_NETWORK: "false" } }],
])("a member does not start if it would ignore %s: %j", async (named, given) => {
  expect(await problemsOf(given)).toEqual([expect.stringContaining(named)]);
});

test.each<Given>([
  { env: { ETCD_PORT: "tcp://10.0.0.1:2379", ETCD_SERVICE_HOST: "10.0.0.1", ETCD_VERSION: "3" } },
  { env: { CONCLAVE_PORT: "tcp://10.0.0.1:2379", CONCLAVE_CA: "pem", CONCLAVE_PASSWORD: "p" } },
  { env: { BITNAMI_ROOT_DIR: "/opt", ETCD_CONF_FILE: "/a", ETCD_SNAPSHOTS_DIR: "/b" } },
  { env: { ETCD_INITIAL_USER: "a", ETCD_INITIAL_USERS: "users" } },
  { file: "name: a", env: { ETCD_AUTH_TOKEN: "simple", ETCD_INITIAL_CLUSTER_STATE: "new" } },
  { args: ["--data-dir=b"], env: { ETCD_DATA_DIR: "/data" } },
  { args: ["--data-dir=a", "--data-dir=a", "--log-level=info", "--log-level=warn"] },
  { file: "data-dir: b", env: { ETCD_DATA_DIR: "/data", ETCD_FORCE_NEW_CLUSTER: "false" } },
  { file: "initial-users: users", args: ["--initial-users=users", "--log-level=warn"] },
  { file: "name: a\nlog-package-level: x\nlog-level: info\nlog-level: warn\n---\n" },
])("a member starts if nothing that protects or selects data is lost: %j", async (given) => {
  expect(await problemsOf(given)).toEqual([]);
});

test.each([true, false])("ETCD_TRUST_NETWORK=%s applies beside a file", async (trustNetwork) => {
  const settings = await settingsOf({
    file: "name: a",
    env: { ETCD_TRUST_NETWORK: `${trustNetwork}` },
  });
  expect(settings).toMatchObject({ options: { trustNetwork }, problems: [], warnings: [] });
});

test("every flag whose name suggests TLS or a file of credentials is critical", () => {
  const words = ["cert", "tls", "cipher", "-file"];
  const names = flags.map(({ name }) => name);
  const suggestive = names.filter((name) => words.some((word) => name.includes(word)));
  expect(suggestive).toContain("peer-key-file");
  expect(CRITICAL_SETTINGS).toEqual(expect.arrayContaining(suggestive));
});
