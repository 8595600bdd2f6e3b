// @module-tag packaging
// @module-tag compatibility
// @module-tag needs/cores
// @module-tag ci

/** A change of the public API shows as a diff of api-report.txt. `npm run api` updates it. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { PUBLISHED } from "../../../scripts/entries.ts";
import { apiReportOf } from "./api-report.ts";
import { publicEntries } from "./project.ts";

const isBuilt = PUBLISHED.every((name) =>
  existsSync(join(root, "packages", name, "dist/.built-types")),
);

test.skipIf(!isBuilt)(
  "the published API equals its report (after npm run build)",
  async () => {
    const remedy = "if the change is intended, run npm run api, and commit the report";
    await expect(apiReportOf(new Map(publicEntries())), remedy).toMatchFileSnapshot(
      "api-report.txt",
    );
  },
  60_000,
);
