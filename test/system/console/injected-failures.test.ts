// @module-tag console
// @module-tag monitoring
// @module-tag needs/isolation

import { setTimeout as sleep } from "node:timers/promises";
import { InvariantViolation, seededPrng } from "@conclave/base";
import { connect } from "@conclave/client";
import { startServer } from "@conclave/server";
import { Maintenance } from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { MemberView } from "../../../packages/server/src/reporting/member-view.ts";
import { Report } from "../../../packages/server/src/reporting/report.ts";
import { takeReportingFailures } from "../../../packages/server/src/testing/reporting-failures.ts";
import { clientOf, IN_MEMORY } from "../../../packages/server/src/testing/running-member.ts";
import { freePorts } from "../../support/free-ports.ts";
import { realNames } from "../../support/real-names.ts";
import { readView, VIEWS } from "./every-view.ts";
import { startNamedRecipes } from "./named-recipes.ts";

/** The places where a member has called reporting code. */
const places = new Set<string>();
let isInjecting = true;

/** Throws once at each place, so that the next attempt reaches the places that follow. */
function withFault(place: string, input: unknown): unknown {
  if (typeof input !== "function") return input;
  return function (this: unknown, ...inputs: unknown[]) {
    if (!isInjecting || places.has(place)) return input.apply(this, inputs);
    places.add(place);
    throw new InvariantViolation(place);
  };
}

/** The line of reporting code that is calling the view, unless the view calls itself. */
function callingLine(): string | undefined {
  const frames = new Error().stack!.split("\n").filter((frame) => frame.includes("/server/src/"));
  return /src\/((?:console|discovery|gateway|surveys)\/.*:\d+):/.exec(frames[0] ?? "")?.[1];
}

/** Puts faults into the callbacks before the view gets them, so a missing guard would show. */
function injectInto(prototype: object, except: readonly string[]): void {
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (typeof value !== "function" || except.includes(name)) continue;
    Reflect.set(prototype, name, function (this: unknown, ...inputs: unknown[]) {
      const hasCallback =
        name === "observeKeys" || inputs.some((each) => typeof each === "function");
      const line = hasCallback ? callingLine() : undefined;
      if (line === undefined) return value.apply(this, inputs);
      if (name === "guardCalls") {
        const open = value.apply(this, inputs);
        return (path: string, caller: object) => open(path, withFaults(`${line} ${path}`, caller));
      }
      if (name === "observeKeys") return value.call(this, inputs[0], withFaults(line, inputs[1]!));
      return value.apply(
        this,
        inputs.map((input) => withFault(`${line} ${name}`, input)),
      );
    });
  }
}

function withFaults(line: string, callbacks: object): object {
  const get = (_: object, name: string) =>
    withFault(`${line} ${name}`, Reflect.get(callbacks, name));
  return new Proxy(callbacks, { get });
}

// The handlers of failures and ends, and `onReset`, throw in member-view.test.ts.
injectInto(MemberView.prototype, ["constructor", "beginReport"]);
injectInto(Report.prototype, ["constructor", "atEnd"]);

async function startThree() {
  const peerUrls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const initialCluster = peerUrls.map((url, at) => `m${at}=${url}`).join();
  const servers = await Promise.all(
    peerUrls.map((url, at) =>
      startServer({
        ...IN_MEMORY,
        name: `m${at}`,
        listenPeerUrls: [url],
        initialAdvertisePeerUrls: [url],
        initialCluster,
        logLevel: "fatal",
      }),
    ),
  );
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.close()))));
  await Promise.all(servers.map(({ ready }) => ready));
  return servers;
}

test("three embedded members lose nothing when reporting code throws wherever they call it", async () => {
  const servers = await startThree();
  const urls = servers.map(({ clientUrls }) => clientUrls[0]!);
  const client = await connect(urls, { timeout: "30s", session: { ttl: "5m" } });
  onTestFinished(() => client.close({ grace: 0 }));
  const recipes = await startNamedRecipes(client, realNames(seededPrng(1)));
  const nameOn = (page: string): string => recipes.find((each) => each.page === page)!.name;
  const written = [(await client.kv.put("written", "")).revision];
  const watched = await Promise.all(
    urls.map(async (url) => {
      const watcher = await connect(url);
      onTestFinished(() => watcher.close());
      const revisions: number[] = [];
      void (async () => {
        for await (const { kv } of watcher.watch("written", { from: written[0]! }))
          revisions.push(kv.modRevision);
      })().catch(() => {});
      return revisions;
    }),
  );
  let isWriting = true;
  const writing = (async () => {
    for (; isWriting; await sleep(20)) written.push((await client.kv.put("written", "")).revision);
  })();

  const outcomes = new Set<unknown>();
  const look = async (url: string): Promise<readonly unknown[]> => {
    const get = (path: string, init?: RequestInit) =>
      fetch(url + path, init)
        .then((response) => response.text())
        .catch(() => "aborted");
    await get("/ui/api/events?prefix=written", { signal: AbortSignal.timeout(300) });
    await get("/ui/api/events?after=1000000000", { signal: AbortSignal.timeout(300) });
    await get("/ui/api/session", { method: "POST", body: "{}" });
    // A list that fails must not look like a complete one without the instance.
    const targets = await get(
      `/discovery/prometheus?service=${encodeURIComponent(nameOn("services"))}`,
    );
    expect(targets).toMatch(/127\.0\.0\.1:1"|^aborted|^internal error/);
    expect(await get("/metrics")).toContain("etcd_server_has_leader ");
    const views = await Promise.all(
      VIEWS.map((view) => readView(url, { view, name: nameOn("shards") })),
    );
    for (const view of views) outcomes.add(view);
    return views;
  };
  // Failed feeds start again, so in the end every page works.
  for (let quietRounds = 0; quietRounds < 3; await sleep(500)) {
    const known = places.size;
    const views = (await Promise.all(urls.map(look))).flat();
    quietRounds = views.includes("failed") || places.size > known ? 0 : quietRounds + 1;
  }
  isInjecting = false;
  isWriting = false;
  await writing;

  expect(outcomes).toContain("failed");
  const messages = takeReportingFailures().map((error) => (error as Error).message);
  expect(places.size).toBeGreaterThan(25);
  expect(messages.sort()).toEqual([...places].sort());
  const metrics = await Promise.all(
    urls.map(async (url) => (await fetch(`${url}/metrics`)).text()),
  );
  const counts = [...metrics.join("").matchAll(/^conclave_reporting_failures_total\S+ (\d+)/gm)];
  expect(counts.reduce((sum, [, count]) => sum + Number(count), 0)).toBe(messages.length);
  await expect.poll(() => watched).toEqual([written, written, written]);
  const revision = written.at(-1)!;
  const hashes = await Promise.all(
    servers.map((server) => clientOf(server).call(Maintenance.HashKV, { revision })),
  );
  expect(new Set(hashes.map(({ hash }) => hash)).size).toBe(1);
  expect(await Promise.race([...servers.map(({ failed }) => failed), "running"])).toBe("running");
}, 300_000);
