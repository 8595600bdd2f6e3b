// @module-tag membership
// @module-tag cli
// @module-tag needs/processes

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hashSync } from "bcryptjs";
import { expect, test, vi } from "vitest";
import { freePorts } from "../../../../../test/support/free-ports.ts";
import { version } from "../../../package.json";
import { temporaryDirectory } from "../../storage/testing/directory-run.ts";
import { clusterOf } from "../../testing/restorable-cluster.ts";
import { runConclave } from "../../testing/run-conclave.ts";
import { runningMember } from "../../testing/running-member.ts";
import { createAuthority, issueCertificate } from "../../tls/issue-certificate.ts";

vi.setConfig({ testTimeout: 120_000 });

test("status shows the release and what to fix, and still exits with 0", async () => {
  const directory = await temporaryDirectory();
  const authority = await createAuthority({ commonName: "test", days: 30 });
  const own = await issueCertificate(authority, { commonName: "m", hosts: ["127.0.0.1"], days: 3 });
  const files = { ca: authority.cert, ...own };
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  const { server } = await runningMember({
    listenClientUrls: ["https://127.0.0.1:0"],
    advertiseClientUrls: ["https://store.example:2379"],
    certFile: join(directory, "cert"),
    keyFile: join(directory, "key"),
  });
  const status = [
    "status",
    "--endpoints",
    server.clientUrls[0]!,
    "--cacert",
    join(directory, "ca"),
  ];
  const warnings = [
    "any program that reaches https://store.example:2379",
    "no queried member makes backups",
    "for clients expires within 3 d",
  ].map((text) => expect.stringContaining(text));

  const { code, output, errors } = await runConclave(...status);
  expect([code, errors.trim().split("\n")]).toEqual([0, warnings]);
  expect(output).toMatch(
    new RegExp(`^ENDPOINT.*\n.* 3\\.6\\.\\d+\\+conclave\\.${version} .* ok\n$`),
  );
  expect(JSON.parse((await runConclave(...status, "-w", "json")).output)).toMatchObject([
    {
      version: expect.stringMatching(/^3\.6\.\d+$/),
      conclaveVersion: version,
      errors: [],
      warnings,
    },
  ]);
});

test("status says that the cluster has no leader only if no member reports one", async () => {
  const { server } = await runningMember();
  // It waits for a majority to create its users, and refuses every call until then.
  const initialUsers = join(await temporaryDirectory(), "users");
  await writeFile(initialUsers, `root,password-hash=${hashSync("secret", 4)}\n`);
  const waiting = await clusterOf(3, { initialUsers }, []);
  await waiting.launch(0);
  const status = (...urls: readonly string[]) => runConclave("status", "--endpoints", urls.join());
  const [alone, beside] = await Promise.all([
    status(waiting.clientUrl(0)),
    status(server.clientUrls[0]!, waiting.clientUrl(0)),
  ]);
  expect(alone).toMatchObject({
    code: 1,
    output: expect.stringContaining("cluster has no leader"),
  });
  expect(beside.code).toBe(1);
  expect(beside.output).toMatch(/ leader .* ok\n.* no leader at this member, .*cause\n$/);
});

test("status fails if its endpoints belong to different clusters, even with the same cluster ID", async () => {
  const servers = await Promise.all([runningMember(), runningMember()]);
  const urls = servers.map(({ server }) => server.clientUrls[0]!);
  const json = await runConclave("status", "--endpoints", urls.join(), "-w", "json");
  const [first, second] = JSON.parse(json.output);
  expect(first.clusterId).toBe(second.clusterId);
  for (const flags of [[], ["--cluster"]]) {
    const { code, output } = await runConclave("status", "--endpoints", urls.join(), ...flags);
    expect(code).toBe(1);
    for (const url of urls) expect(output).toContain(`a different cluster from ${url}`);
  }
});

test("member add warns if the new member cannot reach a loopback peer URL", async () => {
  const { server } = await runningMember();
  const endpoints = ["--endpoints", server.clientUrls[0]!];
  // Only the text of a URL counts. This one leads to a reserved port on loopback, so the test sends nothing to a network.
  const url = `http://127.1:${await freePorts(1)}`;
  const add = ["member", "add", "m2", "--learner", "--peer-urls", url];
  expect(await runConclave(...add, ...endpoints)).toMatchObject({
    code: 0,
    errors: expect.stringContaining("cannot reach the peer URL http://127.0.0.1:"),
  });
});
