// @module-tag cli
// @module-tag needs/node

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { headersOf, httpCheck } from "./http-check.ts";

/** `/STATUS?LOCATION` responds with these, `/reset` closes the connection, and `/hang` never responds. */
async function serve() {
  const seen: string[] = [];
  const server = createServer(({ url = "", headers, socket }, response) => {
    seen.push(`${headers.host} ${headers.authorization} ${headers["x-probe"]}`);
    const [, path, location] = /^\/(\w+)\??(.*)/.exec(url)!;
    if (path === "reset") socket.destroy();
    else if (path === "loop") response.writeHead(302, { location: url }).end();
    else if (path !== "hang") response.writeHead(Number(path), location ? { location } : {}).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { addr: `127.0.0.1:${(server.address() as AddressInfo).port}`, seen };
}

/** Runs the check twice. @returns its last error, and its warnings */
async function outcomeOf(url: string, headers: string[] = [], timeoutMs = 600_000) {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  try {
    const check = httpCheck(new URL(url), { headers: headersOf(headers) }, timeoutMs);
    const run = () => check(new AbortController().signal).catch((error: Error) => error.message);
    await run();
    return [await run(), ...warn.mock.calls.map(([text]) => text)];
  } finally {
    warn.mockRestore();
  }
}

test("a check reports the answer at the end of the redirects on its host", async () => {
  const [{ addr }, other] = [await serve(), await serve()];
  for (const [path, error] of [
    ["/308?/200", undefined],
    ["/304", undefined],
    ["/401", `GET http://${addr}/401 returned 401`],
    ["/301?/307?/503", `GET http://${addr}/503 returned 503`],
    [`/302?http://${other.addr}/500`, `GET http://${other.addr}/500 returned 500`],
    ["/303?/reset", `GET http://${addr}/reset failed: socket hang up`],
  ]) {
    expect(await outcomeOf(`http://${addr}${path}`), path).toEqual([error]);
  }
});

test("a redirect that cannot be followed passes with one warning", async () => {
  const [{ addr }, other] = [await serve(), await serve()];
  const otherName = other.addr.replace("127.0.0.1", "localhost");
  for (const [path, why, timeoutMs] of [
    [`/302?http://${otherName}/503`, `it leads to http://${otherName}`],
    ["/302?ftp://127.0.0.1/", "it leads to ftp://"],
    ["/302?/401", `GET http://${addr}/401 returned 401`],
    ["/302?/403", `GET http://${addr}/403 returned 403`],
    ["/302", "no valid Location"],
    ["/loop", "more than 10 steps"],
    [`/301?https://${addr}/503`, `GET https://${addr}/503 failed`],
    [`/302?http://${other.addr}/hang`, "timed out", 20],
  ] as const) {
    const outcome = await outcomeOf(`http://${addr}${path}`, [], timeoutMs);
    expect(outcome, path).toEqual([undefined, expect.stringContaining(why)]);
  }
});

test("headers and credentials are sent again after a redirect to the name in the Host header", async () => {
  const { addr, seen } = await serve();
  const headers = ["Host: localhost:1", "X-Probe:a", " x-probe: b\r"];
  const outcome = await outcomeOf(`http://u:p@${addr}/308?http://localhost:1/503`, headers);
  expect(outcome).toEqual([`GET http://${addr}/503 returned 503`]);
  expect(seen).toEqual(Array(4).fill(`localhost:1 Basic ${btoa("u:p")} a, b`));
});

test.each(["", "secret", ": secret", "a b: secret", "a: secret\nb: c", "a: secret\u2603"])(
  "the header %j is refused without showing it",
  (line) =>
    expect(() => headersOf([line])).toThrow(/^--check-header must be "NAME: VALUE"(?!.*secret)/),
);
