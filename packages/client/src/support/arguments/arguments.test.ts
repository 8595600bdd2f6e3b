// @module-tag basics
// @module-tag needs/node
// @module-tag slow

import { expect, test, vi } from "vitest";

test("the unknown option prefix suggests namespace, if that is an option", async () => {
  vi.resetModules(); // Each warning is emitted once per process.
  const { checkOptions } = await import("./arguments.ts");
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  checkOptions({ prefix: "shop/" }, { namespace: 0, tls: 0 });
  const [[message] = []] = warn.mock.calls;
  warn.mockRestore();
  expect(message).toContain('did you mean "namespace"?');
});

test("ten thousand unknown options cause warnings only for the first names of each function", async () => {
  vi.resetModules();
  const { checkOptions } = await import("./arguments.ts");
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const rules = [{ ttl: 0 }, { timeout: 0 }] as const;
  for (let order = 0; order < 10_000; order += 1) {
    for (const each of rules) checkOptions({ [`order-${Object.keys(each)}-${order}`]: 1 }, each);
    checkOptions(`order ${order}`, rules[0]);
  }
  const many = Object.fromEntries(Array.from({ length: 10_000 }, (_, at) => [`field-${at}`, at]));
  checkOptions(many, { label: 0 });
  const messages = warn.mock.calls.map(([message]) => message);
  warn.mockRestore();
  expect(messages).toEqual([
    'unknown option "order-ttl-0" is ignored',
    'unknown option "order-timeout-0" is ignored',
    'options must be an object; "order 0" is ignored',
    ...[1, 2, 3, 4].flatMap((at) => [
      `unknown option "order-ttl-${at}" is ignored`,
      `unknown option "order-timeout-${at}" is ignored`,
    ]),
    ...[0, 1, 2, 3, 4].map((at) => `unknown option "field-${at}" is ignored`),
  ]);
});
