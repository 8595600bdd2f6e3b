import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { startPostgres } from "../../support/postgres-process.ts";
import { chromium, missingOf } from "../../support/tools.ts";
import {
  accessibilityProblems,
  browserOfSuite,
  openPage,
  takeScreenshot,
  takeScreenshots,
} from "../console/browser.ts";
import { Program } from "./program.ts";

const missing = missingOf([chromium]);

const seat = (tab: Page, name: string) => tab.getByRole("checkbox", { name, exact: true });

/** Presses a button with the keyboard, and waits for a message. */
async function press(tab: Page, name: string, message: string): Promise<void> {
  await tab.getByRole("button", { name }).press("Enter");
  await tab.getByRole("status").getByText(message).waitFor();
}

async function reserve(tab: Page, seats: string[], message = "Reserved for"): Promise<void> {
  for (const name of seats) await seat(tab, name).check();
  await press(tab, "Reserve", message);
}

export function describePage(): void {
  describe.skipIf(missing !== "")(`its page${missing}`, () => {
    const browser = browserOfSuite();

    test("lets two tabs compete for seats and see each other's purchases", async () => {
      await using postgres = await startPostgres();
      await using shop = new Program("development", { DATABASE_URL: postgres.url });
      const url = await shop.urlOf("shop");
      const [first, second] = [await openPage(browser(), url), await openPage(browser(), url)];

      await reserve(first, [], "Select between one and ten seats.");
      // The second tab asks for a seat before it has learned of the first one's reservation.
      await second.route("**/reservations", (route) =>
        route.request().method() === "GET" ? route.abort() : route.continue(),
      );
      await reserve(first, ["A4", "A5", "A6", "D2", "D3"]);
      await reserve(second, ["A6"], "a seat is already reserved");
      await second.unrouteAll();
      expect(await seat(second, "A6, taken").isDisabled()).toBe(true);
      await first.reload();
      await first.getByRole("status").getByText("Still reserved: A4, A5, A6, D2, D3.").waitFor();
      expect(await seat(first, "A6").isChecked()).toBe(true);
      await press(first, "Pay $350.00", "You bought A4, A5, A6, D2, D3 for $350.00.");
      expect(await seat(second, "A6, sold").isDisabled()).toBe(true);

      await reserve(first, ["B7"]);
      await seat(second, "B7, taken").waitFor();
      await press(first, "Cancel", "The reservation is cancelled.");
      await reserve(second, ["B7", "B8"]);
      // The page repeats a purchase that fails, and a list of the seats too.
      await postgres.restart(async () => {
        const failed = second.waitForResponse((response) => response.status() === 503);
        await press(second, "Pay $80.00", "Waiting for the payment");
        await failed;
        await second.reload();
        await first.reload();
        await first.getByText("Reconnecting").waitFor();
      });
      await seat(second, "B7, yours").waitFor();
      for (const name of ["A4, yours", "B7, sold"]) await seat(first, name).waitFor();

      await reserve(first, ["E8", "E9"]);
      await reserve(second, ["C5", "C6"]);
      await seat(second, "E8, taken").waitFor();
      for (const colorScheme of ["light", "dark"] as const) {
        await second.emulateMedia({ colorScheme });
        expect(await accessibilityProblems(second)).toEqual([]);
      }
      await takeScreenshots(second, "shop");
      await second.setViewportSize({ width: 800, height: 750 });
      await takeScreenshot(second, "shop-readme");
    });
  });
}
