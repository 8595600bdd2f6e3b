// @module-tag fencing
// @module-tag needs/node
// @module-tag slow

import { once } from "node:events";
import { expect, test, vi } from "vitest";
import { op } from "../../etcd/kv/op.ts";

test("a write below the lock's name causes one warning, with the reason and a better key", async () => {
  vi.resetModules(); // The warning is emitted once per process.
  const { warnOfKeysBelow } = await import("./key-below-name.ts");
  const warnings: Error[] = [];
  const note = (warning: Error) => warnings.push(warning);
  process.on("warning", note);
  warnOfKeysBelow(["order/42"], [op.put("state/order/42", "paid"), op.put("order/421/a", "")]);
  warnOfKeysBelow(["order/42"], [op.delete("order/42/state"), op.get("order/42/state")]);
  const warned = once(process, "warning");
  warnOfKeysBelow(["a", "order/42"], [op.put(Buffer.from("order/42/state"), "paid")]);
  warnOfKeysBelow(["order/43"], [op.put("order/43/state", "paid")]);
  await warned;
  await new Promise(setImmediate);
  process.off("warning", note);
  expect(warnings).toMatchObject([{ code: "CONCLAVE_KEY_BELOW_LOCK" }]);
  expect(warnings[0]?.message).toMatch(/"order\/42\/state".*etcdctl.*"state\/order\/42"/);
});
