// @module-tag tooling
// @module-tag needs/processes

import { expect, test } from "vitest";
import { withSection } from "./page-section.ts";

const page = "# Page\n\n<!-- a -->\nold\n<!-- end of a -->\n\nBy hand.\n";

test("a section replaces only the text between its markers", () => {
  const written = withSection(page, "a", "new\n\n");
  expect(written).toBe("# Page\n\n<!-- a -->\nnew\n<!-- end of a -->\n\nBy hand.\n");
  expect(withSection(written, "a", "new")).toBe(written);
});

test("a new section is appended to the page", () => {
  expect(withSection(page, "b", "text")).toBe(`${page}\n<!-- b -->\ntext\n<!-- end of b -->\n`);
});

test("a page with only one of a section's markers is rejected", () => {
  expect(() => withSection(page.replace("<!-- end of a -->\n", ""), "a", "x")).toThrow(
    "markers of section a",
  );
});
