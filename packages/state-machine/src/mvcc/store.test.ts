// @module-tag kv
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { Member } from "../testing/member.ts";

test("large values are cached when they are read, and writing them evicts nothing", () => {
  const member = new Member({ valueCacheBytesMax: 1024 * 1024 });
  member.put("small", "v");
  for (let count = 0; count < 40; count += 1) member.put("large", "v".repeat(64 * 1024));
  using get = vi.spyOn(member.store, "get");
  member.range("small");
  expect(get).not.toHaveBeenCalled();
  member.range("large");
  member.range("large");
  expect(get).toHaveBeenCalledOnce();
});
