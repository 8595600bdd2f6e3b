// @module-tag console
// @module-tag needs/processes

import { describe, expect, test } from "vitest";
import { clusterOf } from "../../../packages/server/src/testing/restorable-cluster.ts";
import { chromium, missingOf } from "../../support/tools.ts";
import { accessibilityProblems, browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { fillIncident, startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 120_000;

describe.skipIf(!chromium.present)(`in an incident${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "the overview leads to the election without a leader, whose page shows who led",
    async () => {
      const { url, client } = await startMember();
      await fillIncident(client);
      const page = await openPage(browser(), `${url}/ui/`);
      const firstRowOf = (name: string) =>
        page.getByRole("region", { name }).locator("tbody tr").first();
      await firstRowOf("Elections").getByText("no leader").waitFor();
      await firstRowOf("Shard groups").getByRole("link", { name: "tenants" }).waitFor();
      await firstRowOf("Services").getByText("none").waitFor();
      expect(await page.locator(".total", { hasText: "Writes" }).textContent()).toContain(
        "cluster",
      );
      await takeScreenshots(page, "overview-incident");
      expect(await accessibilityProblems(page)).toEqual([]);

      await page.getByRole("link", { name: "outbox-relay" }).click();
      await page.getByText("This election has no leader").waitFor();
      await firstRowOf("Recent terms").getByText("expired").waitFor();

      await page.goto(`${url}/ui/elections`);
      await page.getByRole("link", { name: "outbox-relay" }).waitFor();
      await takeScreenshots(page, "elections-incident");
      await page.getByRole("link", { name: "billing" }).click();
      await page.getByText("Leader since").waitFor();
      await page.getByText("known to m1 since").waitFor();
      const outcomes = page.getByRole("region", { name: "Recent terms" }).locator(".badge");
      expect(await outcomes.allInnerTexts()).toEqual(["leading", "expired", "resigned"]);
      await takeScreenshots(page, "terms");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "nothing is green on a member without a majority",
    async () => {
      const cluster = await clusterOf(3);
      const page = await openPage(browser(), `${cluster.clientUrl(0)}/ui/`);
      await page.locator(".badge.good", { hasText: "leader" }).waitFor();
      await cluster.stop([1, 2]);
      await page.getByText("The cluster has no leader").waitFor();
      await page.getByText("no majority", { exact: true }).waitFor();
      expect(await page.locator(".badge.good, .dot.live").count()).toBe(0);
      await takeScreenshots(page, "no-majority");
    },
    TIMEOUT_MS,
  );
});
