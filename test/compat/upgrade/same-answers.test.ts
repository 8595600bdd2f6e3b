// @module-tag compatibility
// @module-tag needs/processes

import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { nextBelow, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeed } from "@conclave/base/testing";
import { KV, Lease, Maintenance, type MethodDescriptor } from "@conclave/wire";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../packages/server/src/storage/testing/directory-run.ts";
import { LEASES, Script } from "../../../packages/state-machine/src/testing/request-script.ts";
import { mutated } from "../../fuzz/inputs.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient, type RpcError } from "../../support/raw-client.ts";
import { scaled } from "../../support/scale.ts";
import { conclaveServer } from "../../support/tools.ts";
import { builtRelease, RELEASES } from "./releases.ts";

const REQUESTS = scaled(3_000);
const TIMEOUT_MS = 300_000;
/** Unknown fields: a number, bytes, and a group. */
const UNKNOWN_FIELDS = ["7801", "7a0178", "7b08017c"].map((hex) => Buffer.from(hex, "hex"));

/** A field of a header in hex: two varints, which are its tag and its value. */
const HEADER_FIELD = /(([89a-f].)*[0-7].){2}/g;
/** The tag of `cluster_identity`, which is random. */
const IDENTITY_TAG = "c83e";

/** A response in hex, without the identity. It starts with the header's tag and length byte. */
function hexWithoutIdentity(response: Buffer): string {
  const headerEnd = 2 + response[1]!;
  const header = response
    .toString("hex", 2, headerEnd)
    .replace(HEADER_FIELD, (field) => (field.startsWith(IDENTITY_TAG) ? "" : field));
  const start = Buffer.of(response[0]!, header.length / 2).toString("hex");
  return start + header + response.toString("hex", headerEnd);
}

interface Request {
  readonly path: string;
  readonly body: Uint8Array;
}

function requestOf<Init>(
  method: MethodDescriptor<unknown, unknown, Init, never>,
  init: Init,
): Request {
  return { path: method.path, body: method.request.encode(init) };
}

/** Valid requests, requests with unknown fields, and corrupted ones. The last requests the hash of the store. */
function randomRequests(seed: number): Request[] {
  const script = new Script(seededPrng(seed), { revision: 1 });
  const { prng, model } = script;
  const requests = LEASES.slice(1).map((ID) => requestOf(Lease.LeaseGrant, { ID, TTL: 3_600 }));
  const draws = [
    () => requestOf(KV.Put, script.put()),
    () => requestOf(KV.DeleteRange, script.delete()),
    () => requestOf(KV.Range, script.range()),
    () => requestOf(KV.Txn, script.txn()),
    () => requestOf(KV.Txn, script.txn()),
    () => {
      const { key, lease } = script.put();
      const oldest = { key, rangeEnd: Buffer.from("z"), limit: 1, sortOrder: 1, sortTarget: 2 };
      const success = [{ requestPut: { key, lease } }, { requestRange: oldest }];
      const failure = [{ requestRange: { key } }, { requestDeleteRange: { key } }];
      return requestOf(KV.Txn, { compare: [script.compare()], success, failure });
    },
  ];
  while (requests.length < REQUESTS) {
    model.revision = requests.length >> 2;
    const { path, body } = script.one(draws)();
    const odd = [
      Buffer.concat([body, script.one(UNKNOWN_FIELDS)]),
      mutated(prng, { corpus: [body] }),
    ];
    requests.push({ path, body: odd[nextBelow(prng, 8)] ?? body });
  }
  return [...requests, requestOf(Maintenance.HashKV, {})];
}

/** The responses of a new member. Its ids are derived from its ports. */
async function answersOf(
  program: string,
  [clientPort = 0, peerPort = 0]: readonly number[],
  requests: readonly Request[],
): Promise<string[]> {
  // Under this name, the revisions start at 1.
  const etcd = join(await temporaryDirectory(), "etcd");
  await symlink(program, etcd);
  const command = [process.execPath, etcd];
  const settings = { clientPort, peerPort, initialCluster: `m1=http://127.0.0.1:${peerPort}` };
  await using cluster = await ProcessCluster.start({
    each: () => ({ ...settings, command }),
  });
  using client = new RawClient(cluster.member("m1").endpoint);
  const answers: string[] = [];
  for (const { path, body } of requests) {
    const answer = client.callPath(path, Buffer.from(body)).then(hexWithoutIdentity);
    answers.push(await answer.catch((error: RpcError) => error.message));
  }
  return answers;
}

for (const { version, commit, missing } of RELEASES) {
  test.skipIf(missing !== "")(
    `a member of ${version}${missing} and a current one return the same bytes for random requests, and store the same data`,
    async () => {
      const seed = testSeed(1);
      printReplayOnFailure(seed);
      const requests = randomRequests(seed);
      const ports = await freePorts(2);
      const released = await answersOf(await builtRelease(commit), ports, requests);
      const today = await answersOf(conclaveServer.path, ports, requests);
      for (const [at, { path, body }] of requests.entries()) {
        expect(today[at], `${path} ${Buffer.from(body).toString("hex")}`).toBe(released[at]);
      }
      const { header } = Maintenance.HashKV.response.decode(Buffer.from(today.at(-1)!, "hex"));
      expect(header?.revision).toBeGreaterThan(REQUESTS / 6);
    },
    TIMEOUT_MS,
  );
}
