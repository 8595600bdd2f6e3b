// @module-tag tls
// @module-tag compatibility
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

/** Which clients a CA file admits. The reference is `openssl verify -partial_chain`. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startServer } from "@conclave/server";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const CA = "basicConstraints=critical,CA:true\nkeyUsage=keyCertSign";
const LEAF = "basicConstraints=CA:false\nsubjectAltName=IP:127.0.0.1";

/** The `openssl` of macOS is LibreSSL, which is not the library that Node uses. */
const hasOpenSsl = String(spawnSync("openssl", ["version"]).stdout).startsWith("OpenSSL");

describe.skipIf(!hasOpenSsl)("a CA file (needs OpenSSL)", () => {
  let cwd: string;
  let server: Awaited<ReturnType<typeof startServer>>;
  const read = (file: string): string => readFileSync(join(cwd, file), "utf8");
  const openssl = (line: string) =>
    execFileSync("openssl", line.split(" "), { cwd, stdio: "pipe" });

  function issue(name: string, by: string, extensions: string, days = 1): void {
    writeFileSync(join(cwd, "ext"), extensions);
    const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
    openssl(`req ${key} -subj /CN=${name} -out csr`);
    const signer =
      by === name ? `-signkey ${by}.key` : `-CA ${by} -CAkey ${by}.key -CAcreateserial`;
    openssl(`x509 -req -in csr ${signer} -days ${days} -extfile ext -out ${name}`);
  }

  beforeAll(async () => {
    cwd = mkdtempSync(join(tmpdir(), "conclave-ca-"));
    issue("root", "root", CA);
    issue("expired-root", "expired-root", CA, 0);
    issue("intermediate", "expired-root", CA);
    issue("expired-intermediate", "root", CA, 0);
    issue("expired-app", "root", LEAF, 0);
    for (const name of ["member", "app"]) issue(name, "root", LEAF);
    for (const by of ["intermediate", "expired-intermediate", "app"]) issue(`of-${by}`, by, LEAF);
    openssl("x509 -in root -addreject clientAuth -trustout -out rejected-root");
    openssl("x509 -in root -addtrust emailProtection -trustout -out email-root");
    openssl("x509 -in root -addtrust clientAuth -trustout -out trusted-root");
    writeFileSync(join(cwd, "bundle"), read("app"));
    server = await startServer({
      dataDirectory: join(cwd, "data"),
      logLevel: "fatal",
      listenClientUrls: ["https://127.0.0.1:0"],
      listenPeerUrls: ["http://127.0.0.1:0"],
      certFile: join(cwd, "member"),
      keyFile: join(cwd, "member.key"),
      trustedCaFile: join(cwd, "bundle"),
    });
  });
  afterAll(async () => {
    await server.close();
    rmSync(cwd, { recursive: true });
  });

  const isAdmitted = (name: string): Promise<boolean> =>
    new Promise((resolve) => {
      const options = {
        ca: read("root"),
        cert: read(name),
        key: read(`${name}.key`),
        agent: false,
      };
      const request = get(`${server.clientUrls[0]}/version`, options);
      request.on("response", (response) => resolve(response.resume().statusCode === 200));
      request.on("error", () => resolve(false));
    });

  test("with a client's own certificate admits it from the start", async () => {
    expect(await isAdmitted("app")).toBe(true);
  });

  test("with a root and a client's certificate does not make that client a CA", async () => {
    issue("signer", "root", "keyUsage=digitalSignature,keyCertSign");
    issue("of-signer", "signer", LEAF);
    writeFileSync(join(cwd, "bundle"), read("root") + read("signer"));
    expect([await isAdmitted("signer"), await isAdmitted("of-signer")]).toEqual([true, false]);
  });

  test.each([
    [["expired-root", "intermediate"], "of-intermediate", true],
    [["app"], "app", true],
    [["app"], "member", false],
    [["app"], "of-app", false],
    [["trusted-root"], "app", true],
    [["rejected-root"], "app", false],
    [["email-root"], "app", false],
    [["root", "expired-intermediate"], "of-expired-intermediate", false],
    [["expired-app"], "expired-app", false],
  ])("with %j admits %s: %s", async (bundle, client, expected) => {
    writeFileSync(join(cwd, "bundle"), bundle.map(read).join(""));
    const verify = `verify -partial_chain -purpose sslclient -CAfile bundle ${client}`.split(" ");
    // A certificate for 0 days may last until the end of its second.
    const isValid = () => spawnSync("openssl", verify, { cwd }).status === 0;
    await expect.poll(isValid, { timeout: 30_000 }).toBe(expected);
    expect(await isAdmitted(client)).toBe(expected);
  });
});
