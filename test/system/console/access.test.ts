// @module-tag auth
// @module-tag console
// @module-tag needs/processes

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { startServer } from "@conclave/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { chromium, missingOf } from "../../support/tools.ts";
import {
  accessibilityProblems,
  browserOfSuite,
  isCurrentTabHidden,
  openPage,
  takeScreenshots,
} from "./browser.ts";
import { addEntry, at, startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 90_000;

describe.skipIf(!chromium.present)(`access to the console${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "a user signs in, sees what its roles permit, and signs out",
    async () => {
      const { url, client } = await startMember({ bcryptCost: 4 });
      const { users, kv } = client;
      await kv.put("bank/vault", "1");
      await kv.put("shop/till", "1");
      // Their leases must outlast this client, which cannot renew any once authentication is enabled.
      await addEntry(client, "bank/audit", at("bank-1", 7, "audit", 60));
      await addEntry(client, "shop/orders", at("shop-1", 8, "ship", 60));
      await users.addRole("root");
      await users.addRole("shop");
      await users.grantPermission("shop", "readwrite", { prefix: "shop/" });
      for (const name of ["root", "shop"]) {
        await users.add(name, `${name}-password`);
        await users.grantRole(name, name);
      }
      await users.setLimits("shop", { leases: 20 });
      const page = await openPage(browser(), `${url}/ui/locks`);
      await page.getByRole("link", { name: "bank/audit" }).waitFor();
      await users.enableAuth();
      const signIn = async (name: string, password: string) => {
        await page.getByRole("textbox", { name: "User" }).fill(name);
        await page.getByLabel("Password").fill(password);
        await page.getByRole("button", { name: "Sign in" }).click();
      };
      await signIn("shop", "wrong");
      await page.getByRole("alert").waitFor();
      await takeScreenshots(page, "sign-in");
      expect(await accessibilityProblems(page)).toEqual([]);
      await signIn("shop", "shop-password");
      await page.getByRole("link", { name: "shop/orders" }).waitFor();
      expect(await page.getByRole("link", { name: "bank/audit" }).count()).toBe(0);
      expect(await page.evaluate("document.cookie")).toBe("");
      await page.getByRole("link", { name: "Keys" }).click();
      await page.getByText("You can read: shop/…").waitFor();
      await page.getByRole("button", { name: "Sign out" }).click();
      await signIn("root", "root-password");
      await page.getByRole("link", { name: "Members" }).click();
      await page.getByText("read and write shop/…").waitFor();
      await page.getByText("0 of 20 leases").waitFor();
      await takeScreenshots(page, "members");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "the current tab is on a phone's screen after a sign-in",
    async () => {
      const { url, client } = await startMember({ bcryptCost: 4 });
      await client.users.addRole("root");
      await client.users.add("root", "root-password");
      await client.users.grantRole("root", "root");
      await client.users.enableAuth();
      const page = await openPage(browser(), `${url}/ui/events`);
      await page.setViewportSize({ width: 390, height: 800 });
      await page.getByRole("textbox", { name: "User" }).fill("root");
      await page.getByLabel("Password").fill("root-password");
      await page.getByRole("button", { name: "Sign in" }).click();
      await page.getByRole("link", { name: "Events" }).waitFor();
      await expect.poll(() => isCurrentTabHidden(page), { timeout: 10_000 }).toBe(false);
    },
    TIMEOUT_MS,
  );

  test(
    "a page catches up after its member restarts",
    async () => {
      const [port = 0] = await freePorts(1);
      const dataDirectory = await mkdtemp(join(tmpdir(), "console-data-"));
      onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
      const options = {
        name: "m1",
        dataDirectory,
        listenClientUrls: [`http://127.0.0.1:${port}`],
        listenPeerUrls: ["http://127.0.0.1:0"],
      };
      const url = `http://127.0.0.1:${port}`;
      const first = await startServer(options);
      const write = async (key: string) => {
        await using client = await connect(url);
        await client.kv.put(key, "1");
      };
      await write("a/1");
      const page = await openPage(browser(), `${url}/ui/keys?flat=true`);
      await page.getByRole("link", { name: "a/1" }).waitFor();
      const events = await openPage(browser(), `${url}/ui/events`);
      await events.getByText("Live from m1").waitFor();
      await write("a/2");
      await events.getByRole("row", { name: "a/2" }).waitFor();
      await first.close();
      await events.getByText("Disconnected").waitFor();
      const second = await startServer(options);
      onTestFinished(() => second.close());
      await write("a/3");
      for (const each of [page, events]) {
        await each.bringToFront();
        await each.getByRole("link", { name: "a/3" }).waitFor();
        await each.getByText("Live from m1").waitFor();
      }
      expect(await events.getByRole("link", { name: "a/2" }).count()).toBe(1);
    },
    TIMEOUT_MS,
  );

  test(
    "a user transfers the leadership, and every member's page shows it",
    async () => {
      await using cluster = await ProcessCluster.start({ kind: "conclave", members: 3 });
      const leaderOf = async (endpoint: string) => {
        const page = await openPage(browser(), `http://${endpoint.replace(/^http:\/\//, "")}/ui/`);
        await page.getByText("leader", { exact: true }).waitFor();
        return page;
      };
      const pages = await Promise.all(cluster.endpoints.map(leaderOf));
      let moved = false;
      for (const page of pages) {
        await page.bringToFront();
        const button = page.getByRole("button", { name: "Make leader" }).first();
        if (moved || (await button.count()) === 0) continue;
        const name = (await button.getAttribute("aria-label"))?.match(/Make (\S+) the/)?.[1];
        await takeScreenshots(page, "three-members");
        await button.click();
        await page.getByRole("dialog").getByRole("button", { name: "Make leader" }).click();
        const row = page.getByRole("row", { name: new RegExp(`^${name} .*leader`) });
        await row.waitFor();
        moved = true;
      }
      expect(moved).toBe(true);
    },
    TIMEOUT_MS,
  );
});
