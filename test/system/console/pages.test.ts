// @module-tag console
// @module-tag needs/processes

import { createChannel } from "@conclave/rpc";
import { encodeRevokeAfterExit, Lease } from "@conclave/wire";
import { describe, expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { chromium, missingOf } from "../../support/tools.ts";
import { accessibilityProblems, browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { fillShop, startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 60_000;

describe.skipIf(!chromium.present)(`pages of the console${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "a lease is revoked after a confirmation that lists its keys",
    async () => {
      const { url, client } = await startMember();
      await fillShop(client);
      const { leaseId } = await client.leases.grant("5m");
      await client.kv.put("seat/12", "taken", { leaseId });
      const page = await openPage(browser(), `${url}/ui/leases`);
      const row = page.getByRole("row", { name: "seat/12" });
      await row.getByText("of 5 min").waitFor();
      await takeScreenshots(page, "leases");
      expect(await accessibilityProblems(page)).toEqual([]);
      await row.getByRole("button", { name: "Revoke" }).click();
      const dialog = page.getByRole("dialog");
      await dialog.getByText("seat/12").waitFor();
      await dialog.getByRole("button", { name: "Revoke" }).click();
      await row.waitFor({ state: "detached" });
      expect(await client.kv.get("seat/12")).toBeNull();
    },
    TIMEOUT_MS,
  );

  test(
    "the lease page distinguishes an exited process from an expired lease",
    async () => {
      const { url, client } = await startMember();
      const channel = createChannel({ endpoints: [url] });
      onTestFinished(() => channel.close());
      const { leaseId } = await client.leases.grant("5m");
      await client.kv.put("seat/1", "taken", { leaseId });
      channel.unary(Lease.LeaseRevoke.path, encodeRevokeAfterExit(leaseId), {}, () => {});
      await eventually(async () => {
        const { leaseId } = await client.leases.grant("2s");
        await client.kv.put("seat/2", "taken", { leaseId });
      });
      const page = await openPage(browser(), `${url}/ui/leases`);
      const ended = page.getByRole("region", { name: "Ended without a release" });
      await ended.getByRole("row", { name: /Process exited.*seat\/1/ }).waitFor();
      await ended.getByRole("row", { name: /Lease expired.*seat\/2/ }).waitFor();
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "instances are grouped by service, and one is drained and undrained from its pages",
    async () => {
      const { url, client } = await startMember();
      const addresses = ["10.0.3.11:8080", "10.0.3.12:8080"];
      for (const addr of addresses) {
        await client.services.register(
          "catalog",
          { addr, zone: "eu-a", meta: { version: "<b>7</b>" } },
          { drain: 0 },
        );
      }
      await client.services.register("search", { addr: "10.0.4.2:9200" }, { drain: 0 });
      await using catalog = await client.services.use("catalog", { wait: "5s" });
      const statuses = () => catalog.endpoints.map(({ status }) => status).sort();
      const page = await openPage(browser(), `${url}/ui/services`);
      await page.getByRole("row", { name: "catalog eu-a 2 0 0" }).waitFor();
      await takeScreenshots(page, "services");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("link", { name: "catalog" }).click();
      const row = page.getByRole("row", { name: addresses[0]! });
      await row.getByRole("button", { name: "Drain" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Drain" }).click();
      await row.getByText("draining").waitFor();
      await expect.poll(statuses).toEqual(["draining", "up"]);
      await takeScreenshots(page, "service");
      expect(await accessibilityProblems(page)).toEqual([]);
      await row.getByRole("link").click();
      await page
        .getByRole("region", { name: "Metadata" })
        .getByText('"version": "<b>7</b>"')
        .waitFor();
      const health = page.getByRole("region", { name: "Health" });
      await health.getByText("draining").waitFor();
      await takeScreenshots(page, "instance");
      expect(await accessibilityProblems(page)).toEqual([]);
      await health.getByRole("button", { name: "Undrain" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Undrain" }).click();
      await expect.poll(statuses).toEqual(["up", "up"]);
      await client.services.register(
        "catalog",
        { addr: "10.0.3.13:8080" },
        { health: () => false },
      );
      await page.getByRole("link", { name: "catalog", exact: true }).click();
      const sick = page.getByRole("row", { name: /10.0.3.13:8080 unhealthy .*returned false/ });
      await sick.waitFor();
      await takeScreenshots(page, "service-unhealthy");
      await sick.getByRole("link").click();
      await health.getByText("the health check returned false").waitFor();
      await takeScreenshots(page, "instance-unhealthy");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "a value is edited, compared with the one before, restored and deleted",
    async () => {
      const { url, client } = await startMember();
      await client.kv.put("config/checkout", '{"currency":"EUR","retries":3}');
      await client.kv.put("config/mail", "orders@shop.example");
      await client.kv.put("config/regions/eu", "on");
      await client.once("import", async () => 1);
      const page = await openPage(browser(), `${url}/ui/keys`);
      await page.getByRole("row", { name: "config/ 3 keys" }).waitFor();
      const internal = page.getByRole("link", { name: "conclave.jobs/" });
      expect(await internal.count()).toBe(0);
      await page.getByRole("checkbox", { name: "Show internal" }).click();
      await internal.waitFor();
      await page.getByRole("link", { name: "config/" }).click();
      const mail = page.getByRole("link", { name: "mail", exact: true });
      await mail.waitFor();
      await takeScreenshots(page, "keys");
      expect(await accessibilityProblems(page)).toEqual([]);
      const search = page.getByRole("searchbox", { name: "Key prefix" });
      expect(await search.inputValue()).toBe("config/");
      await search.fill("config/c");
      await mail.waitFor({ state: "detached" });
      await page.getByRole("link", { name: "checkout" }).click();
      await page.getByRole("button", { name: "Edit" }).click();
      await page.getByRole("textbox", { name: "Value" }).fill('{"currency":"EUR","retries":5}');
      await page.getByRole("button", { name: "Save" }).click();
      await page.getByText('-   "retries": 3').waitFor();
      await page.getByText('+   "retries": 5').waitFor();
      expect((await client.kv.get("config/checkout"))?.json()).toMatchObject({ retries: 5 });
      await takeScreenshots(page, "key");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByText("Version 1").click();
      await page.getByRole("button", { name: "Restore" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Restore" }).click();
      await page.getByText("Version 3").waitFor();
      expect((await client.kv.get("config/checkout"))?.json()).toMatchObject({ retries: 3 });
      await page.getByRole("button", { name: "Delete" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
      await page.getByText("Key not found").waitFor();
      expect(await client.kv.get("config/checkout")).toBeNull();
    },
    TIMEOUT_MS,
  );

  test(
    "an edit of an outdated version is refused with the reason",
    async () => {
      const { url, client } = await startMember();
      await client.kv.put("shared", "one");
      const key = Buffer.from("shared").toString("base64");
      const page = await openPage(browser(), `${url}/ui/keys?key=${key}`);
      await page.getByRole("button", { name: "Edit" }).click();
      await client.kv.put("shared", "two");
      await page.getByRole("textbox", { name: "Value" }).fill("mine");
      await page.getByRole("button", { name: "Save" }).click();
      await page.getByRole("alert").getByText("Nothing was changed").waitFor();
      expect((await client.kv.get("shared"))?.text).toBe("two");
    },
    TIMEOUT_MS,
  );

  test(
    "markup in names and values is shown as text",
    async () => {
      const { url, client } = await startMember();
      const markup = `<img src=x onerror="document.title='owned'">`;
      await client.kv.put(markup, markup);
      await client.kv.put(Buffer.from([0xff, 0x00, 0x3c]), Buffer.from([0xff, 0xad]));
      await using _lock = await client.locks.acquire(markup, { label: markup });
      const page = await openPage(browser(), `${url}/ui/keys`);
      await page.getByRole("link", { name: markup, exact: true }).click();
      await page.getByRole("heading", { name: markup }).waitFor();
      await page.goto(`${url}/ui/keys?key=${Buffer.from([0xff, 0x00, 0x3c]).toString("base64")}`);
      await page.getByText("ff ad").first().waitFor();
      await page.getByRole("link", { name: "Locks" }).click();
      await page.getByRole("link", { name: markup }).click();
      await page.getByRole("region", { name: "Holder" }).getByText(markup).first().waitFor();
      expect(await page.locator("img").count()).toBe(1); // the logo
      expect(await page.title()).toContain("onerror=");
    },
    TIMEOUT_MS,
  );

  test(
    "changes are shown as they happen, held while the page is paused, and filtered",
    async () => {
      const { url, client } = await startMember();
      const page = await openPage(browser(), `${url}/ui/events?prefix=port/`);
      await page.getByText("Live from m1").waitFor();
      await client.kv.put("port/web", "8080");
      await client.kv.put("other", "1");
      await client.kv.put("port/conclave.jobs/internal", "1");
      await client.kv.delete("port/web");
      await page.getByRole("row", { name: "delete port/web" }).waitFor();
      expect(await page.getByRole("row").count()).toBe(3);
      await takeScreenshots(page, "events");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("button", { name: "Pause" }).click();
      await client.kv.put("port/mail", "25");
      await page.getByRole("button", { name: "Resume (1)" }).click();
      await page.getByRole("row", { name: "port/mail" }).waitFor();
      await page.getByRole("searchbox", { name: "Filter" }).fill("8080");
      await page.getByRole("row", { name: "port/mail" }).waitFor({ state: "detached" });
      expect(await page.getByRole("row").count()).toBe(2);
    },
    TIMEOUT_MS,
  );
});
