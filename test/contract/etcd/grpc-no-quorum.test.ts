// @module-tag consensus
// @module-tag compatibility
// @module-tag needs/node
// @module-tag needs/servers

import { afterAll, beforeAll, expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { RawClient, type RpcError, refusalOf } from "../../support/raw-client.ts";

const noLeader = { code: "UNAVAILABLE", text: "etcdserver: no leader" };
/** 5 s + 2 election timeouts, and time for stalls, which the member does not count. */
const REQUEST_TIMEOUT_MS = 40_000;
/**
 * Other errors with which etcd may end a request: its own context's error, which had no code before 3.5, or Raft's error for a
 * proposal that was in flight when the leader was lost.
 */
const etcdsOtherRefusals = [
  "DEADLINE_EXCEEDED: context deadline exceeded",
  "UNKNOWN: context deadline exceeded",
  "UNKNOWN: raft proposal dropped",
];
const hasleader = { metadata: { hasleader: "true" } };

describeEachServer(
  "gRPC on a member without a quorum",
  (server) => {
    let client: RawClient;
    let streamsEnd: Promise<RpcError>;
    const key = "kept";
    beforeAll(async () => {
      const [left, ...others] = server.deployment.members;
      if (left === undefined) throw new Error("no members");
      client = new RawClient(left.endpoint);
      await client.call("KV.Put", { key, value: "v" });
      const watch = client.stream("Watch.Watch", hasleader);
      watch.send({ create_request: { key } });
      await watch.next();
      streamsEnd = watch.ended;
      await Promise.all(others.map((member) => member.kill()));
      // A leader finds out within an election timeout that it has lost its quorum.
      await eventually(async () => {
        const { leader } = await client.call("Maintenance.Status", {});
        if (leader !== 0n) throw new Error("still a leader");
      });
    });
    afterAll(() => client[Symbol.dispose]());

    test("a stream that requires a leader was cut with `no leader`", async () => {
      const { code, text } = await streamsEnd;
      expect({ code, text }).toEqual(noLeader);
    });

    test("serializable reads are served", async () => {
      const { kvs } = await client.call("KV.Range", { key, serializable: true });
      expect(kvs).toMatchObject([{ value: "v" }]);
    });

    test("Status is served, and reports that there is no leader", async () => {
      const { errors } = await client.call("Maintenance.Status", {});
      expect(errors).toEqual(["etcdserver: no leader"]);
    });

    test("requests that require a leader are refused immediately", async () => {
      expect(await refusalOf(client.call("KV.Put", { key }, hasleader))).toEqual(noLeader);
      const twice = { metadata: { hasleader: ["true", "true"] } };
      expect(await refusalOf(client.call("KV.Put", { key }, twice))).toEqual(noLeader);
      expect(
        await refusalOf(client.call("KV.Range", { key, serializable: true }, hasleader)),
      ).toEqual(noLeader);
      using watch = client.stream("Watch.Watch", hasleader);
      watch.send({ create_request: { key } });
      const { code, text } = await watch.ended;
      expect({ code, text }).toEqual(noLeader);
    });

    test("a watch that does not require a leader is served", async () => {
      using watch = client.stream("Watch.Watch");
      watch.send({ create_request: { key, start_revision: 1 } });
      expect(await watch.next()).toMatchObject({ created: true });
      expect((await watch.next()).events).toMatchObject([{ kv: { value: "v" } }]);
    });

    test("linearizable reads and writes time out", async () => {
      const options = { timeoutMs: REQUEST_TIMEOUT_MS };
      const refusals = await Promise.all([
        refusalOf(client.call("KV.Range", { key }, options)),
        refusalOf(client.call("KV.Put", { key, value: "lost" }, options)),
        refusalOf(client.call("KV.Txn", { success: [{ request_put: { key } }] }, options)),
        refusalOf(client.call("Lease.LeaseGrant", { TTL: 10 }, options)),
      ]);
      for (const { code, text } of refusals) {
        if (server.kind === "etcd" && etcdsOtherRefusals.includes(`${code}: ${text}`)) continue;
        expect(`${code}: ${text}`).toMatch(
          /^UNAVAILABLE: etcdserver: (request timed out|no leader)/,
        );
      }
    });
  },
  { sizes: [3] },
);
