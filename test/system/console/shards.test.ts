// @module-tag shards
// @module-tag console
// @module-tag needs/processes

import { connect } from "@conclave/client";
import { describe, expect, onTestFinished, test } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { accessibilityProblems, browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 90_000;

const MARKUP = `<img src=x onerror="document.title='owned'">`;

describe.skipIf(!chromium.present)(`shards${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "a group shows its owners and failing shards, and a worker is drained and undrained",
    async () => {
      const { url, client } = await startMember();
      const ids = ["acme", "globex", "initech", "umbrella", MARKUP];
      for (const name of ["node-1", "node-2"]) {
        const worker = await connect(url, { namespace: "shop/" });
        onTestFinished(() => worker.close());
        const follow = ({ signal }: { signal: AbortSignal }) =>
          new Promise((resolve) => signal.addEventListener("abort", resolve));
        void worker.shards("feeds", { ids }).run(follow, { name, settle: 0 });
      }
      const fail = () => Promise.reject(new Error("the source is unreachable"));
      void client
        .shards("imports", { count: 1 })
        .run(fail, { name: "importer", retries: 0, onError() {} });

      const page = await openPage(browser(), `${url}/ui/`);
      await page.getByRole("link", { name: "1 shard group with failing shards" }).click();
      await page.getByRole("link", { name: "imports" }).waitFor();
      await takeScreenshots(page, "shard-groups");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("link", { name: "imports" }).click();
      await page.getByRole("link", { name: "All shards" }).click();
      await page.getByText("the source is unreachable (on importer)").waitFor();
      await takeScreenshots(page, "failing-shard");
      expect(await accessibilityProblems(page)).toEqual([]);

      await page.goto(`${url}/ui/shards?in=shop/`);
      await page.getByRole("link", { name: "feeds" }).click();
      const worker = (name: string, state: string, shards: string) =>
        page.getByRole("row", {
          name: new RegExp(`^${name} ${state} .* pid ${process.pid} ${shards} 1 `),
        });
      const confirm = (name: string) =>
        page.getByRole("dialog").getByRole("button", { name }).click();
      await worker("node-1", "active", "[23]").getByRole("button", { name: "Drain" }).click();
      await confirm("Drain");
      await worker("node-2", "active", "5").waitFor();
      await takeScreenshots(page, "shard-workers");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("link", { name: "node-2" }).click();
      await page.getByRole("row", { name: `${MARKUP} node-2` }).waitFor();
      await takeScreenshots(page, "shards");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("link", { name: "Workers" }).click();
      await worker("node-1", "drained", "0").getByRole("button", { name: "Undrain" }).click();
      await confirm("Undrain");
      await worker("node-1", "active", "2").waitFor();

      const late = await connect(url, { namespace: "shop/" });
      onTestFinished(() => late.close());
      void late.shards("feeds").run((shard) => shard.until(), { name: "node-3", settle: "1h" });
      await worker("node-3", "active", "0")
        .getByText(/below its share of 1 .* settling/)
        .waitFor();
      await takeScreenshots(page, "settling-worker");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
