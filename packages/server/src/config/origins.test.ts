// @module-tag config
// @module-tag needs/node

import { expect, test } from "vitest";
import { parseOrigins } from "./origins.ts";

test.each([
  ["https://c.example/", "https://c.example"],
  ["https://C.example:443", "https://c.example"],
  ["http://c.example:8080", "http://c.example:8080"],
  ["chrome-extension://abc/", "chrome-extension://abc"],
  ["*", "*"],
])("the origin %s is normalized to %s", (text, origin) => {
  expect(parseOrigins([text])).toEqual([origin]);
});

test.each([
  ["c.example", "must begin with a scheme"],
  ["localhost:3000", "must begin with a scheme"],
  ["https://*.example", "list each origin"],
  ["https://c.example/console", "must contain only a scheme"],
  ["https://", "must contain only a scheme"],
])("the origin %s is refused with the remedy", (text, remedy) => {
  expect(() => parseOrigins([text])).toThrow(remedy);
});
