// @module-tag tooling
// @module-tag needs/node

import { seededPrng } from "@conclave/base";
import { Channel, clockTurn } from "@conclave/rpc";
import { Auth, KV, type MethodDescriptor } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { simulate } from "../simulate.ts";
import { TimeDriver } from "../time-driver.ts";
import { Cluster } from "./cluster.ts";

/** Three members with users that have just been started, and a client of the first. */
function startWithUsers() {
  const cluster = new Cluster({
    seed: 1,
    size: 3,
    disk: { syncMsMax: 2, flushMsMax: 50 },
    network: { delayMsMax: 5 },
    heartbeatIntervalMs: 100,
    electionTimeoutMs: 1_000,
    preVote: true,
    snapshotCount: 100,
    keptEntriesMax: 100,
    users: [
      { name: "root", prefix: null, password: "one" },
      { name: "shop", prefix: "shop/", password: "two" },
    ],
    tokenTtlSeconds: 2,
  });
  for (const member of cluster.members) member.start();
  const { clock, network } = cluster;
  const time = new TimeDriver(cluster, 60_000, "");
  const channel = new Channel({
    endpoints: ["m1:2379"],
    clock,
    atTurnEnd: clockTurn(clock),
    prng: seededPrng(1),
    dial: network.dialer("c1", "c1", "m1", "m1/client"),
  });
  const call = async <Request, Response, RequestInit, ResponseInit>(
    { path, request, response }: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    fields: RequestInit,
    metadata: Record<string, string> = {},
  ): Promise<Response> => {
    await time.until(Promise.resolve(), () => cluster.running.length === 3);
    const responded = new Promise<Response>((resolve, reject) => {
      channel.unary(path, request.encode(fields), { metadata }, ({ message }, body) =>
        body === null ? reject(new Error(message)) : resolve(response.decode(body)),
      );
    });
    return time.until(responded);
  };
  const signIn = (password: string) => call(Auth.Authenticate, { name: "shop", password });
  const put = (key: string, token?: string) =>
    call(KV.Put, { key: Buffer.from(key) }, token === undefined ? {} : { token });
  return { cluster, time, signIn, put };
}

test("a member with users checks its first request, passwords, prefixes and token expiry", async () => {
  const { time, signIn, put } = startWithUsers();
  await expect(put("shop/1")).rejects.toThrow("user name is empty");
  await expect(signIn("one")).rejects.toThrow(EtcdErrors.authFailed.message);
  const { token } = await signIn("two");
  expect((await put("shop/1", token)).header?.revision).toBe(2);
  await expect(put("bank/1", token)).rejects.toThrow("permission denied");
  await time.until(time.after(2_500));
  await expect(put("shop/1", token)).rejects.toThrow("invalid auth token");
});

test("a seed replays the tokens and the cluster's identity", async () => {
  const [first, second] = [startWithUsers(), startWithUsers()];
  const response = await first.signIn("two");
  expect(response.header?.clusterIdentity).toBeGreaterThan(0n);
  expect(await second.signIn("two")).toEqual(response);
  expect(second.cluster.trace.hash).toBe(first.cluster.trace.hash);
});

test.each(["same", "new"] as const)("a cluster is wiped with the %s identity", (identity) =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const { admin, kv } = sim.client();
    const before = (await admin.status()).clusterIdentity;
    await sim.wipe({ identity });
    await kv.get("k");
    const after = (await admin.status()).clusterIdentity;
    expect(after).toBeGreaterThan(0n);
    expect(after === before).toBe(identity === "same");
  }),
);

test("a leader that stops has a successor when it exits", () =>
  simulate({ members: 3, seed: 1 }, async (sim) => {
    await sim.client().kv.put("k", "v");
    const leader = sim.member(sim.leader!);
    const successor = new Promise((resolve) => (leader.onDown = () => resolve(sim.leader)));
    leader.stop();
    expect([leader.isUp, leader.isReady]).toEqual([true, false]);
    expect(await successor).not.toBeNull();
  }));

test("a stop that a crash interrupts does not end the next process", () =>
  simulate({ members: 3, seed: 1 }, async (sim) => {
    const leader = sim.member(sim.leader!);
    leader.stop();
    await sim.advance(1);
    leader.crash();
    leader.start();
    await sim.advance("5s");
    expect(leader.isReady).toBe(true);
  }));
