// @module-tag auth
// @module-tag console
// @module-tag needs/node

import { type ByteString, VirtualClock } from "@conclave/base";
import type { UserDirectory } from "@conclave/state-machine";
import { expect, test } from "vitest";
import { Sessions } from "./sessions.ts";

const HOUR_MS = 3_600_000;
const SHOP = "shop" as ByteString;

function sessionsOf(memberId = 1n) {
  const clock = new VirtualClock();
  const users = { since: () => 7 } as Partial<UserDirectory> as UserDirectory;
  const sessions = new Sessions(users, clock, memberId, true);
  const [cookie = "", ...attributes] = sessions.begin(SHOP).split("; ");
  const userOf = (text: string) => sessions.userOf(new Map([["cookie", text]]));
  return { clock, cookie, attributes, userOf };
}

test("a session is found among other cookies, in one field or in several as HTTP/2 sends them", () => {
  const { cookie, userOf } = sessionsOf();
  expect([`a=1; ${cookie}; b=2`, `a=1, ${cookie}`].map(userOf)).toEqual([SHOP, SHOP]);
  expect(["", `x${cookie}`, cookie.slice(0, -1)].map(userOf)).toEqual([null, null, null]);
});

test("members on the same host have separate sessions", () => {
  const other = sessionsOf(2n);
  const { cookie, userOf } = sessionsOf();
  expect(userOf(`${other.cookie}; ${cookie}`)).toBe(SHOP);
  expect(userOf(other.cookie)).toBeNull();
});

test("a TLS session has a secure cookie, and ends after twelve idle hours", () => {
  const { clock, cookie, attributes, userOf } = sessionsOf();
  expect(attributes).toContain("Secure");
  clock.advance(11 * HOUR_MS);
  expect(userOf(cookie)).toBe(SHOP);
  clock.advance(11 * HOUR_MS);
  expect(userOf(cookie)).toBe(SHOP);
  clock.advance(13 * HOUR_MS);
  expect(userOf(cookie)).toBeNull();
});
