// @module-tag auth
// @module-tag console
// @module-tag needs/processes

import { describe, expect, test } from "vitest";
import { chromium, missingOf } from "../../support/tools.ts";
import { browserOfSuite, openPage } from "./browser.ts";
import { startMember } from "./shop.ts";

const SUITE = { timeout: 60_000, skip: !chromium.present };

describe(`navigation in the console${missingOf([chromium])}`, SUITE, () => {
  const browser = browserOfSuite({ keepsPages: true });

  /** Opens a page as a user who can read one prefix. */
  async function signedIn(path: string) {
    const { url, client } = await startMember({ bcryptCost: 4 });
    await client.kv.put("shop/till", "the secret");
    for (const name of ["root", "shop"]) {
      await client.users.addRole(name);
      await client.users.add(name, "password");
      await client.users.grantRole(name, name);
    }
    await client.users.grantPermission("shop", "read", { prefix: "shop/" });
    await client.users.enableAuth();
    const page = await openPage(browser(), `${url}/ui/${path}`);
    await page.getByRole("textbox", { name: "User" }).fill("shop");
    await page.getByLabel("Password").fill("password");
    await page.getByRole("button", { name: "Sign in" }).click();
    return { url, page };
  }

  test("a user with one prefix gets a link to it", async () => {
    const { page } = await signedIn("keys");
    const link = page.getByRole("link", { name: "shop/…" });
    await link.waitFor();
    expect(await page.getByText("0 keys").count()).toBe(0);
    await link.click();
    await page.getByText("the secret").waitFor();
  });

  test.each(["down", "silent"])("a sign-out fails visibly if the network is %s", async (state) => {
    const { page } = await signedIn("keys?prefix=shop/");
    await page.getByText("the secret").waitFor();
    await page.route("**/api/session", (route) => state === "down" && route.abort(), { times: 1 });
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("heading", { name: "Signing out has failed" }).waitFor();
    await page.getByRole("button", { name: "Try again" }).click();
    await page.getByRole("heading", { name: "Sign in to Conclave" }).waitFor();
    await page.reload();
    await page.getByRole("heading", { name: "Sign in to Conclave" }).waitFor();
    expect(await page.getByText("the secret").count()).toBe(0);
  });

  test("the back button shows no data after a sign-out", async () => {
    const { url, page } = await signedIn("keys?prefix=shop/");
    await page.getByText("the secret").waitFor();
    await page.evaluate(`addEventListener("pageshow", () => {
      sessionStorage.setItem("restored", document.body.textContent);
    }, { capture: true })`);
    await page.goto(`${url}/ui/members`);
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("heading", { name: "Sign in to Conclave" }).waitFor();
    await page.evaluate("history.back()");
    await page.waitForURL(/keys/);
    await page.getByRole("heading", { name: "Sign in to Conclave" }).waitFor();
    // Null would mean that the browser did not restore the page from its cache.
    const restored = await page.evaluate('sessionStorage.getItem("restored")');
    expect(restored).toEqual(expect.not.stringContaining("the secret"));
    expect(restored).not.toBeNull();
  });

  // A browser has six connections to a host.
  test.each(["keys", "events"])(
    "the pages that the browser keeps close their streams: %s",
    async (view) => {
      const { url } = await startMember();
      const page = await openPage(browser(), `${url}/ui/members`);
      for (let loads = 0; loads < 10; loads++) {
        const stream = page.waitForResponse(/\/api\/(live|events)/);
        await page.goto(`${url}/ui/${view}?prefix=${loads}`);
        expect((await stream).status()).toBe(200);
      }
    },
  );

  test("Previous on a shared link goes to the page before it", async () => {
    const { url, client } = await startMember();
    await Promise.all(Array.from({ length: 250 }, (_, at) => client.kv.put(`k${100 + at}`, "")));
    const first = await openPage(browser(), `${url}/ui/keys`);
    for (const key of ["k200", "k300"]) {
      await first.getByRole("button", { name: "Next" }).click();
      await first.getByRole("link", { name: key }).waitFor();
    }
    const shared = await openPage(browser(), first.url());
    for (const key of ["k200", "k100"]) {
      await shared.getByRole("button", { name: "Previous" }).click();
      await shared.getByRole("link", { name: key }).waitFor();
    }
    expect(shared.url()).toBe(`${url}/ui/keys`);
  });

  test("many users are shown in pages", async () => {
    const { url, client } = await startMember();
    await Promise.all(
      Array.from({ length: 150 }, (_, at) => client.users.add(`u${100 + at}`, null)),
    );
    const page = await openPage(browser(), `${url}/ui/members`);
    const users = page.getByRole("region", { name: "Users" });
    await users.getByText("u100").waitFor();
    expect(await users.locator("tbody tr").count()).toBe(100);
    await users.getByRole("button", { name: "Next" }).click();
    await users.getByText("u249").waitFor();
    expect(await users.locator("tbody tr").count()).toBe(50);
    await users.getByRole("button", { name: "Previous" }).click();
    await users.getByText("u100").waitFor();
  });
});
