// @module-tag console
// @module-tag needs/processes

import { describe, expect, test } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { accessibilityProblems, browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { fillShop, startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 60_000;

describe.skipIf(!chromium.present)(`the overview${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "shows members, totals and the longest waits",
    async () => {
      const { url, client } = await startMember();
      await fillShop(client);
      const page = await openPage(browser(), `${url}/ui/`);
      await page.getByRole("link", { name: "orders/settlement" }).waitFor();
      await takeScreenshots(page, "overview");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "keeps its chart while other figures change, and receives each sample once",
    async () => {
      const { url, client } = await startMember();
      const page = await openPage(browser(), `${url}/ui/`);
      await page.getByRole("heading", { name: "Requests" }).waitFor();
      const waiting = page.getByText("The first sample appears");
      await waiting.waitFor({ state: "detached", timeout: 20_000 });
      const { body } = await fetch(`${url}/ui/api/live?view=overview`);
      const points: number[] = [];
      let text = "";
      for await (const chunk of body!) {
        text += Buffer.from(chunk as Uint8Array).toString();
        if (text.split("event: view").length > 3) break;
        await client.kv.put("changed", "again");
      }
      for (const [, samples] of text.matchAll(/"samples":(\[.*?\])/g)) {
        points.push(...JSON.parse(samples!).map(({ atMs }: { atMs: number }) => atMs));
      }
      expect(points.length).toBeGreaterThan(0);
      expect(points).toEqual([...new Set(points)]);
      expect(await waiting.count()).toBe(0);
    },
    TIMEOUT_MS,
  );

  test(
    "a user disarms an alarm, and the cluster accepts writes again",
    async () => {
      const { url, client } = await startMember();
      const post = async (path: string, body: object): Promise<unknown> => {
        const init = { method: "POST", body: JSON.stringify(body) };
        return (await fetch(`${url}/v3/${path}`, init)).json();
      };
      const { header } = (await post("cluster/member/list", {})) as {
        header: { member_id: string };
      };
      const alarm = { action: "ACTIVATE", memberID: header.member_id, alarm: "NOSPACE" };
      await post("maintenance/alarm", alarm);
      await expect(client.kv.put("a", "1")).rejects.toThrow();
      const page = await openPage(browser(), `${url}/ui/`);
      const notice = page.getByRole("alert");
      await notice.getByText("m1 is out of space").waitFor();
      await takeScreenshots(page, "alarm");
      expect(await accessibilityProblems(page)).toEqual([]);
      await notice.getByRole("button", { name: "Disarm" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Disarm" }).click();
      await notice.waitFor({ state: "detached" });
      await client.kv.put("a", "1");
    },
    TIMEOUT_MS,
  );
});
