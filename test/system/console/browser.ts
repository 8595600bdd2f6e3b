import { existsSync, mkdirSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import axe from "axe-core";
import { type BrowserContext, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished } from "vitest";
import { chromium as installed } from "../../support/tools.ts";

const FLAGS = [
  "--disable-background-networking",
  "--no-first-run",
  "--disable-sync",
  "--disable-quic",
  "--disable-component-update",
  // The browser can reach only the test servers.
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

const WIDE = { width: 1280, height: 800 };

/** Where the tests save screenshots for review. */
const SCREENSHOTS = join(import.meta.dirname, "../../../.cache/pictures");

function executablePath(): string {
  const { path } = installed;
  const places = (process.env.PATH ?? "").split(delimiter).map((place) => join(place, path));
  return path.includes("/") ? path : (places.find(existsSync) ?? path);
}

/**
 * A browser with its own profile, shared by the tests of a suite. Playwright disables the
 * cache of the back button, unless `keepsPages` is set.
 */
export function browserOfSuite({ keepsPages = false } = {}): () => BrowserContext {
  let context: BrowserContext | undefined;
  let profile = "";
  beforeAll(async () => {
    profile = await mkdtemp(join(tmpdir(), "console-browser-"));
    context = await chromium.launchPersistentContext(profile, {
      executablePath: executablePath(),
      args: FLAGS,
      ignoreDefaultArgs: keepsPages ? ["--disable-back-forward-cache"] : [],
      viewport: WIDE,
      ignoreHTTPSErrors: true,
    });
    context.setDefaultTimeout(30_000);
  }, 60_000);
  afterAll(async () => {
    await context?.close();
    await rm(profile, { recursive: true, force: true });
  });
  return () => context!;
}

/** Opens a page whose errors, including violations of its content security policy, fail the test. */
export async function openPage(context: BrowserContext, url: string): Promise<Page> {
  const page = await context.newPage();
  onTestFinished(() => page.close());
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("console", (message) => {
    const isExpected = /Failed to load resource|ERR_/.test(message.text());
    if (message.type() === "error" && !isExpected) errors.push(message.text());
  });
  onTestFinished(() => expect(errors).toEqual([]));
  await page.goto(url);
  return page;
}

/** The violations that axe-core finds. It runs through the debugger, so the content security policy does not block it. */
export async function accessibilityProblems(page: Page): Promise<readonly string[]> {
  const session = await page.context().newCDPSession(page);
  await session.send("Runtime.evaluate", { expression: axe.source });
  const run = "axe.run().then(({ violations }) => JSON.stringify(violations))";
  const { result } = await session.send("Runtime.evaluate", {
    expression: run,
    awaitPromise: true,
  });
  await session.detach();
  const violations: axe.Result[] = JSON.parse(result.value);
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ target, failureSummary }) => `${id}: ${target.join(" ")}: ${failureSummary}`),
  );
}

export async function takeScreenshot(page: Page, name: string): Promise<void> {
  mkdirSync(SCREENSHOTS, { recursive: true });
  await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });
}

/** Whether a part of the current page's tab is off screen. */
export function isCurrentTabHidden(page: Page): Promise<boolean> {
  return page.evaluate(`[...document.querySelectorAll("aside nav [aria-current]")]
    .map((tab) => tab.getBoundingClientRect())
    .some(({ left, right }) => left < 0 || right > innerWidth)`);
}

/** Saves light, dark, wide and narrow screenshots, and checks that the page does not overflow or hide its tab. */
export async function takeScreenshots(page: Page, name: string): Promise<void> {
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    for (const [size, width, height] of [
      ["wide", 1280, 800],
      ["narrow", 390, 800],
    ] as const) {
      await page.setViewportSize({ width, height });
      await takeScreenshot(page, `${name}-${colorScheme}-${size}`);
      const beyond = "document.documentElement.scrollWidth - innerWidth";
      expect(await page.evaluate(beyond), `${name} is too wide for ${width} pixels`).toBe(0);
      await expect.poll(() => isCurrentTabHidden(page), { timeout: 10_000 }).toBe(false);
    }
  }
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(WIDE);
}

/** Signs in as a user whose password is its name. */
export async function signIn(page: Page, name: string): Promise<void> {
  await page.getByRole("textbox", { name: "User" }).fill(name);
  await page.getByLabel("Password").fill(name);
  await page.getByRole("button", { name: "Sign in" }).click();
}
