// @module-tag tls
// @module-tag leases
// @module-tag needs/processes

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { type RunningServer, startServer } from "../../../packages/server/src/lifecycle/server.ts";
import { IN_MEMORY } from "../../../packages/server/src/testing/running-member.ts";
import { CertificateAuthority } from "../../support/certificates.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { deno, missingOf, openssl } from "../../support/tools.ts";

vi.setConfig({ testTimeout: 60_000 });

const missing = missingOf([openssl]);

describe.skipIf(missing !== "")(`the standby thread${missing}`, () => {
  const program = join(import.meta.dirname, "worker-trust-program.ts");
  let authority: CertificateAuthority;
  let server: RunningServer;

  beforeAll(async () => {
    authority = await CertificateAuthority.create();
    const pair = await authority.issue("localhost", "127.0.0.1");
    server = await startServer({
      ...IN_MEMORY,
      listenClientUrls: ["https://127.0.0.1:0"],
      ...pair,
    });
  }, 60_000);
  afterAll(async () => {
    await server.close();
    await authority[Symbol.asyncDispose]();
  });

  async function run(use: string, trust: string) {
    const ca = authority.ca.certFile;
    const flags = trust.startsWith("--") ? [trust] : [];
    const env = {
      ...(flags.length > 0 && { SSL_CERT_FILE: ca }),
      ...(trust === "withdrawn" && { NODE_EXTRA_CA_CERTS: ca }),
    };
    const args = [...flags, program, server.clientUrls[0]!, use, trust, ca];
    await using command = new RunningCommand(process.execPath, args, { env });
    const { stdout, stderr } = await command.result(50_000);
    return { stdout, stderr, warnings: stderr.match(/CONCLAVE_KEEPALIVE_WORKER.*/g) ?? [] };
  }

  test.for([
    { use: "worker", trust: "set" },
    { use: "worker", trust: "--use-system-ca" },
    { use: "worker", trust: "--use-openssl-ca" },
    { use: "blocked", trust: "set" },
    { use: "blocked", trust: "--use-system-ca" },
  ])("trusts the CAs of its process: $use, $trust", async ({ use, trust }) => {
    const { stdout, stderr, warnings } = await run(use, trust);
    expect([stdout, warnings], stderr).toEqual(["kept\n", []]);
  });

  test.skipIf(!deno.present).for(["worker", "blocked"])(
    `needs no permission to read the CAs on Deno: %s${missingOf([deno])}`,
    async (use) => {
      const ca = authority.ca.certFile;
      const flags = ["--allow-net", "--allow-read", "--allow-env", "--allow-sys=hostname,osUptime"];
      const args = ["run", "--no-lock", ...flags, program, server.clientUrls[0]!, use, "", ca];
      const env = { DENO_CERT: ca, DENO_NO_UPDATE_CHECK: "1" };
      await using command = new RunningCommand(deno.path, args, { env });
      const { stdout, stderr } = await command.result(50_000);
      expect(stdout, stderr).toBe("kept\n");
    },
  );

  test("with a certificate in files, a client trusts a default CA that is added later", async () => {
    const added = join(import.meta.dirname, "added-ca-program.ts");
    const { certFile, keyFile } = await authority.issue("client");
    const args = [added, server.clientUrls[0]!, authority.ca.certFile, certFile, keyFile];
    await using command = new RunningCommand(process.execPath, args);
    const { stdout, stderr } = await command.result(50_000);
    expect(stdout, stderr).toBe("refused\nconnected\n");
  });

  test.for(["worker", "blocked"])(
    "does not trust a CA that its process has withdrawn: %s",
    async (use) => {
      const { stdout, stderr } = await run(use, "withdrawn");
      expect([stdout, stderr]).toEqual(["", expect.stringMatching(/was lost: stalled/)]);
    },
  );
});
