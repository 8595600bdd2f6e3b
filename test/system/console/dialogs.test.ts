// @module-tag console
// @module-tag needs/processes

import { drainedValue } from "@conclave/wire";
import type { Page, Route } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { browserOfSuite, openPage } from "./browser.ts";
import { addEntry, at, startMember } from "./shop.ts";

const SUITE = { timeout: 60_000, skip: !chromium.present };

const keyPage = (url: string, key: string) => `${url}/ui/keys?key=${encodeURIComponent(btoa(key))}`;

/** Opens the dialog of the first button with this label. @returns the button that confirms it */
async function open(page: Page, label: string) {
  await page
    .getByRole("button", { name: `${label}:` })
    .first()
    .click();
  const confirm = page.getByRole("dialog").getByRole("button", { name: label, exact: true });
  await confirm.waitFor();
  return confirm;
}

const refusal = (page: Page) => page.getByRole("alert").getByText("Nothing was changed").waitFor();
const closing = (page: Page) => page.getByRole("dialog").waitFor({ state: "detached" });

describe(`the console does only what its dialog showed${missingOf([chromium])}`, SUITE, () => {
  const browser = browserOfSuite();

  test.each(["Restore", "Delete"])("%s is refused after a write to the key", async (label) => {
    const { url, client } = await startMember();
    for (const value of ["one", "two"]) await client.kv.put("k", value);
    const page = await openPage(browser(), keyPage(url, "k"));
    await page.getByText("Version 1").click();
    const confirm = await open(page, label);
    await client.kv.put("k", "three");
    await page.getByText("Version 3").waitFor();
    await confirm.click();
    await refusal(page);
    expect((await client.kv.get("k"))?.text).toBe("three");
  });

  test("Delete all keeps the letters that died after it opened", async () => {
    const { url, client } = await startMember();
    const mails = client.queue<string>("mails");
    const worker = mails.work(() => Promise.reject(new Error("no")), { retries: 0, onError() {} });
    onTestFinished(() => worker.close());
    const page = await openPage(browser(), `${url}/ui/queues?name=mails`);
    const die = async (...ids: string[]) => {
      for (const id of ids) await mails.add(id, { id });
      for (const id of ids) await page.locator(".letter-id", { hasText: id }).waitFor();
    };
    await die("read-1", "read-2");
    const confirm = await open(page, "Delete all");
    await die("late-1", "late-2");
    await page.getByRole("heading", { name: "Delete these 2 dead letters" }).waitFor();
    await confirm.click();
    await closing(page);
    expect((await mails.dead.list()).map(({ id }) => id).sort()).toEqual(["late-1", "late-2"]);
  });

  test.each(["added", "exchanged"])("Revoke is refused after a key was %s", async (change) => {
    const { url, client } = await startMember();
    const { leaseId } = await client.leases.grant("5m");
    await client.kv.put("seat/1", "", { leaseId });
    const page = await openPage(browser(), `${url}/ui/leases`);
    const confirm = await open(page, "Revoke");
    if (change === "exchanged") await client.kv.delete("seat/1");
    await client.kv.put("seat/2", "", { leaseId });
    await page.locator('td[title*="seat/2"]').waitFor();
    await confirm.click();
    await refusal(page);
    expect(await client.kv.get("seat/2")).not.toBeNull();
  });

  test("Drain does not undrain an instance that was drained meanwhile", async () => {
    const { url, client } = await startMember();
    const { leaseId } = await client.leases.grant("5m");
    const value = '{"Op":0,"Addr":"a:1","Metadata":{"tenant":1234567890123456789}}';
    await client.kv.put("api/a:1", value, { leaseId });
    const page = await openPage(browser(), `${url}/ui/services?name=api`);
    const confirm = await open(page, "Drain");
    await client.kv.put("api/a:1", drainedValue(value, true), { leaseId });
    await page.getByText("draining", { exact: true }).waitFor();
    await confirm.click();
    await closing(page);
    expect((await client.kv.get("api/a:1"))?.text).toContain('6789,"status":"draining"');
    await page.getByRole("link", { name: "a:1" }).click();
    await page.getByText('"tenant": 1234567890123456789').waitFor();
  });

  test("Pause does not resume a queue that was paused meanwhile", async () => {
    const { url, client } = await startMember();
    const mails = client.queue<string>("mails");
    await mails.add("a");
    const page = await openPage(browser(), `${url}/ui/queues?name=mails`);
    const confirm = await open(page, "Pause");
    await mails.pause();
    await page.getByText("paused", { exact: true }).waitFor();
    await confirm.click();
    await refusal(page);
    expect(await client.kv.get("conclave.queue/mails/paused")).not.toBeNull();
  });

  test("Remove is refused after the waiter has become the holder", async () => {
    const { url, client } = await startMember();
    const first = await client.locks.acquire("nightly");
    await addEntry(client, "nightly", at("batch-2", 8, "second", 1));
    const page = await openPage(browser(), `${url}/ui/locks?name=nightly`);
    const confirm = await open(page, "Remove");
    await first.release();
    await page.getByText("No waiters").waitFor();
    await confirm.click();
    await refusal(page);
    expect(await client.kv.count({ prefix: "nightly/" })).toBe(1);
  });

  test("Remove is refused after the first of very many holders has left its permit", async () => {
    const { url, client } = await startMember();
    const acquire = () => client.locks.acquire("pool", { permits: 1, of: 130 });
    const first = await acquire();
    await Promise.all(Array.from({ length: 129 }, acquire));
    const waiting = acquire();
    const page = await openPage(browser(), `${url}/ui/locks?name=pool`);
    const confirm = await open(page, "Remove");
    await first.release();
    const last = await waiting;
    await confirm.click();
    await refusal(page);
    await last.verify();
  });

  test("an action that has been sent offers no Cancel", async () => {
    const { url, client } = await startMember();
    await client.kv.put("k", "one");
    const page = await openPage(browser(), keyPage(url, "k"));
    const sent = new Promise<Route>((resolve) => void page.route("**/api/act", resolve));
    await (await open(page, "Delete")).click();
    const request = await sent;
    await page.getByRole("button", { name: "Close" }).waitFor();
    expect(await page.getByRole("button", { name: "Cancel" }).count()).toBe(0);
    await request.continue();
    await closing(page);
  });

  test("Remove removes a waiter", async () => {
    const { url, client } = await startMember();
    for (const host of ["a", "b", "c"]) await addEntry(client, "nightly", at(host, 8, "job", 1));
    const page = await openPage(browser(), `${url}/ui/locks?name=nightly`);
    await (await open(page, "Remove")).click();
    await closing(page);
    const { items } = await client.kv.getAll({ prefix: "nightly/" });
    expect(items.map(({ text }) => JSON.parse(text).host).sort()).toEqual(["a", "c"]);
  });

  test("an edit keeps the line endings, and is disabled if they are mixed", async () => {
    const { url, client } = await startMember();
    await client.kv.put("k", "a=1\r\nb=2\r\n");
    const page = await openPage(browser(), keyPage(url, "k"));
    const edit = page.getByRole("button", { name: "Edit" });
    await edit.click();
    await page.getByRole("textbox", { name: "Value" }).press("Control+End");
    await page.keyboard.type("c\n");
    await page.getByRole("button", { name: "Save" }).click();
    await closing(page);
    expect((await client.kv.get("k"))?.text).toBe("a=1\r\nb=2\r\nc\r\n");
    await client.kv.put("k", "a=1\r\nb=2\n");
    await page.getByText("Version 3").waitFor();
    expect(await edit.isDisabled()).toBe(true);
  });

  test.each(["changed", "deleted"])("a draft survives when its key is %s", async (change) => {
    const { url, client } = await startMember();
    await client.kv.put("k", "one");
    const page = await openPage(browser(), keyPage(url, "k"));
    await page.getByRole("button", { name: "Edit" }).click();
    const draft = page.getByRole("textbox", { name: "Value" });
    await draft.fill("mine");
    await (change === "changed" ? client.kv.put("k", "two") : client.kv.delete("k"));
    await page.getByText(change === "changed" ? "Version 2" : "Key not found").waitFor();
    await page.getByRole("button", { name: "Save" }).click();
    await refusal(page);
    expect(await draft.inputValue()).toBe("mine");
    expect((await client.kv.get("k"))?.text).toBe(change === "changed" ? "two" : undefined);
  });

  test("a large number and its change are shown with their digits", async () => {
    const { url, client } = await startMember();
    await client.kv.put("k", '{"tenant":1234567890123456789}');
    await client.kv.put("k", '{"tenant":1234567890123456799}');
    const page = await openPage(browser(), keyPage(url, "k"));
    await page.getByText('-   "tenant": 1234567890123456789').waitFor();
    await page.getByText('+   "tenant": 1234567890123456799').waitFor();
    const value = page.getByRole("region", { name: "Value" });
    expect(await value.locator("pre").textContent()).toContain("1234567890123456799");
  });
});
