// @module-tag http
// @module-tag needs/processes

import { join } from "node:path";
import { expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { FROM_SOURCES } from "../../support/source-flags.ts";
import { type Exchange, overHttp1, overHttp2, overWebSocket, type Protocol } from "./exchanges.ts";
import { startWriter } from "./steady-writer.ts";

const PROGRAM = join(import.meta.dirname, "faulty-core-program.ts");
const WATCH = { method: "POST", path: "/v3/watch", body: '{"create_request":{"key":"YQ=="}}' };
const EVENTS = { method: "GET", path: "/v3/text/watch?key=a" };

const CASES: readonly (readonly [fault: string, Protocol, Exchange])[] = [
  ["Put request", overHttp1, { method: "POST", path: "/v3/kv/put", body: '{"key":"YQ=="}' }],
  // From a promise.
  ["Txn request", overHttp2, { method: "PUT", path: "/v3/text/keys/a", body: "1" }],
  ["Watch open", overHttp1, EVENTS],
  ["Watch cancel", overHttp1, { ...EVENTS, until: "progress" }],
  ["Watch request", overWebSocket, WATCH],
  ["Watch end", overHttp2, WATCH],
  // From a callback of the watch, and so below the core as well as above it.
  ["Range request", overHttp1, { ...EVENTS, path: `${EVENTS.path}&after=${2 ** 52}` }],
  // Through the guards of another reporter.
  ["RangeStream request", overHttp1, { method: "GET", path: "/discovery/prometheus?service=a" }],
  ["health read", overHttp1, { method: "GET", path: "/health" }],
];

// The cluster also fails the test if the boundary has caught anything.
test("an exception of the core ends the member when it passes through the gateway", async () => {
  const command = [process.execPath, ...FROM_SOURCES, PROGRAM];
  await using cluster = await ProcessCluster.start({ members: 3, command });
  const writer = await startWriter(cluster.urls);
  for (const [fault, protocol, exchange] of CASES) {
    const member = cluster.nextMember();
    const logged = member.log().length;
    const headers = { "grpc-metadata-fault": fault };
    const { status, isAborted } = await protocol(cluster.urlOf(member), { ...exchange, headers });
    expect(await member.ended(), fault).toBe(1);
    expect(member.log().slice(logged)).toContain(`injected into ${fault}`);
    const failure = exchange.path === "/health" ? 503 : 500;
    if (exchange.until === undefined) expect(isAborted || status === failure, fault).toBe(true);
    await cluster.startAll();
  }
  await writer.check();
}, 300_000);
