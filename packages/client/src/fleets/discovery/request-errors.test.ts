// @module-tag discovery
// @module-tag needs/node

import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { seededPrng, VirtualClock } from "@conclave/base";
import { expect, onTestFinished, test, vi } from "vitest";
import { Balancer } from "./balancer.ts";
import { type FetchOptions, fetchFrom } from "./fetch.ts";

const echo: RequestListener = (request, response) => {
  text(request).then(
    (body) => response.end(body),
    () => {},
  );
};

async function service(listener = echo) {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const addr = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const clock = new VirtualClock();
  const balancer = new Balancer(
    { clock, prng: seededPrng(1) },
    { balance: "p2c", zone: null, zoneMin: 1 },
  );
  const endpoint = { key: addr, addr, weight: 1, zone: null, status: "up", meta: null } as const;
  balancer.apply({ puts: new Map([[addr, endpoint]]), deletes: new Set() });
  const blamed = vi.spyOn(balancer, "onFailure");
  const send = (options: object) =>
    fetchFrom("files", balancer, clock, "/", options as FetchOptions);
  return { server, clock, blamed, send };
}

const streamed = (body: unknown) => ({ method: "POST", body, duplex: "half" });
const report = () => Readable.from([Buffer.from("report")]);

async function* startThen(rest: () => Promise<unknown>) {
  yield Buffer.from("rep");
  await rest();
}

const KINDS = {
  "a Node stream": (chunks: AsyncIterable<Uint8Array>) => Readable.from(chunks),
  "a web stream": (chunks: AsyncIterable<Uint8Array>) => Readable.toWeb(Readable.from(chunks)),
};

test.each(
  Object.entries({
    Expect: () => ({ method: "POST", body: "report", headers: { expect: "100-continue" } }),
    "Keep-Alive": () => ({ headers: { "keep-alive": "timeout=5" } }),
    "Transfer-Encoding": () => ({
      ...streamed(report()),
      headers: { "transfer-encoding": "chunked" },
    }),
    "a wrong Content-Length": () => ({
      method: "POST",
      body: "report",
      headers: { "content-length": "99" },
    }),
    "a stream without duplex": () => ({ method: "POST", body: report() }),
    "a stream with GET": () => ({ body: report(), duplex: "half" }),
    "a stream that has been read": async () => {
      const body = report();
      await text(body);
      return streamed(body);
    },
  }),
)("%s is a TypeError, and no failure of the instance", async (_, options) => {
  const { blamed, send } = await service();
  await expect(send(await options())).rejects.toThrow(TypeError);
  expect(blamed).not.toHaveBeenCalled();
});

test.each(Object.entries(KINDS))(
  "%s arrives whole, and its failure is not the instance's",
  async (_, streamOf) => {
    const { server, blamed, send } = await service();
    expect(await (await send(streamed(streamOf(report())))).text()).toBe("report");
    const cause = new Error("aborted");
    const requested = once(server, "request");
    const broken = startThen(() => requested.then(() => Promise.reject(cause)));
    await expect(send(streamed(streamOf(broken)))).rejects.toMatchObject({
      code: "CANCELLED",
      outcome: "unknown",
      cause,
    });
    expect(blamed).not.toHaveBeenCalled();
  },
);

test.each(Object.entries(KINDS))(
  "an instance that resets the connection while it receives %s has failed",
  async (_, streamOf) => {
    const { blamed, send } = await service((request) => request.socket.destroy());
    const endless = streamOf(startThen(() => new Promise(() => {})));
    await expect(send(streamed(endless))).rejects.toMatchObject({ code: "UNAVAILABLE" });
    expect(blamed).toHaveBeenCalledOnce();
  },
);

test("a timeout while the body has no data is not the instance's failure", async () => {
  const { server, clock, blamed, send } = await service();
  const sending = send({ ...streamed(startThen(() => new Promise(() => {}))), timeout: "1s" });
  await once(server, "request");
  clock.advance(1_000);
  await expect(sending).rejects.toMatchObject({
    code: "TIMEOUT",
    message: expect.stringContaining("had not ended"),
  });
  expect(blamed).not.toHaveBeenCalled();
});
