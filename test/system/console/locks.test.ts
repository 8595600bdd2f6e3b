// @module-tag locks
// @module-tag console
// @module-tag needs/processes

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { describe, expect, onTestFinished, test } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { accessibilityProblems, browserOfSuite, openPage, takeScreenshots } from "./browser.ts";
import { addEntry, at, fillShop, startMember } from "./shop.ts";

/** Allows for a busy machine. */
const TIMEOUT_MS = 60_000;

describe.skipIf(!chromium.present)(`locks and elections${missingOf([chromium])}`, () => {
  const browser = browserOfSuite();

  test(
    "a user finds the dead holder behind a hanging job in two clicks, and releases its lock",
    async () => {
      const { url, client } = await startMember();
      const program = join(import.meta.dirname, "holder-program.ts");
      const holder = spawn(process.execPath, [program, url, "reports/close"]);
      onTestFinished(() => void holder.kill("SIGKILL"));
      await once(holder.stdout, "data");
      const waiting = client.locks.acquire("reports/close", { label: "month end" });
      holder.kill("SIGKILL");
      const page = await openPage(browser(), `${url}/ui/`);
      await page.getByRole("link", { name: "reports/close" }).click();
      const card = page.getByRole("region", { name: "Holder" });
      await card.getByText(String(holder.pid), { exact: true }).waitFor();
      await card.getByText("nightly", { exact: true }).first().waitFor();
      const line = page.getByRole("region", { name: "Waiters" });
      await line.getByText("month end").waitFor();
      await card.getByRole("button", { name: "Force release" }).click();
      const dialog = page.getByRole("dialog", { name: "Force the release of reports/close?" });
      await dialog.getByRole("button", { name: "Force release" }).click();
      await using lock = await waiting;
      await card.getByText(String(process.pid), { exact: true }).waitFor();
      await line.getByText("No waiters").waitFor();
      expect(lock.signal.aborted).toBe(false);
    },
    TIMEOUT_MS,
  );

  test(
    "removing a waiter moves the later ones up, and its request fails when its turn comes",
    async () => {
      const { url, client } = await startMember();
      const held = await client.locks.acquire("seat", { label: "holder" });
      const removed = client.locks.acquire("seat", { label: "second" });
      const outcome = removed.then(
        () => "acquired",
        (error: Error) => error.name,
      );
      const page = await openPage(browser(), `${url}/ui/locks?name=seat`);
      const line = page.getByRole("region", { name: "Waiters" });
      const second = line.getByRole("row", { name: "second" });
      await second.waitFor();
      await addEntry(client, "seat", at("worker-9", 9, "third", 1));
      await line.getByRole("row", { name: /^2 third/ }).waitFor();
      await second.getByRole("button", { name: "Remove" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Remove" }).click();
      await line.getByRole("row", { name: /^1 third/ }).waitFor();
      await held.release();
      expect(await outcome).toBe("LockLostError");
    },
    TIMEOUT_MS,
  );

  test(
    "a user forces the leader of an election to resign",
    async () => {
      const { url, client } = await startMember();
      const other = await connect(url);
      onTestFinished(() => other.close());
      const term = await client.election("scheduler", { value: "first" }).campaign();
      const next = other.election("scheduler", { value: "second" }).campaign();
      const page = await openPage(browser(), `${url}/ui/elections`);
      await page.getByRole("link", { name: "scheduler" }).click();
      await page.getByRole("region", { name: "Leader" }).getByText("first").waitFor();
      await page.getByRole("button", { name: "Force resignation" }).click();
      await page.getByRole("dialog").getByRole("button", { name: "Force resignation" }).click();
      await using _second = await next;
      await expect.poll(() => term.signal.aborted).toBe(true);
      await page.getByRole("region", { name: "Leader" }).getByText("second").waitFor();
    },
    TIMEOUT_MS,
  );

  test(
    "candidates are shown with their value, process and priority",
    async () => {
      const { url, client } = await startMember();
      const other = await connect(url);
      onTestFinished(() => other.close());
      const value = { host: "billing-1", pid: 4_242 };
      await using _term = await client.election("billing", { value, priority: 20 }).campaign();
      other
        .election("billing", { value: "standby", priority: 5 })
        .campaign()
        .catch(() => {});
      const page = await openPage(browser(), `${url}/ui/elections`);
      await page.getByRole("row", { name: "billing billing-1 pid 4242" }).waitFor();
      await takeScreenshots(page, "elections");
      await page.getByRole("link", { name: "billing" }).click();
      await page.getByRole("region", { name: "Leader" }).getByText("20", { exact: true }).waitFor();
      await page
        .getByRole("row", { name: new RegExp(`^1 standby .* pid ${process.pid} 5 `) })
        .waitFor();
      await takeScreenshots(page, "election");
      expect(await accessibilityProblems(page)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    "a long list is searched on the member, and fits wide and narrow screens",
    async () => {
      const { url, client } = await startMember();
      await fillShop(client);
      const page = await openPage(browser(), `${url}/ui/locks`);
      await page.getByRole("link", { name: "payments/ledger" }).waitFor();
      await takeScreenshots(page, "locks");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.keyboard.press("/");
      await page.keyboard.type("WORKER-eu-4");
      await page.getByRole("link", { name: "payments/ledger" }).waitFor({ state: "detached" });
      expect(await page.getByRole("row").count()).toBe(2);
      await page.getByRole("link", { name: "orders/settlement" }).press("Enter");
      await page.getByText("of 10 min").first().waitFor();
      await takeScreenshots(page, "lock");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.getByRole("button", { name: "Force release" }).press("Enter");
      expect(await accessibilityProblems(page)).toEqual([]);
      await page.keyboard.press("Escape");
      await page.getByRole("dialog").waitFor({ state: "detached" });
    },
    TIMEOUT_MS,
  );

  test(
    "ten thousand locks scroll smoothly, because only visible rows are rendered",
    async () => {
      const { url, client } = await startMember();
      const { leaseId } = await client.leases.grant("10m");
      const id = leaseId.toString(16);
      for (let from = 0; from < 10_000; from += 100) {
        const puts = Array.from({ length: 100 }, (_, at) => {
          const name = `session/${String(from + at).padStart(5, "0")}`;
          return client.kv.put(`${name}/${id}`, "", { leaseId });
        });
        await Promise.all(puts);
      }
      const page = await openPage(browser(), `${url}/ui/locks`);
      await page.getByText("10,000 locks", { exact: true }).waitFor();
      for (const place of [0.3, 0.9, 0.5]) {
        await page.evaluate(`scrollTo(0, document.body.scrollHeight * ${place})`);
        const about = Math.round(10_000 * place);
        await expect
          .poll(async () => {
            const names = await page.getByRole("link", { name: "session/" }).allTextContents();
            return names.some((name) => Math.abs(Number(name.slice(8)) - about) < 40);
          })
          .toBe(true);
      }
      expect(await page.getByRole("row").count()).toBeLessThan(100);
    },
    TIMEOUT_MS,
  );
});
