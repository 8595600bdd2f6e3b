// @module-tag jobs
// @module-tag console
// @module-tag needs/processes

import { describe, expect, onTestFinished, test } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { accessibilityProblems, browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 120_000;

const MARKUP = `<img src=x onerror="document.title='owned'">`;

describe.skipIf(!chromium.present)(`jobs and queues${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "a failed scheduled job is listed first with its error, and can be run again",
    async () => {
      const { url, client } = await startMember();
      let isFixed = false;
      const close = client.schedule("accounts/close", "0 3 * * *", async () => {
        if (!isFixed) throw new Error("the ledger is locked");
        return { closed: 1_204 };
      });
      const others = ["mail/digest", "search/reindex", MARKUP].map((name) =>
        client.schedule(name, "*/15 * * * *", async () => `${name}: done`),
      );
      for (const schedule of [close, ...others]) {
        onTestFinished(() => schedule.close());
        await schedule.runNow();
      }
      const page = await openPage(browser(), `${url}/ui/`);
      const failures = page.getByRole("region", { name: "Failures" });
      await failures.waitFor();
      await takeScreenshots(page, "failures");
      expect(await accessibilityProblems(page)).toEqual([]);
      await failures.getByRole("link", { name: "1 scheduled job failed" }).click();
      const first = page.getByRole("row").nth(1);
      await first.getByText("the ledger is locked").waitFor();
      await page.getByRole("link", { name: MARKUP }).waitFor();
      await takeScreenshots(page, "jobs");
      expect(await accessibilityProblems(page)).toEqual([]);
      isFixed = true;
      await first.getByRole("link", { name: "accounts/close" }).press("Enter");
      await page.getByRole("button", { name: "Run now" }).press("Enter");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("dialog").getByRole("button", { name: "Run now" }).press("Enter");
      await page.getByText('"closed": 1204').waitFor();
      expect((await close.runs()).map(({ state, isManual }) => [state, isManual])).toEqual([
        ["done", true],
        ["failed", true],
      ]);
      await takeScreenshots(page, "job");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "a run-once job shows its result, and runs again after it is forgotten",
    async () => {
      const { url, client } = await startMember();
      let runs = 0;
      const importOrders = () => client.once("import/2026-12", async () => ({ run: ++runs }));
      await importOrders();
      await client.once("import/2026-11", () => Promise.reject(new Error(MARKUP))).catch(() => {});
      const busy = client.once("import/2027-01", ({ signal }) => {
        return new Promise((resolve) => signal.addEventListener("abort", resolve));
      });
      busy.catch(() => {});
      const page = await openPage(browser(), `${url}/ui/jobs?kind=once`);
      await page.getByRole("row").nth(1).getByText(MARKUP).waitFor();
      await page.getByRole("row", { name: "import/2027-01 running" }).waitFor();
      await takeScreenshots(page, "once");
      expect(await accessibilityProblems(page)).toEqual([]);
      const forget = async () => {
        await page.getByRole("button", { name: "Forget" }).click();
        await page.getByRole("dialog").getByRole("button", { name: "Forget" }).click();
      };
      await page.getByRole("link", { name: "import/2027-01" }).click();
      await forget();
      await page.getByRole("alert").getByText("the job is still running").waitFor();
      await page.keyboard.press("Escape");
      await page.getByRole("main").getByRole("link", { name: "Jobs", exact: true }).click();
      await page.getByRole("link", { name: "import/2026-12" }).click();
      await page.getByText('"run": 1').waitFor();
      await takeScreenshots(page, "once-run");
      expect(await accessibilityProblems(page)).toEqual([]);
      await forget();
      await page.getByText("Job not found").waitFor();
      expect(await importOrders()).toEqual({ run: 2 });
      await page.getByText('"run": 2').waitFor();
    },
    TIMEOUT_MS,
  );

  test(
    "dead letters are retried and deleted, and a queue is paused, with the same effect as in the SDK",
    async () => {
      const { url, client } = await startMember();
      const mails = client.queue<{ to: string }>("mails");
      let isFixed = false;
      const sent: string[] = [];
      let release = () => {};
      const released = new Promise<void>((resolve) => {
        release = resolve;
      });
      const worker = mails.work(
        async (job) => {
          if (job.value.to === "slow") {
            await job.report({ part: 0.4 });
            await released;
          } else if (!isFixed) throw new Error(`no such mailbox: ${job.value.to}`);
          sent.push(job.value.to);
        },
        { retries: 0, concurrency: 8 },
      );
      onTestFinished(() => worker.close());
      for (const to of ["ada", "bob", MARKUP]) await mails.add({ to }, { id: `welcome/${to}` });
      await mails.add({ to: "slow" }, { id: "newsletter" });
      await mails.add({ to: "later" }, { id: "reminder", delay: "3d" });
      await expect.poll(async () => (await mails.counts()).dead).toBe(3);
      const page = await openPage(browser(), `${url}/ui/queues`);
      const row = page.getByRole("row", { name: "mails" });
      await row.getByText("3", { exact: true }).waitFor();
      await row.getByRole("button", { name: "Pause" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Pause" }).click();
      await row.getByText("paused").waitFor();
      await mails.add({ to: "eve" }, { id: "welcome/eve", priority: 1 });
      await takeScreenshots(page, "queues");
      expect(await accessibilityProblems(page)).toEqual([]);
      await row.getByRole("link", { name: "mails" }).press("Enter");
      await page.getByRole("link", { name: "welcome/eve" }).waitFor();
      await page.getByText('{"part":0.4}').waitFor();
      isFixed = true;
      const dead = page.getByRole("region", { name: "Dead letters" });
      const act = async (label: string, letter: string) => {
        const item = dead.getByRole("listitem").filter({ hasText: `welcome/${letter}` });
        await item.locator("summary").press("Enter");
        await item.getByText(`"to"`).waitFor();
        if (letter === "ada") {
          await takeScreenshots(page, "queue");
          expect(await accessibilityProblems(page)).toEqual([]);
        }
        await item.getByRole("button", { name: label }).click();
        await page.getByRole("dialog").getByRole("button", { name: label }).click();
        await item.waitFor({ state: "detached" });
      };
      await act("Retry", "ada");
      await act("Delete", "<img");
      expect(await mails.counts()).toEqual({ waiting: 2, delayed: 1, running: 1, dead: 1 });
      expect(sent).toEqual([]);
      await page.getByRole("button", { name: "Resume" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Resume" }).click();
      await expect.poll(() => sent).toEqual(["eve", "ada"]);
      release();
      await expect
        .poll(() => mails.counts())
        .toEqual({ waiting: 0, delayed: 1, running: 0, dead: 1 });
      expect(await mails.add({ to: MARKUP }, { id: `welcome/${MARKUP}` })).toBe(true);
    },
    TIMEOUT_MS,
  );
});
