// @module-tag deploy
// @module-tag docs
// @module-tag needs/cores

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { chromium, conclaveServer, missingOf, openssl } from "../support/tools.ts";
import { browserOfSuite } from "../system/console/browser.ts";
import { blocksIn } from "./examples.ts";
import { matchesPage, runSteps, stepsOf } from "./shell-steps.ts";
import { startWitness, witnessLost } from "./witness-steps.ts";

const TIMEOUT_MS = 400_000;
const missing = missingOf([conclaveServer, openssl, chromium]);

const step = (typed: string) => ({ page: "the test", typed, shown: null });

/** Writes the arguments of the page's `createClient` to a file, for the witness. */
const SAVE_SETTINGS = `node --input-type=module > app.json <<'END'
const createClient = (endpoints, options) => console.log(JSON.stringify({ endpoints, options }));
${blocksIn("docs/operate/rehearse.md", "js")[0]!.replace(/^import \{ createClient.*/m, "")}
END`;

describe.skipIf(missing !== "")(`the rehearsal of production${missing}`, () => {
  const browser = browserOfSuite();

  test(
    "has a console, survives a lost member, and restores a backup",
    async () => {
      const directory = mkdtempSync(join(tmpdir(), "rehearse-"));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      const [access, seen] = [join(directory, "access"), join(directory, "seen")];
      const steps = stepsOf("rehearse.md");
      const running = runSteps(
        [
          ...steps.slice(0, 3),
          step(
            `echo https://127.0.0.1:12379/ui/ $(cat root.txt) > access; ln -s "$PWD/access" '${access}'`,
          ),
          step(`until [ -e '${seen}' ]; do sleep 0.2; done`),
          step(SAVE_SETTINGS),
          await startWitness("app.json"),
          ...steps.slice(3, 5),
          witnessLost("nothing"),
          ...steps.slice(5),
          witnessLost("the lock…"),
        ],
        TIMEOUT_MS,
      );
      try {
        await vi.waitUntil(() => existsSync(access), TIMEOUT_MS);
        const [url = "", password = ""] = readFileSync(access, "utf8").split(/\s/);
        const page = await browser().newPage();
        await page.goto(url);
        await page.getByLabel("User").fill("root");
        await page.getByLabel("Password").fill(password);
        await page.getByRole("button", { name: "Sign in" }).click();
        await page.getByRole("row", { name: "m3" }).waitFor();
      } finally {
        writeFileSync(seen, "");
        expect((await running).filter((outcome) => !matchesPage(outcome))).toEqual([]);
      }
    },
    TIMEOUT_MS + 20_000,
  );
});
