// @module-tag console
// @module-tag needs/processes

import { seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { connect } from "@conclave/client";
import { WatchResponse } from "@conclave/wire";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { MemberView } from "../../../packages/server/src/reporting/member-view.ts";
import { takeReportingFailures } from "../../../packages/server/src/testing/reporting-failures.ts";
import { realNames } from "../../support/real-names.ts";
import { chromium, missingOf } from "../../support/tools.ts";
import { browserOfSuite, openPage, takeScreenshot } from "./browser.ts";
import { startNamedRecipes } from "./named-recipes.ts";
import { startMember } from "./shop.ts";

const missing = missingOf([chromium]);

describe.skipIf(missing !== "")(`the console in a browser${missing}`, { timeout: 300_000 }, () => {
  const browser = browserOfSuite();

  test("a name in any script is listed, and its link leads to its page", async () => {
    const nextName = realNames(seededPrng(testSeed()));
    const { url } = await startMember();
    const client = await connect(url, { namespace: "zespół/", session: { ttl: "5m" } });
    onTestFinished(() => client.close({ grace: 0 }));
    const recipes = await startNamedRecipes(client, nextName);
    const page = await openPage(browser(), `${url}/ui/`);
    await page.getByText("订单").or(page.getByText("北京")).first().waitFor();
    await takeScreenshot(page, "names-overview");
    for (const [at, { page: path, name, label }] of recipes.entries()) {
      await page.goto(`${url}/ui/${path}`);
      await page.locator("main a").filter({ hasText: name }).first().click();
      const shown = path.startsWith("jobs") ? JSON.stringify(label) : label;
      await expect
        .poll(() => page.locator("main").textContent(), { message: path })
        .toContain(shown);
      await takeScreenshot(page, `names-${at}`);
    }
  });

  test("a page whose feed has failed says so instead of showing old rows, and recovers", async () => {
    const { url, client } = await startMember({ logLevel: "fatal" });
    await client.latch("first-latch", { count: 2 }).countDown();
    const page = await openPage(browser(), `${url}/ui/barriers`);
    await page.getByText("first-latch").waitFor();
    {
      using _bug = vi.spyOn(MemberView.prototype, "pairOf").mockImplementation(() => {
        throw new Error("injected");
      });
      await client.latch("second-latch", { count: 2 }).countDown();
      await page.getByRole("alert").getByText("This page failed").waitFor();
      expect(await page.locator("body").textContent()).not.toMatch(/first-latch|Live/);
      await takeScreenshot(page, "failed");
    }
    await page.getByText("second-latch").waitFor();
    expect(await page.getByRole("alert").count()).toBe(0);
    expect(new Set(takeReportingFailures().map(String))).toEqual(new Set(["Error: injected"]));
  });

  test("the Events page says that its stream has failed, and then misses no change", async () => {
    const { url } = await startMember({ logLevel: "fatal" });
    const put = (key: string) => fetch(`${url}/v3/text/keys/${key}`, { method: "PUT" });
    const page = await openPage(browser(), `${url}/ui/events`);
    await page.getByRole("status").getByText("Live").waitFor();
    await vi.waitUntil(() => put("first-key").then(() => page.getByText("first-key").count()), {
      timeout: 30_000,
    });
    {
      using _bug = vi.spyOn(WatchResponse, "decode").mockImplementation(() => {
        throw new Error("injected");
      });
      await put("second-key");
      await page.getByRole("alert").getByText("This page failed").waitFor();
      expect(await page.locator("body").textContent()).not.toContain("Live");
    }
    await page.getByText("second-key").waitFor();
    expect(await page.getByRole("alert").count()).toBe(0);
    expect(new Set(takeReportingFailures().map(String))).toEqual(new Set(["Error: injected"]));
  });
});
