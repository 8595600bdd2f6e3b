// @module-tag shutdown
// @module-tag jobs
// @module-tag needs/node

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { OwnershipSignal } from "./ownership-signal.ts";

test("the program's listener sees an abort", () => {
  const source = new OwnershipSignal(() => {});
  source.internalSignal.addEventListener("abort", () => {});
  source.abort(() => new Error("stop"));
  expect(source.wasAbortSeen).toBe(true);
});

test("a response that was left unread does not see an abort", async () => {
  const server = createServer((_, response) => response.end(Buffer.alloc(1_000_000)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const source = new OwnershipSignal(() => {});
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const response = await fetch(url, { signal: source.internalSignal });
  source.abort(() => new Error("stop"));
  expect([response.status, source.wasAbortSeen]).toEqual([200, false]);
});

test("a signal is checked when it is read through a proxy that hides its internals", () => {
  const source: OwnershipSignal = new OwnershipSignal(() => source.abort(() => "lost"));
  const signal = source.internalSignal;
  const proxy = new Proxy(signal, {
    get: (target, name, receiver) =>
      String(name).startsWith("Symbol(k") ? undefined : Reflect.get(target, name, receiver),
  });
  expect([proxy.aborted, proxy.reason]).toEqual([true, "lost"]);
});
