// @module-tag network
// @module-tag needs/node

import { Status } from "@conclave/base";
import { Watch } from "@conclave/wire";
import { expect, test } from "vitest";
import { createClient } from "../../connect.ts";
import { isCertificateFailure } from "../../support/runtime/retry.ts";
import { ScriptedCaller, statusOf, untilCalled } from "../../testing/scripted-caller.ts";

const TEXTS = [
  { text: "https://a:1: certificate has expired", is: true },
  { text: "handshake failed: bad certificate", is: true },
  { text: "Hostname/IP does not match certificate's altnames", is: true },
  { text: "https://a:1: read ECONNRESET", is: true },
  { text: "a:1: read ECONNRESET", is: false },
  { text: "certificate.test:2379: connect ECONNREFUSED", is: false },
  { text: "getaddrinfo ENOTFOUND my-certificate", is: false },
];

test.each(TEXTS)("a call that fails with $text is a certificate failure: $is", async (row) => {
  const caller = new ScriptedCaller();
  await using client = createClient("a:1", { transport: () => caller, retry: { retries: 0 } });
  const reading = client.kv.get("key").catch(isCertificateFailure);
  await untilCalled(caller);
  caller.takeUnary().fail(Status.UNAVAILABLE, row.text, false);
  expect(await reading).toBe(row.is);
});

test.each(TEXTS)("a stream that ends with $text is a certificate failure: $is", async (row) => {
  const caller = new ScriptedCaller();
  const open = caller.stream.bind(caller);
  caller.stream = (path, options, handler) => {
    queueMicrotask(() => handler.onEnd(statusOf(Status.UNAVAILABLE, row.text, false)));
    return open(path, options, handler);
  };
  await using client = createClient("a:1", { transport: () => caller });
  const error = await new Promise((onEnd) =>
    client.context.transport.stream(Watch.Watch, { onMessage: () => {}, onEnd }),
  );
  expect(isCertificateFailure(error)).toBe(row.is);
});
