import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type ByteString, systemClock } from "@conclave/base";
import { META, TABLE } from "@conclave/state-machine";
import { LevelStore } from "../../../../packages/server/src/storage/state/level-store.ts";
import { eventually } from "../../../support/eventually.ts";
import type { MemberProcess } from "../../../support/member-process.ts";
import { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient, RpcError } from "../../../support/raw-client.ts";
import { Conversations } from "./conversations.ts";
import { addMember, changeMember, fill, fillAgain, fillBeyondState } from "./fill.ts";
import { keep } from "./keep.ts";
import { PeerRecorder } from "./peer-recorder.ts";

/** Small enough that a member that joins later receives a snapshot. */
const SNAPSHOT_COUNT = 20;
/** A membership change is refused until the members have been connected for a while. */
const HEALTHY_WITHIN_MS = 30_000;

/** Records the peer messages of three members and a fourth that joins, and a log that was repaired after corruption. */
export async function recordCluster(serverPath: string, target: string): Promise<void> {
  await using processes = await ProcessCluster.create({
    members: 3,
    command: [process.execPath, serverPath, "serve"],
  });
  await using cluster = new Recording(processes);
  try {
    await cluster.form();
    await requestThroughFollower(cluster);
    await renewTogether(cluster);
    await cluster.restartAll();
    // Before any member receives a snapshot: a copy of the leader's state has no vote in the comparison.
    await damageState(cluster, "m2");
    await joinAsLearner(cluster, "m4");
    await damageLog(cluster, "m3");
    await cluster.removeAllBut("m3");
    await writeFile(join(target, "peers.json"), cluster.conversations.toJson());
    const { client } = cluster.member("m3");
    await fill(client);
    await fillAgain(client);
    await fillBeyondState(client);
    await cluster.member("m3").process.kill();
    const dataDirectory = processes.member("m3").dataDirectory;
    await keep({ serverPath, dataDirectory, target, name: "last-of-three" });
  } catch (error) {
    process.stderr.write(`${processes.logTail()}\n`);
    throw error;
  }
}

/** Triggers each request that a follower forwards to the leader. */
async function requestThroughFollower(cluster: Recording): Promise<void> {
  const { client } = await cluster.follower();
  for (let count = 1; count <= 2 * SNAPSHOT_COUNT; count += 1) {
    await client.call("KV.Put", { key: `key ${count % 5}`, value: `value ${count}` });
  }
  await client.call("KV.Range", { key: "key 1" });
  await client.call("Lease.LeaseGrant", { ID: 0x77n, TTL: 600 });
  await client.call("Lease.LeaseTimeToLive", { ID: 0x77n, keys: true });
  await client.call("Lease.LeaseTimeToLive", { ID: 0x78n });
  using renewals = client.stream("Lease.LeaseKeepAlive");
  for (const ID of [0x77n, 0x78n]) {
    renewals.send({ ID });
    await renewals.next();
  }
}

/** A follower forwards a batch only if several renewals reach it in one turn of its event loop. */
async function renewTogether(cluster: Recording): Promise<void> {
  const { client } = await cluster.follower();
  await eventually(async () => {
    const renewing = [0x77n, 0x77n, 0x78n, -1n, 0x77n].map(async (ID) => {
      using renewals = client.stream("Lease.LeaseKeepAlive");
      renewals.send({ ID });
      await renewals.next();
    });
    await Promise.all(renewing);
    if (!cluster.conversations.hasRecorded("/conclave.Peer/LeaseRenewBatch"))
      throw new Error("no batch of renewals was sent");
  });
}

async function joinAsLearner(cluster: Recording, name: string): Promise<void> {
  const { client } = await cluster.follower();
  await cluster.processes.add(name);
  const url = await cluster.addProxy(name);
  const id = await eventually(() => addMember(client, url, true), HEALTHY_WITHIN_MS);
  await cluster.start(name);
  await client.call("KV.Put", { key: "after", value: "the newcomer" });
  await changeThroughFollower(client, id, url);
}

/** Forwards membership changes to the leader, including one that fails because its URL is in use. */
async function changeThroughFollower(client: RawClient, ID: bigint, url: string): Promise<void> {
  await changeMember(client, "Cluster.MemberUpdate", { ID, peerURLs: [url] });
  await changeMember(client, "Cluster.MemberPromote", { ID });
  const refusal = await addMember(client, url, true).catch((error: unknown) => error);
  if (!(refusal instanceof RpcError)) throw new Error("two members were given the same URL");
}

/** Flips a bit in the middle of a follower's log. It keeps the intact entries and receives the rest from its peers. */
async function damageLog(cluster: Recording, name: string): Promise<void> {
  const { process, directory } = cluster.member(name);
  await process.kill();
  const logDirectory = join(directory, "wal");
  const [segment = ""] = (await readdir(logDirectory)).filter((each) => each.endsWith(".wal"));
  const bytes = await readFile(join(logDirectory, segment));
  const middle = bytes.indexOf("value 20");
  bytes[middle] = (bytes[middle] ?? 0) ^ 1;
  await writeFile(join(logDirectory, segment), bytes);
  await process.restart();
  const names = await readdir(logDirectory);
  if (!names.some((each) => each.endsWith(".damaged"))) throw new Error("the log was not damaged");
}

/** Changes a value in a member's database. The members detect the mismatch, and it receives a new state. */
async function damageState(cluster: Recording, name: string): Promise<void> {
  const { process, directory } = cluster.member(name);
  await process.terminate();
  const stateDirectory = join(directory, "state");
  const [database = ""] = (await readdir(stateDirectory)).filter((each) =>
    each.startsWith("state-"),
  );
  await changeLastRevision(join(stateDirectory, database));
  await process.restart();
  await eventually(() => {
    if (!cluster.conversations.hasRecorded("/conclave.Peer/State"))
      throw new Error("no state was sent");
  }, HEALTHY_WITHIN_MS);
}

async function changeLastRevision(path: string): Promise<void> {
  const store = await LevelStore.open(path, {
    clock: systemClock(),
    onFatal: (error) => {
      throw error;
    },
  });
  const snapshot = await store.snapshot();
  let last: readonly [ByteString, Uint8Array] | undefined;
  for await (const chunk of snapshot.scan(TABLE.revision)) last = chunk.at(-1) ?? last;
  await snapshot.close();
  if (last === undefined) throw new Error("nothing to damage");
  const [key, pair] = last;
  const damaged = Uint8Array.from(pair);
  const at = damaged.lastIndexOf("v".charCodeAt(0)); // in "value 40"
  damaged[at] = "m".charCodeAt(0);
  store.put(key, damaged);
  // Without its digest, the member starts, and only the comparison with the others finds the
  // change.
  store.put(META.applied, store.get(META.applied)!.subarray(0, 24));
  store.seal(store.appliedIndex);
  await store.close();
}

interface RecordedMember {
  readonly process: MemberProcess;
  readonly client: RawClient;
  /** The member's data directory. */
  readonly directory: string;
}

/** Passes the peer traffic of a cluster through recording proxies. */
class Recording implements AsyncDisposable {
  readonly conversations = new Conversations();
  readonly processes: ProcessCluster;
  readonly #members = new Map<string, RecordedMember>();
  readonly #recorders: PeerRecorder[] = [];
  /** `name=url` for each member, with the URL of its proxy. */
  readonly #places: string[] = [];

  constructor(processes: ProcessCluster) {
    this.processes = processes;
  }

  async form(): Promise<void> {
    const { names } = this.processes;
    for (const name of names) await this.addProxy(name);
    await Promise.all(names.map((name) => this.start(name)));
  }

  /** @returns the peer URL that the member will advertise */
  async addProxy(name: string): Promise<string> {
    const { peerPort } = this.processes.member(name).settings;
    const url = `http://127.0.0.1:${peerPort}`;
    const recorder = await PeerRecorder.inFrontOf(url, (message) =>
      this.conversations.add(message),
    );
    this.#recorders.push(recorder);
    this.#places.push(`${name}=${recorder.url}`);
    return recorder.url;
  }

  async start(name: string): Promise<void> {
    const place = this.#places.find((each) => each.startsWith(`${name}=`)) ?? "";
    const member = this.processes.reconfigure(name, {
      initialCluster: this.#places.join(),
      flags: [
        ...["--initial-advertise-peer-urls", place.slice(name.length + 1)],
        ...["--snapshot-count", String(SNAPSHOT_COUNT)],
      ],
    });
    const client = new RawClient(member.endpoint);
    const directory = join(member.dataDirectory, "member");
    this.#members.set(name, { process: member, client, directory });
    await member.restart();
  }

  member(name: string): RecordedMember {
    const member = this.#members.get(name);
    if (member === undefined) throw new Error(`no member ${name}`);
    return member;
  }

  async follower(): Promise<RecordedMember> {
    for (const member of this.#members.values()) {
      const { header, leader, isLearner } = await member.client.call("Maintenance.Status", {});
      if (leader !== header.member_id && !isLearner) return member;
    }
    throw new Error("no follower");
  }

  /** Restarts the members one at a time, which transfers leadership. */
  async restartAll(): Promise<void> {
    for (const { process } of this.#members.values()) {
      await process.terminate();
      await process.restart();
    }
  }

  async removeAllBut(name: string): Promise<void> {
    const { client } = this.member(name);
    const { header, members } = await client.call("Cluster.MemberList", {});
    for (const { ID } of members.toSorted((a, b) => Number(b.isLearner) - Number(a.isLearner))) {
      if (ID === header.member_id) continue;
      await eventually(() => client.call("Cluster.MemberRemove", { ID }), HEALTHY_WITHIN_MS);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process, client } of this.#members.values()) {
      client[Symbol.dispose]();
      await process.kill();
    }
    for (const recorder of this.#recorders) await recorder[Symbol.asyncDispose]();
  }
}
