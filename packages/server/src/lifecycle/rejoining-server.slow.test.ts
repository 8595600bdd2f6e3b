// @module-tag membership
// @module-tag needs/processes
// @module-tag ci

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@conclave/base";
import { createChannel, eventLoopTurn } from "@conclave/rpc";
import {
  Cluster,
  KV,
  MemberListRequest,
  MemberListResponse,
  MemberUpdateRequest,
  PutRequest,
  RangeRequest,
  RangeResponse,
} from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import type { ServerOptions } from "../config/options.ts";
import { type RunningServer, startServer } from "./server.ts";

async function call(url: string, path: string, request: Uint8Array): Promise<Uint8Array> {
  const clock = systemClock();
  const channel = createChannel({ endpoints: [url], clock, atTurnEnd: eventLoopTurn() });
  return new Promise((resolve, reject) => {
    channel.unary(path, request, { timeoutMs: 10_000 }, (status, body) => {
      channel.close();
      if (body === null) reject(new Error(status.message));
      else resolve(body);
    });
  });
}

const bytes = (text: string): Uint8Array => Buffer.from(text);

async function listed(url: string): Promise<readonly { name: string; id: string }[]> {
  const body = await call(
    url,
    Cluster.MemberList.path,
    MemberListRequest.encode({ linearizable: true }),
  );
  const { members } = MemberListResponse.decode(body);
  return members
    .map(({ name, ID }) => ({ name, id: ID.toString(16) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Three members that can be restarted on their addresses. */
async function threeMembers(
  dataOf: (name: string, start: number) => ServerOptions["dataDirectory"],
) {
  const ports = await freePorts(6);
  const names = ["m0", "m1", "m2"];
  const peerUrls = names.map((_, at) => `http://127.0.0.1:${ports[at]}`);
  const initialCluster = names.map((name, at) => `${name}=${peerUrls[at]}`).join();
  const running = new Map<string, RunningServer>();
  let starts = 0;
  onTestFinished(async () => {
    await Promise.all([...running.values()].map((server) => server.close()));
  });
  const start = async (at: number): Promise<RunningServer> => {
    const name = names[at]!;
    starts += 1;
    const server = await startServer({
      name,
      dataDirectory: dataOf(name, starts),
      initialCluster,
      listenPeerUrls: [peerUrls[at]!],
      listenClientUrls: [`http://127.0.0.1:${ports[3 + at]}`],
      rejoinWithoutData: true,
    });
    running.set(name, server);
    return server;
  };
  return { start };
}

test("a member whose peer URL was changed comes back at its initial URL, in place of the moved one", async () => {
  const { start } = await threeMembers(() => ({ inMemory: true }));
  const servers = await Promise.all([0, 1, 2].map(start));
  await Promise.all(servers.map((server) => server.ready));
  const [url = ""] = servers[0]!.clientUrls;
  const ID = BigInt(`0x${(await listed(url))[2]!.id}`);
  const peerURLs = [`http://127.0.0.1:${(await freePorts(1))[0]}`];
  await call(url, Cluster.MemberUpdate.path, MemberUpdateRequest.encode({ ID, peerURLs }));
  await servers[2]!.close();
  await (await start(2)).ready;
  expect((await listed(url)).map(({ name }) => name)).toEqual(["m0", "m1", "m2"]);
}, 120_000);

test.each(["in memory", "on a disk"])(
  "a member %s that lost its data comes back as a new member, and the cluster keeps its keys",
  async (place) => {
    const directory = await mkdtemp(join(tmpdir(), "conclave-rejoin-"));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const { start } = await threeMembers((name, starts) =>
      place === "in memory" ? { inMemory: true } : join(directory, `${name}-${starts}`),
    );
    const servers = await Promise.all([0, 1, 2].map(start));
    await Promise.all(servers.map((server) => server.ready));
    const [url = ""] = servers[0]!.clientUrls;
    await call(url, KV.Put.path, PutRequest.encode({ key: bytes("a"), value: bytes("1") }));
    const before = await listed(url);

    // In the second rolling update no founder of the cluster is left.
    const replaced = place === "in memory" ? [2, 1, 0, 2] : [2];
    for (const at of replaced) {
      await servers[at]!.close();
      servers[at] = await start(at);
      await servers[at].ready;
    }
    const after = await listed(url);
    expect(after.map(({ name }) => name)).toEqual(["m0", "m1", "m2"]);
    for (const [at, { id }] of after.entries())
      expect(id !== before[at]?.id).toBe(replaced.includes(at));

    // The new member votes, so the cluster survives the loss of another member.
    await servers[1]!.close();
    const [own = ""] = servers[2]!.clientUrls;
    const range = await call(own, KV.Range.path, RangeRequest.encode({ key: bytes("a") }));
    expect(Buffer.from(RangeResponse.decode(range).kvs[0]!.value).toString()).toBe("1");
  },
  120_000,
);
