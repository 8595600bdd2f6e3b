// @module-tag config
// @module-tag needs/node

import { expect, test } from "vitest";
import { isLocalUrl } from "./addresses.ts";
import { parseEndpointUrl } from "./values.ts";

test.each([
  ["http://Member-1.Example:80", "Member-1.Example", 80],
  ["https://[0:0:0:0:0:0:0:1]:443", "::1", 443],
  ["unix://café.sock:0", "café.sock", 0],
])("%s keeps its port, and the text from which IDs are derived", (text, host, port) => {
  expect(parseEndpointUrl(text, "listenClientUrls")).toMatchObject({ host, port, text });
});

test("a URL with a password is refused without quoting it", () => {
  const parse = () => parseEndpointUrl("http://app:s3cret@m1:2379", "advertiseClientUrls");
  expect(parse).toThrow('without credentials; received "http://m1:2379"');
});

test.each([
  ["http://localhost:2379", true],
  ["127.8.0.1:2379", true],
  ["https://[::1]:2379/", true],
  ["http://[::ffff:127.0.0.1]:2379", true],
  ["unix:///run/conclave.sock", true],
  ["unix1.example:2379", false],
  ["http://127.0.0.1.example:2379", false],
  ["http://localhost:1@example.org", false],
  ["http://0.0.0.0:2379", false],
])("whether %s is local: %s", (url, isLocal) => expect(isLocalUrl(url)).toBe(isLocal));
