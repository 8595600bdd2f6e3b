// @module-tag console
// @module-tag needs/processes

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { CertificateAuthority } from "../../support/certificates.ts";
import { type Cut, CuttingProxy } from "../../support/cutting-proxy.ts";
import { freePorts } from "../../support/free-ports.ts";
import { RunningCommand, runCommand } from "../../support/run-command.ts";
import { chromium, etcdctl, missingOf, nginx, openssl } from "../../support/tools.ts";
import { browserOfSuite, openPage, signIn } from "./browser.ts";
import { startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 90_000;

/** Starts nginx with its default buffering. @returns its URL */
async function startNginx(target: string, settings: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "console-nginx-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const [port = 0] = await freePorts(1);
  const places = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
    .map((name) => `${name}_temp_path ${join(directory, name)};`)
    .join("\n");
  const file = join(directory, "nginx.conf");
  await writeFile(
    file,
    `daemon off; master_process off; pid ${join(directory, "pid")}; events {}
http { access_log off; ${places}
  server { listen 127.0.0.1:${port}; location / { proxy_pass ${target}; ${settings} } } }`,
  );
  const running = new RunningCommand(nginx.path, ["-e", join(directory, "log"), "-c", file]);
  onTestFinished(() => running[Symbol.asyncDispose]());
  const url = `http://127.0.0.1:${port}`;
  const isUp = async () => (await fetch(`${url}/health`)).ok;
  await expect.poll(() => isUp().catch(() => false), { timeout: 10_000 }).toBe(true);
  return url;
}

describe.skipIf(!chromium.present)(
  `the console with proxies, TLS and other clients${missingOf([chromium])}`,
  () => {
    const browser = browserOfSuite();

    test.skipIf(!nginx.present)(
      `events pass through nginx without delay, and a lock is released through it${missingOf([nginx])}`,
      async () => {
        const { url, client } = await startMember();
        const proxied = await startNginx(url, "proxy_set_header Host $http_host;");
        const page = await openPage(browser(), `${proxied}/ui/events`);
        await page.getByText("Live from m1").waitFor();
        for (const key of ["a/1", "a/2", "a/3"]) {
          await client.kv.put(key, "1");
          await page.getByRole("link", { name: key }).waitFor({ timeout: 3_000 });
        }
        const lock = await client.locks.acquire("held");
        await page.goto(`${proxied}/ui/locks?name=held`);
        await page.getByRole("button", { name: "Force release" }).click();
        await page.getByRole("dialog").getByRole("button", { name: "Force release" }).click();
        await page.getByText("This lock is free").waitFor();
        await expect.poll(() => lock.signal.aborted).toBe(true);
      },
      TIMEOUT_MS,
    );

    test.skipIf(!nginx.present)(
      `the manual's proxy gets the remedy from a member without users, and the console from one with users${missingOf([nginx])}`,
      async () => {
        const { url, client } = await startMember({ bcryptCost: 4 });
        const manual = await readFile(
          join(import.meta.dirname, "../../../docs/operate/console.md"),
          "utf8",
        );
        const proxied = await startNginx(url, manual.match(/proxy_set_header .*;/g)!.join(" "));
        const page = await openPage(browser(), `${proxied}/ui/keys`);
        await page.getByText("conclave auth enable").waitFor();
        await client.users.addRole("root");
        await client.users.add("root", "root");
        await client.users.grantRole("root", "root");
        await client.users.enableAuth();
        await page.reload();
        await signIn(page, "root");
        await page.getByText("Live from m1").waitFor();
      },
      TIMEOUT_MS,
    );

    test.skipIf(!nginx.present)(
      `a page behind a proxy that replaces the Host header shows the remedy${missingOf([nginx])}`,
      async () => {
        const { url, client } = await startMember();
        await using _lock = await client.locks.acquire("held");
        const page = await openPage(browser(), `${await startNginx(url, "")}/ui/locks?name=held`);
        await page.getByRole("button", { name: "Force release" }).click();
        await page.getByRole("dialog").getByRole("button", { name: "Force release" }).click();
        await page.getByRole("alert").getByText("proxy_set_header Host $http_host").waitFor();
      },
      TIMEOUT_MS,
    );

    test(
      "the events page detects a dead connection, and misses no event",
      async () => {
        const { url, client } = await startMember();
        await using network = await CuttingProxy.start(url.replace("http://", ""));
        const page = await openPage(browser(), `http://${network.endpoint}/ui/events`);
        await page.getByText("Live from m1").waitFor();
        await client.kv.put("before", "1");
        await page.getByRole("link", { name: "before" }).waitFor();
        // As after a laptop's sleep: the network dropped both connections without notifying either end.
        const hole: Cut = { direction: "down", afterBytes: 0, kind: "black-hole" };
        await new Promise<void>((resolve) => {
          network.arm(hole, resolve);
          void client.kv.put("asleep", "1");
        });
        await new Promise<void>((resolve) => network.arm(hole, resolve));
        await page.getByRole("link", { name: "asleep" }).waitFor({ timeout: 30_000 });
        await client.kv.put("awake", "1");
        await page.getByRole("link", { name: "awake" }).waitFor();
        expect(await page.getByRole("row").count()).toBe(4);
      },
      TIMEOUT_MS,
    );

    test.skipIf(!openssl.present)(
      `a user signs in over TLS and HTTP/2${missingOf([openssl])}`,
      async () => {
        await using authority = await CertificateAuthority.create();
        const files = await authority.issue("localhost", "127.0.0.1");
        const plain = "http://127.0.0.1:0";
        const { server, client } = await startMember({
          ...files,
          listenClientUrls: [plain, "https://127.0.0.1:0"],
          bcryptCost: 4,
        });
        await client.users.addRole("root");
        await client.users.add("root", "secret");
        await client.users.grantRole("root", "root");
        await client.users.enableAuth();
        const url = server.clientUrls.find((each) => each.startsWith("https:"));
        const page = await openPage(browser(), `${url}/ui/`);
        await page.getByRole("textbox", { name: "User" }).fill("root");
        await page.getByLabel("Password").fill("secret");
        await page.getByRole("button", { name: "Sign in" }).click();
        await page.getByText("Live from m1").waitFor();
        const protocol = await page.evaluate(
          "performance.getEntriesByType('navigation')[0].nextHopProtocol",
        );
        expect(protocol).toBe("h2");
      },
      TIMEOUT_MS,
    );

    test.skipIf(!etcdctl.present)(
      `totals and holders match etcdctl and the SDK within a second of a change${missingOf([etcdctl])}`,
      async () => {
        const { url, client } = await startMember();
        const ask = async (...args: string[]): Promise<string[]> => {
          const { stdout } = await runCommand(etcdctl.path, ["--endpoints", url, ...args]);
          return stdout.split("\n").filter((line) => line !== "");
        };
        const page = await openPage(browser(), `${url}/ui/`);
        const total = (name: string) =>
          page.locator(".total", { has: page.getByText(name, { exact: true }) }).locator("dd");
        await page.getByText("Live from m1").waitFor();
        for (let round = 1; round <= 3; round += 1) {
          await client.kv.put(`key/${round}`, "1");
          await client.leases.grant("1m");
          await client.locks.acquire(`lock/${round}`);
          await page.waitForTimeout(1_000); // The documented maximum delay.
          const shown = [await total("Keys").textContent(), await total("Leases").textContent()];
          const keys = await ask("get", "", "--prefix", "--keys-only");
          const [, ...leases] = await ask("lease", "list");
          expect(shown).toEqual([String(keys.length), String(leases.length)]);
          expect(await total("Locks held").textContent()).toBe(String(round));
        }
        const foreign = new RunningCommand(etcdctl.path, ["--endpoints", url, "lock", "foreign"]);
        onTestFinished(() => foreign[Symbol.asyncDispose]());
        await page.goto(`${url}/ui/locks?name=foreign`);
        const [key = ""] = await expect
          .poll(() => ask("get", "foreign/", "--prefix", "--keys-only"))
          .toHaveLength(1)
          .then(() => ask("get", "foreign/", "--prefix", "--keys-only"));
        await page.getByRole("region", { name: "Holder" }).getByText(key).waitFor();
      },
      TIMEOUT_MS,
    );
  },
);
