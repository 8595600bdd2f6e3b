// @module-tag tls
// @module-tag cli
// @module-tag needs/node
// @module-tag slow

import { X509Certificate } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ProcessHost } from "../process/process-host.ts";
import { runCertsCommand } from "./certs-command.ts";

/** A directory with a CA and a certificate for m1. */
async function withAuthority() {
  const directory = await mkdtemp(join(tmpdir(), "conclave-certs-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const errors: string[] = [];
  const certs = (names: readonly string[], overrides: Partial<ProcessHost> = {}) => {
    const printError = (text: string) => void errors.push(text);
    const host = { printLine: () => {}, onStopSignal: () => {}, printError, ...overrides };
    return runCertsCommand(host as ProcessHost, [directory, ...names]);
  };
  expect(await certs(["m1"])).toBe(0);
  return { directory, errors, certs };
}

test.each([".key", ".crt"])(
  "an authority whose %s is kept elsewhere is not replaced",
  async (gone) => {
    const { directory, errors, certs } = await withAuthority();
    const kept = join(directory, gone === ".key" ? "ca.crt" : "ca.key");
    const before = await readFile(kept, "utf8");
    await rm(join(directory, `ca${gone}`));
    expect(await certs(["m2"])).toBe(1);
    expect(errors.join()).toContain(`but ${join(directory, "ca")}${gone} is missing`);
    expect(await readFile(kept, "utf8")).toBe(before);
  },
);

test.each(["empty", "that of another key"])("a CA is refused if ca.crt is %s", async (damage) => {
  const { directory, errors, certs } = await withAuthority();
  const text = damage === "empty" ? "" : await readFile(join(directory, "m1.crt"));
  await writeFile(join(directory, "ca.crt"), text);
  expect(await certs(["m2"])).toBe(1);
  expect(errors.join()).toMatch(/are not a PEM certificate and its .* to create a new CA/);
  expect(await readdir(directory)).not.toContain("m2.crt");
});

test("a signal stops certs after a complete pair", async () => {
  const { directory, certs } = await withAuthority();
  let stop = (_signal: string): void => {};
  const onStopSignal = (callback: typeof stop): void => {
    stop = callback;
  };
  expect(await certs(["m2", "m3"], { onStopSignal, printLine: () => stop("SIGINT") })).toBe(130);
  const written = (await readdir(directory)).filter((name) => /^m[23]/.test(name));
  expect(written.sort()).toEqual(["m2.crt", "m2.key"]);
});

test.each([
  ["127.0.0.2:2379", "IP Address:127.0.0.2"],
  ["https://db.example:2379/", "DNS:db.example"],
  ["[fd00::2]:2379", "IP Address:FD00:0:0:0:0:0:0:2"],
  ["fd00::2", "IP Address:FD00:0:0:0:0:0:0:2"],
  ["*.example.org", "DNS:*.example.org"],
])("the certificate for %s names %s", async (address, name) => {
  const { directory, certs } = await withAuthority();
  expect(await certs([`m2=${address}`])).toBe(0);
  const { subjectAltName } = new X509Certificate(await readFile(join(directory, "m2.crt")));
  expect(subjectAltName?.split(", ")[0]).toBe(name);
});

test.each([
  { afterDays: 3_000, validity: "valid for 365 days", warnings: 0 },
  { afterDays: 3_400, validity: "valid until the CA expires on", warnings: 1 },
  { afterDays: 3_651, validity: "not valid, because the CA has expired", warnings: 1 },
])("after $afterDays days of the CA, a new certificate is $validity", async (row) => {
  const { errors, certs } = await withAuthority();
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + row.afterDays * 86_400_000 });
  onTestFinished(() => void vi.useRealTimers());
  const printLine = vi.fn();
  expect(await certs(["m1"], { printLine })).toBe(0);
  expect(printLine).toHaveBeenCalledWith(expect.stringContaining(row.validity));
  expect(errors).toHaveLength(row.warnings);
});
