// @module-tag console
// @module-tag needs/processes

import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { addEntry, at, startMember } from "./shop.ts";

const SUITE = { timeout: 90_000, skip: !chromium.present };
const HOST = "billing-worker-7d9f8b6c5d-x2k4q";
const LABEL = "settle the invoices of tenant 8f14e45f-ceea-467f";
const NAME = "billing/invoices/8f14e45f-ceea-467f-a0e6-1b2c3d4e5f60";
const ADDRESS = `https://${HOST}.billing.production.svc.cluster.local:8443/leader`;

/** The tables that scroll sideways, and the times, process IDs and buttons that are not wholly in their cell. */
function hiddenParts(page: Page): Promise<readonly string[]> {
  return page.evaluate(`[
    ...[...document.querySelectorAll(".table")].filter((table) => table.scrollWidth > table.clientWidth),
    ...[...document.querySelectorAll("td :is(time, .pid, button, .badge)")].filter(
      (part) => part.getBoundingClientRect().right > part.closest("td").getBoundingClientRect().right,
    ),
  ].map((element) => element.textContent)`);
}

describe(`the console with long text${missingOf([chromium])}`, SUITE, () => {
  const browser = browserOfSuite();

  test("times, process IDs and buttons stay visible with the host names of pods", async () => {
    const { url, client } = await startMember();
    for (const pid of [1_234_567, 7]) await addEntry(client, NAME, at(HOST, pid, LABEL, 100_000));
    const value = { host: HOST, pid: 1_234_567, label: LABEL };
    // Times of another day are shown with their date.
    vi.setSystemTime(Date.now() - 100_000_000);
    onTestFinished(() => void vi.useRealTimers());
    await client.kv.delete((await client.election(`${NAME}-leader`).campaign({ value })).key);
    await (await client.election(`${NAME}-leader`).campaign({ value: ADDRESS })).resign();
    vi.useRealTimers();
    const term = await client.election(`${NAME}-leader`).campaign({ value });
    const { leaseId } = await client.leases.grant("10m");
    const standby = JSON.stringify({ host: HOST, pid: 7, label: ADDRESS });
    await client.kv.put(`${NAME}-leader/${leaseId.toString(16)}-${"0".repeat(16)}c`, standby, {
      leaseId,
    });
    void client.shards("feeds", { count: 2 }).run((shard) => shard.until(), { name: HOST });

    const page = await openPage(browser(), `${url}/ui/`);
    for (const [index, path] of [
      "",
      "locks",
      `locks?name=${NAME}`,
      "leases",
      "elections",
      `elections?name=${NAME}-leader`,
      "shards?name=feeds",
      "shards?name=feeds&list=shards",
    ].entries()) {
      await page.goto(`${url}/ui/${path}`);
      await page.locator("td .pid").first().waitFor();
      await expect.poll(() => page.getByRole("cell", { name: "…", exact: true }).count()).toBe(0);
      await takeScreenshots(page, `pods-${index}`);
      for (const width of [1024, 1280]) {
        await page.setViewportSize({ width, height: 800 });
        expect(await hiddenParts(page), `${path} at ${width} px`).toEqual([]);
      }
      if (!path.startsWith("elections")) continue;
      await page.getByRole("cell", { name: String(term.fence), exact: true }).waitFor();
    }
  });

  test("the tables of members and instances fit the addresses of pods", async () => {
    const domain = "conclave-members.billing-production.svc.cluster.local";
    const { url, client } = await startMember({
      advertiseClientUrls: [`https://conclave-0.${domain}:2379`],
      initialAdvertisePeerUrls: [`http://conclave-0.${domain}:2380`],
    });
    await client.services.register("billing", {
      addr: `${HOST}.${domain}:8080`,
      zone: "europe-west3-a",
    });
    const page = await openPage(browser(), `${url}/ui/`);
    for (const [path, part] of [
      ["members", ".url"],
      ["services?name=billing", "td .bar"],
    ] as const) {
      await page.goto(`${url}/ui/${path}`);
      await page.locator(part).waitFor();
      await takeScreenshots(page, `pods-${path.split("?")[0]}`);
      expect(await hiddenParts(page), path).toEqual([]);
    }
  });

  test("a preview ends with a whole character", async () => {
    const { url, client } = await startMember();
    await client.kv.put("greeting", "こんにちは".repeat(20));
    const page = await openPage(browser(), `${url}/ui/keys`);
    expect(await page.getByText("こんにちは").textContent()).toMatch(/^[こんにちは]{53}$/);
  });
});
