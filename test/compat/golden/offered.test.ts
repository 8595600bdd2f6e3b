import { beforeAll, describe, expect, test } from "vitest";
import { isAccepted, type Names, type Offered, offeredToday } from "./offered.ts";
import { recordedOffers } from "./releases.ts";

const KINDS = [
  { kind: "flags", title: "command-line flags" },
  { kind: "defaults", title: "defaults of server options" },
  { kind: "exitCodes", title: "exit codes" },
  { kind: "httpRoutes", title: "HTTP routes" },
  { kind: "metrics", title: "metrics" },
  { kind: "grpcMethods", title: "gRPC methods" },
  { kind: "errorCodes", title: "error codes of the SDK" },
] as const;

const REMEDY =
  "Users rely on these. Keep them, and add an alternative instead. " +
  "If the old result was wrong, correct it in test/compat/golden/releases too, and say why in the commit.";

let today: Offered;
beforeAll(async () => {
  today = await offeredToday();
}, 120_000);

describe.each(recordedOffers())("compatibility with $commit", ({ commit, offered }) => {
  test.each(KINDS)("the $title are unchanged", ({ kind, title }) => {
    expect(changes(offered[kind], today[kind]), `${title} of ${commit}: ${REMEDY}`).toEqual([]);
  });

  test("the server accepts the same arguments", () => {
    const refused = offered.acceptedArguments.filter((argument) => !isAccepted(argument));
    expect(refused, `arguments that ${commit} accepted: ${REMEDY}`).toEqual([]);
  });
});

function changes(before: Names, now: Names): readonly string[] {
  return Object.entries(before)
    .filter(([name, meaning]) => now[name] !== meaning)
    .map(([name, meaning]) => `${name} was "${meaning}", ${changeOf(now[name])}`);
}

function changeOf(meaning: string | undefined): string {
  return meaning === undefined ? "is missing now" : `is "${meaning}" now`;
}
