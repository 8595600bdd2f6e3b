// @module-tag compatibility
// @module-tag needs/node
// @module-tag repeat/full

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { changes, REMEDY } from "./names.ts";
import { isAccepted, type Offered, offeredToday } from "./offered.ts";
import { recordedOffers } from "./releases.ts";

const KINDS = [
  { kind: "flags", title: "command-line flags" },
  { kind: "defaults", title: "defaults of server options" },
  { kind: "exitCodes", title: "exit codes" },
  { kind: "httpRoutes", title: "HTTP routes" },
  { kind: "metrics", title: "metrics" },
  { kind: "grpcMethods", title: "gRPC methods" },
  { kind: "errorCodes", title: "error codes of the SDK" },
  { kind: "commands", title: "commands and their options" },
  { kind: "warningCodes", title: "warning codes" },
] as const;

const checkout = join(import.meta.dirname, "../../..");

let today: Offered;
beforeAll(async () => {
  today = await offeredToday(checkout);
}, 120_000);

test("a recording has every warning code of the manual", () => {
  const page = readFileSync(join(checkout, "docs/reference/warnings.md"), "utf8");
  const documented = new Set(page.match(/(?<=^\| `)CONCLAVE_[A-Z_]+/gm));
  expect(Object.keys(today.warningCodes)).toEqual([...documented].sort());
});

describe.each(recordedOffers())("compatibility with $version", ({ version, offered }) => {
  test.each(KINDS)("the $title are unchanged", ({ kind, title }) => {
    expect(changes(offered[kind], today[kind]), `${title} of ${version}: ${REMEDY}`).toEqual([]);
  });

  test("the server accepts the same arguments", () => {
    const refused = offered.acceptedArguments.filter((argument) => !isAccepted(argument));
    expect(refused, `arguments that ${version} accepted: ${REMEDY}`).toEqual([]);
  });
});
