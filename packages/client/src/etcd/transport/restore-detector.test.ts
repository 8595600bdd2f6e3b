// @module-tag backup
// @module-tag network
// @module-tag needs/node

import { KV, Maintenance } from "@conclave/wire";
import { expect, test } from "vitest";
import { type ClusterMark, RestoreDetector } from "./restore-detector.ts";

const KNOWN: ClusterMark = { clusterId: 1n, clusterIdentity: 7n, raftTerm: 5, revision: 100 };

/** A detector that has seen {@link KNOWN}, and whose probes find `current`. */
function detectorOf(current: Partial<ClusterMark> = {}) {
  const counts = { probes: 0, restores: 0 };
  const detector = new RestoreDetector(async () => {
    counts.probes += 1;
    return { ...KNOWN, ...current };
  });
  detector.onRestore = () => {
    counts.restores += 1;
  };
  detector.observe({ header: KNOWN });
  return { detector, counts };
}

test.each([
  { what: "another cluster id", header: { clusterId: 2n }, restores: 1 },
  { what: "another identity", header: { clusterIdentity: 8n, revision: 900 }, restores: 1 },
  { what: "a header without an identity", header: { clusterIdentity: 0n }, restores: 0 },
  { what: "the term of a recovery", header: { raftTerm: 2_000_003 }, restores: 1 },
  { what: "many elections", header: { raftTerm: 50_000 }, restores: 0 },
  { what: "a proxy's header without an id", header: { clusterId: 0n }, restores: 0 },
  { what: "a response that was overtaken", header: { revision: 99 }, restores: 0 },
])("$what counts as $restores restores", ({ header, restores }) => {
  const { detector, counts } = detectorOf();
  for (const _ of [1, 2]) detector.observe({ header: { ...KNOWN, ...header } });
  expect(counts).toEqual({ probes: 0, restores });
});

test.each([
  { method: KV.Range, request: {}, restores: 1 },
  { method: KV.Range, request: { serializable: true }, restores: 0 },
  { method: KV.Txn, request: { failure: [{ requestRange: {} }] }, restores: 1 },
  { method: KV.Txn, request: { success: [{ requestRange: { serializable: true } }] }, restores: 0 },
  { method: KV.Txn, request: {}, restores: 0 },
  { method: Maintenance.Status, request: {}, restores: 0 },
])(
  "a read from another cluster counts only if it is linearizable: $request",
  ({ method, request, restores }) => {
    const { detector, counts } = detectorOf();
    for (const clusterId of [1n, 0n, 2n, 2n])
      detector.observeRead({ header: { ...KNOWN, clusterId } }, method.path, request);
    expect(counts).toEqual({ probes: 0, restores });
  },
);

test.each([{ revision: 99 }, { raftTerm: 2 }])(
  "a member at %o is a restore only if the log confirms it, and is reported once",
  async (behind) => {
    const [lagging, restored] = [detectorOf(), detectorOf(behind)];
    for (const { detector } of [lagging, restored]) {
      await Promise.all([1, 2].map(() => detector.verify({ ...KNOWN, ...behind })));
    }
    expect([lagging.counts.restores, restored.counts.restores]).toEqual([0, 1]);
  },
);

test("the identity that a cluster gets after an upgrade is no restore, but a later change is", () => {
  const { detector, counts } = detectorOf();
  detector.mark = { ...KNOWN, clusterIdentity: 0n };
  const restoresAfter = (clusterIdentity: bigint): number => {
    detector.observe({ header: { ...KNOWN, clusterIdentity } });
    return counts.restores;
  };
  expect([7n, 0n, 7n, 8n].map(restoresAfter)).toEqual([0, 0, 0, 1]);
});

test("a member that is not behind causes no probe", async () => {
  const { detector, counts } = detectorOf();
  await detector.verify(KNOWN);
  expect(counts.probes).toBe(0);
});

test("a read is a sign of a restore only if it is behind what was known when it was sent", () => {
  const { detector, counts } = detectorOf();
  const known = detector.mark;
  detector.observe({ header: { ...KNOWN, revision: 500 } });
  detector.onRead(100, known);
  expect(counts.restores).toBe(0);
  for (const _ of [1, 2]) detector.onRead(50, known);
  expect(counts.restores).toBe(1);
});

test("the term of a candidate that is cut off does not make the cluster look restored", async () => {
  const { detector, counts } = detectorOf();
  detector.observe({ header: { ...KNOWN, raftTerm: 6 } });
  await detector.verify(KNOWN);
  expect(counts.restores).toBe(0);
});
