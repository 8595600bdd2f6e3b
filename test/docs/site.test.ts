// @module-tag docs
// @module-tag needs/cores

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { succeed } from "../compat/published/project.ts";
import { chromium, missingOf } from "../support/tools.ts";
import { browserOfSuite, takeScreenshot } from "../system/console/browser.ts";
import { root } from "./public-api.ts";

const TIMEOUT_MS = 600_000;
/** As on GitHub Pages. */
const BASE = "/conclave/";
const missing = missingOf([chromium]);

let out = "";
/** The HTML of each page, by its path from the site's root. */
const pages = new Map<string, string>();

beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), "conclave-site-"));
  await succeed(root, ["env", `SITE_BASE=${BASE}`, "npm", "run", "docs", "--", out]);
  for (const file of readdirSync(out, { recursive: true, encoding: "utf8" })) {
    if (file.endsWith(".html")) pages.set(`/${file}`, readFileSync(join(out, file), "utf8"));
  }
}, TIMEOUT_MS);

afterAll(() => rm(out, { recursive: true, force: true }));

/** The files and anchors of the site that some HTML of `page` refers to. */
function linksIn(page: string, html = pages.get(page)!) {
  return [...html.matchAll(/<(?:a|img|link) [^>]*?(?:href|src)="(?!\w+:)([^"]+)"/g)].map(
    ([, link = ""]) => {
      const [path = "", anchor] = decodeURI(link).split("#");
      const absolute = path.startsWith("/")
        ? `/${path.slice(BASE.length)}`
        : join(dirname(page), path);
      return { path: path === "" ? page : absolute.replace(/\/$/, "/index.html"), anchor };
    },
  );
}

test("every link and image leads to a file of the site, and every anchor to a heading", () => {
  const broken = [...pages.keys()].flatMap((page) =>
    linksIn(page)
      .filter(({ path, anchor }) =>
        anchor && pages.has(path)
          ? !pages.get(path)!.includes(` id="${anchor}"`)
          : !existsSync(join(out, path)),
      )
      .map(({ path, anchor }) => `${page}: ${path}#${anchor}`),
  );
  expect([...new Set(broken)]).toEqual([]);
});

test("every page of the manual is in the navigation", () => {
  const sidebarOf = (page: string) =>
    linksIn(page, /<aside class="VPSidebar".*?<\/aside>/s.exec(pages.get(page)!)![0]).map(
      ({ path }) => path,
    );
  expect(sidebarOf("/index.html").join()).not.toContain("/inside/");
  const listed = ["/index.html", "/docs/inside/architecture.html", "/api.html"].flatMap(sidebarOf);
  const manual = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".md"))
    .map((file) => `/docs/${file.replace("README", "index").replace(/\.md$/, ".html")}`);
  expect(manual.length).toBeGreaterThan(40);
  expect(listed).toEqual(expect.arrayContaining([...manual, "/api.html"]));
});

test("the API reference lists every export with a summary, and starts with the three uses", () => {
  const index = pages.get("/api.html")!;
  const topics = [...index.matchAll(/<h2 id="([^"]+)"/g)].map(([, id]) => id);
  expect(topics.slice(0, 3)).toEqual([
    "leaders-and-shards",
    "critical-sections",
    "service-discovery",
  ]);
  const rows = [...index.matchAll(/<td><a href="([^"]+)">.*?<\/td>\s*<td>(?!<\/td>)/g)];
  const exported = [...pages.keys()].filter((page) => /^\/(?!modules)\w+\/conclave_/.test(page));
  expect(rows.map(([, page]) => page!.replace(BASE, "/")).sort()).toEqual(exported.sort());
});

test.each([
  ["/api.html", "<details", "conclave_client.Election.html", "conclave_client.HoldScope.html"],
  ["/classes/conclave_client.Locks.html", 'id="advanced"', 'id="request"', 'id="fromtoken"'],
  [
    "/interfaces/conclave_client.RequestOptions.html",
    'id="advanced"',
    'id="timeout"',
    'id="steal"',
  ],
])("%s lists advanced features after the common ones", (page, divider, common, advanced) => {
  const [before, ...after] = pages.get(page)!.split(divider);
  expect(before).toContain(common);
  expect(before).not.toContain(advanced);
  expect(after.join()).toContain(advanced);
});

describe.skipIf(missing !== "")(`in a browser${missing}`, () => {
  const browser = browserOfSuite();

  async function openSite() {
    const page = await browser().newPage();
    await page.route("**/*", (route) => {
      const path = join(
        out,
        new URL(route.request().url()).pathname.slice(BASE.length) || "index.html",
      );
      return route.fulfill(existsSync(path) ? { path } : { status: 404 });
    });
    await page.goto(`http://127.0.0.1${BASE}`, { waitUntil: "networkidle" });
    return page;
  }

  test("the sidebar starts with only the core", async () => {
    const page = await openSite();
    const shown = await page.locator(".VPSidebar a:visible").allInnerTexts();
    expect([shown.length, shown.at(-1)]).toEqual([13, "Guarantees"]);
    await takeScreenshot(page, "site");
  });

  test.each([
    ["mutex", "guides/guard-a-section"],
    ["32 names", "guides/lock-options"],
    ["STM", "guides/transactions"],
    ["semver", "stability"],
    ["cpu limit", "reference/your-process"],
    ["overload", "reference/locks"],
  ])("a search for %s finds %s first", async (word, path) => {
    const page = await openSite();
    await page.getByRole("button", { name: "Search" }).click();
    await page.locator("#localsearch-input").fill(word);
    expect(await page.locator("a.result").first().getAttribute("href")).toContain(
      `${BASE}docs/${path}.html`,
    );
  });

  test.each([1280, 1440, 1536, 1920])("the sidebar cuts off no label at %i px", async (width) => {
    const page = await browser().newPage();
    await page.setViewportSize({ width, height: 900 });
    await page.goto(pathToFileURL(join(out, "index.html")).href);
    await page.waitForFunction(
      `getComputedStyle(document.querySelector(".VPSidebar")).position === "fixed"`,
    );
    const cutOff = `[...document.querySelectorAll(".VPSidebar .text")]
      .filter((label) => label.getBoundingClientRect().right > label.closest("aside").getBoundingClientRect().right)
      .map((label) => label.textContent)`;
    expect(await page.evaluate(cutOff)).toEqual([]);
  });
});

test("the API reference covers the public entries only, at the paths of earlier releases", () => {
  const paths = [...pages.keys()];
  expect(paths).toEqual(
    expect.arrayContaining([
      "/functions/conclave_client.connect.html",
      "/functions/conclave_client_fencing.sqlFence.html",
      "/functions/conclave_server.startServer.html",
      "/functions/conclave_testing.simulate.html",
    ]),
  );
  expect(paths.filter((page) => /^\/modules.*_(internal|simulation|cluster)/.test(page))).toEqual(
    [],
  );
  const client = pages.get("/classes/conclave_client.Client.html");
  expect(client).toContain('id="close"');
  expect(client).not.toContain('id="context"'); // marked as internal
});

test("the site's tools are locked without a registry host, and are not in the repository's own lockfile", () => {
  expect(readFileSync(join(root, "site/pnpm-lock.yaml"), "utf8")).not.toMatch(/https?:\/\//);
  expect(readFileSync(join(root, "pnpm-lock.yaml"), "utf8")).not.toMatch(/vitepress|typedoc/);
});
