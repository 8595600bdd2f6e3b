// @module-tag console
// @module-tag needs/processes

import { type Client, connect } from "@conclave/client";
import type { Page, Route } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { chromium, missingOf } from "../../support/tools.ts";
import {
  accessibilityProblems,
  browserOfSuite,
  openPage,
  signIn,
  takeScreenshot,
  takeScreenshots,
} from "./browser.ts";
import { addEntry, at, startMember } from "./shop.ts";

const SUITE = { timeout: 90_000, skip: !chromium.present };

const keyPage = (url: string, key: string) => `${url}/ui/keys?key=${encodeURIComponent(btoa(key))}`;
const button = (page: Page, name: string) => page.getByRole("button", { name }).first();
const draftOf = (page: Page) => page.getByRole("textbox", { name: "Value" });
const success = (page: Page) => page.getByRole("region", { name: "Result" }).getByText(/./);
const failure = (page: Page) => page.getByRole("dialog").getByRole("alert");

async function perform(page: Page, label: string): Promise<void> {
  await button(page, `${label}:`).click();
  await page.getByRole("dialog").getByRole("button", { name: label }).click();
}

/** `shop` may write its prefix and read `config/`, and `viewer` may only read `shop/`. */
async function addUsers({ users }: Client): Promise<void> {
  for (const name of ["root", "shop", "viewer"]) {
    await users.addRole(name);
    await users.add(name, name);
    await users.grantRole(name, name);
  }
  await users.grantPermission("shop", "readwrite", { prefix: "shop/" });
  await users.grantPermission("shop", "read", { prefix: "config/" });
  await users.grantPermission("viewer", "read", { prefix: "shop/" });
  await users.enableAuth();
}

async function startProcess() {
  const cluster = await ProcessCluster.start();
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const member = cluster.member("m1");
  const url = `http://${member.endpoint.replace("http://", "")}`;
  const client = await connect(url, { auth: { username: "root", password: "root" } });
  onTestFinished(() => client.close());
  await client.kv.put("shop/motd", "one");
  return { member, url, client };
}

describe(`the console shows results and keeps drafts${missingOf([chromium])}`, SUITE, () => {
  const browser = browserOfSuite();

  async function queueWithLetters(...ids: readonly string[]) {
    const { url, client } = await startMember();
    const queue = client.queue<string>("profiles");
    const worker = queue.work(() => Promise.reject(new Error("503")), { retries: 0, onError() {} });
    for (const [index, id] of ids.entries()) {
      await queue.add(`update ${index}`, { id });
      await expect.poll(async () => (await queue.counts()).dead).toBe(index + 1);
    }
    await worker[Symbol.asyncDispose]();
    return { queue, page: await openPage(browser(), `${url}/ui/queues?name=profiles`) };
  }

  test("Retry all queues two dead letters with one ID, or says why one stays", async () => {
    const { queue, page } = await queueWithLetters("user-7", "user-7");
    await perform(page, "Retry all");
    const result = await success(page).or(failure(page)).textContent();
    const { dead } = await queue.counts();
    expect(result).toMatch(dead === 0 ? /^Done: Retry/ : /Only 1 of 2 .*1 must stay/);
  });

  test("a dead letter whose ID belongs to a waiting job is not said to be deleted", async () => {
    const { queue, page } = await queueWithLetters("user-7", "user-8");
    await queue.add("later", { id: "user-7" });
    await perform(page, "Retry all");
    expect(await failure(page).textContent()).toMatch(/^Only 1 of 2 .*1 must stay/);
    await takeScreenshot(page, "retry-incomplete");
    await button(page, "Cancel").click();
    await page.locator("summary", { hasText: "user-7" }).click();
    await perform(page, "Retry");
    expect(await failure(page).textContent()).toMatch(/^Nothing was changed. 1 must stay/);
  });

  test("a draft outlasts Escape and a restart, but not another user's sign-in", async () => {
    const { member, url, client } = await startProcess();
    await addUsers(client);
    const page = await openPage(browser(), keyPage(url, "shop/motd"));
    await signIn(page, "shop");
    await button(page, "Edit").click();
    await draftOf(page).fill("mine");
    await page.keyboard.press("Escape");
    await member.terminate();
    await member.restart();
    await page.getByRole("heading", { name: "Sign in to Conclave" }).waitFor();
    expect(await page.content()).not.toContain("motd");
    await signIn(page, "shop");
    expect(await draftOf(page).inputValue()).toBe("mine");
    await button(page, "Save").click();
    expect(await success(page).textContent()).toBe("Saved shop/motd");
    expect((await client.kv.get("shop/motd"))?.text).toBe("mine");
    await takeScreenshot(page, "saved");
    expect(await accessibilityProblems(page)).toEqual([]);

    await page.getByText("Version 2").waitFor();
    await button(page, "Edit").click();
    await draftOf(page).fill("private");
    await client.users.changePassword("shop", "new");
    await signIn(page, "viewer");
    await page.getByText("Version 2").waitFor();
    expect(await page.locator("dialog").count()).toBe(0);
  });

  test("a sign-out in another tab leaves no name in this one", async () => {
    const { url, client } = await startMember({ bcryptCost: 4 });
    await client.kv.put("shop/motd", "one");
    await addUsers(client);
    const page = await openPage(browser(), keyPage(url, "shop/motd"));
    await signIn(page, "shop");
    await button(page, "Edit").click();
    await draftOf(page).fill("mine");
    await button(await openPage(browser(), `${url}/ui/`), "Sign out").click();
    await expect.poll(() => page.title()).toBe("Sign in – Conclave");
    await expect.poll(() => page.url()).toBe(`${url}/ui/`);
    expect(await page.content()).not.toContain("motd");
    await signIn(page, "shop");
    expect(await draftOf(page).inputValue()).toBe("mine");
  });

  test("an earlier confirmation is not shown for a save that is pending or has failed", async () => {
    const { url, client } = await startMember();
    await client.kv.put("k", "one");
    const page = await openPage(browser(), keyPage(url, "k"));
    const save = async (text: string): Promise<void> => {
      await button(page, "Edit").click();
      await draftOf(page).fill(text);
      await button(page, "Save").click();
    };
    await save("two");
    await success(page).waitFor();
    const held = Promise.withResolvers<Route>();
    await page.route("**/ui/api/act", held.resolve);
    await save("three");
    const request = await held.promise;
    await button(page, "Close").waitFor();
    expect(await page.locator(".success").textContent()).toBe("");
    await request.abort();
    await failure(page).waitFor();
    expect(await page.locator(".success").textContent()).toBe("");
  });

  test("a save times out while the member hangs, and a dismissed one returns with its refusal", async () => {
    const { member, url, client } = await startProcess();
    const page = await openPage(browser(), keyPage(url, "shop/motd"));
    await button(page, "Edit").click();
    await draftOf(page).fill("mine");
    await client.kv.put("shop/motd", "two");
    process.kill(member.pid, "SIGSTOP");
    try {
      await button(page, "Save").click();
      expect(await failure(page).textContent()).toMatch(/did not respond.*may have taken effect/);
      await button(page, "Save").click();
      await button(page, "Close").click();
      await page.getByRole("dialog").waitFor({ state: "detached" });
    } finally {
      process.kill(member.pid, "SIGCONT");
    }
    expect(await failure(page).textContent()).toMatch(/^Nothing was changed/);
    expect(await draftOf(page).inputValue()).toBe("mine");
  });

  test("the editor shows a newer value, and replaces only the one that was accepted", async () => {
    const { url, client } = await startMember();
    await client.kv.put("k", "one");
    const page = await openPage(browser(), keyPage(url, "k"));
    await button(page, "Edit").click();
    await draftOf(page).fill("mine");
    const current = page.getByRole("region", { name: "Current value" });
    await client.kv.put("k", "second");
    await current.getByText("second").waitFor();
    await current.getByRole("checkbox").check();
    await client.kv.put("k", "third");
    await current.getByText("third").waitFor();
    await button(page, "Save").click();
    await failure(page).waitFor();
    await takeScreenshots(page, "conflict");
    expect(await accessibilityProblems(page)).toEqual([]);
    await current.getByRole("checkbox").check();
    await button(page, "Save").click();
    await success(page).waitFor();
    expect((await client.kv.get("k"))?.text).toBe("mine");

    await page.getByText("Version 4").waitFor();
    await button(page, "Delete:").click();
    await page.getByRole("dialog").getByText("cannot show or restore a deleted key").waitFor();
  });

  test("a user sees its own totals and permitted actions, and leaves no name at its sign-out", async () => {
    const { url, client } = await startMember({ bcryptCost: 4 });
    for (const key of ["bank/a", "bank/b", "config/a", "shop/a"]) await client.kv.put(key, "1");
    await addEntry(client, "bank/audit", at("bank-1", 7, "audit", 60));
    await addEntry(client, "shop/orders", at("shop-1", 8, "ship", 60));
    await using shop = await connect(url, { namespace: "shop/" });
    await shop.queue("mail").add("hello", { id: "welcome" });
    const shopKeys = await client.kv.count({ prefix: "shop/" });
    await addUsers(client);
    const page = await openPage(browser(), `${url}/ui/`);
    const total = (name: string) =>
      page.locator(".total", { hasText: name }).locator("dd").textContent();
    const actionsAt = async (address: string, content: string) => {
      await page.goto(address);
      await page.getByRole("main").getByText(content).first().waitFor();
      return page.getByRole("button", { name: /^Edit|: .*\?$/ }).allTextContents();
    };
    for (const [user, keys, mayWrite] of [
      ["shop", shopKeys + 1, true],
      ["viewer", shopKeys, false],
    ] as const) {
      await signIn(page, user);
      expect([await total("Keys"), await total("Leases")]).toEqual([`${keys}`, "1"]);
      const offered = [
        ...(await actionsAt(
          keyPage(url, "config/a"),
          user === "shop" ? "Version 1" : "Key not found",
        )),
        ...(await actionsAt(`${url}/ui/leases`, "shop-1")),
        ...(await actionsAt(`${url}/ui/queues?name=mail&in=shop/`, "welcome")),
        ...(await actionsAt(keyPage(url, "shop/a"), "Version 1")),
        ...(await actionsAt(`${url}/ui/locks?name=shop/orders`, "shop-1")),
      ];
      expect(offered).toEqual(
        mayWrite ? ["Revoke", "Pause", "Edit", "Delete", "Force release"] : [],
      );
      await button(page, "Sign out").click();
      await expect.poll(() => page.title()).toBe("Sign in – Conclave");
      expect(page.url() + (await page.content())).not.toContain("orders");
    }
  });

  test("an open page shows the remedy when its member begins to refuse it", async () => {
    const { url } = await startMember();
    const page = await openPage(browser(), `${url}/ui/`);
    await page.getByText("Live from m1").waitFor();
    await page.setExtraHTTPHeaders({ "x-forwarded-for": "192.0.2.1" });
    await page.getByRole("link", { name: "Keys" }).click();
    await page.getByRole("alert").getByText("conclave auth enable").waitFor();
  });
});
