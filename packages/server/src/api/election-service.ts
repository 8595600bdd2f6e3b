import { type ByteString, bytesOf, prefixEnd } from "@conclave/base";
import { keyRangeFrom } from "@conclave/state-machine";
import {
  type CampaignRequest,
  type CampaignResponseInit,
  CompareResult,
  CompareTarget,
  Election,
  type KeyValue,
  type LeaderKey,
  type LeaderRequest,
  type LeaderResponseInit,
  type ProclaimRequest,
  type ResignRequest,
  type ResponseHeader,
  SortOrder,
  SortTarget,
  type TxnResponse,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import { serveAbortable, serveAbortableStream } from "./abortable.ts";
import type { LocalClient } from "./member-client.ts";
import type { MethodRegistry } from "./method-registry.ts";
import { joinQueue, leaseOrNew, prefixOf, waitInQueue } from "./queue.ts";
import type { QueueCleanup } from "./queue-cleanup.ts";

/**
 * The v3election service (etcd 3.2): the leader is the lowest create revision under `<name>/`, its value is what it
 * proclaimed. Shares the queue with Go's `concurrency.Election` and `etcdctl elect`.
 */
export function registerElectionService(
  methods: MethodRegistry,
  client: LocalClient,
  cleanup: QueueCleanup,
): void {
  methods.stream(
    Election.Campaign.path,
    serveAbortable(Election.Campaign, (request, signal, caller) =>
      campaign(client.as(caller), cleanup, request, signal),
    ),
  );
  methods.stream(
    Election.Proclaim.path,
    serveAbortable(Election.Proclaim, async (request, _signal, caller) => ({
      header: await proclaim(client.as(caller), request),
    })),
  );
  methods.stream(
    Election.Leader.path,
    serveAbortable(Election.Leader, (request, _signal, caller) =>
      leader(client.as(caller), request),
    ),
  );
  methods.stream(
    Election.Resign.path,
    serveAbortable(Election.Resign, async (request, _signal, caller) => ({
      header: await resign(client.as(caller), request),
    })),
  );
  methods.stream(
    Election.Observe.path,
    serveAbortableStream(
      Election.Observe,
      (request, signal, caller, send) => observe(client.as(caller), request, signal, send),
      ({ name }) => keyRangeFrom(prefixOf(name), prefixEnd(prefixOf(name))),
    ),
  );
}

async function campaign(
  client: LocalClient,
  cleanup: QueueCleanup,
  request: CampaignRequest,
  signal: AbortSignal,
): Promise<CampaignResponseInit> {
  const { name, value } = request;
  const lease = await leaseOrNew(client, request.lease);
  signal.throwIfAborted();
  const prefix = prefixOf(name);
  const entry = await joinQueue(client, cleanup, { prefix, lease, value });
  const leader = { name, key: entry.key, rev: entry.createRevision, lease };
  const header = await waitInQueue(client, cleanup, entry, EtcdErrors.electionNotLeader, signal);
  return { leader, header };
}

async function proclaim(client: LocalClient, request: ProclaimRequest): Promise<ResponseHeader> {
  if (request.leader === null) throw new EtcdFailure(EtcdErrors.electionMissingLeaderKey);
  const answer = await putIfMine(client, request.leader, request.value);
  if (!answer.succeeded) throw new EtcdFailure(EtcdErrors.electionNotLeader);
  return answer.header ?? client.header();
}

/** Resigning after leadership was lost is not an error. */
async function resign(client: LocalClient, request: ResignRequest): Promise<ResponseHeader> {
  if (request.leader === null) throw new EtcdFailure(EtcdErrors.electionMissingLeaderKey);
  const answer = await client.txn({
    compare: [isMine(request.leader)],
    success: [{ requestDeleteRange: { key: request.leader.key } }],
  });
  return answer.header ?? client.header();
}

async function leader(client: LocalClient, request: LeaderRequest): Promise<LeaderResponseInit> {
  const { kv, header } = await currentLeader(client, prefixOf(request.name));
  if (kv === null) throw new EtcdFailure(EtcdErrors.electionNoLeader);
  return { kv, header };
}

/** Streams every leader and each value that it proclaims, until the call is cancelled. */
async function observe(
  client: LocalClient,
  request: LeaderRequest,
  signal: AbortSignal,
  send: (response: LeaderResponseInit) => void,
): Promise<void> {
  const prefix = prefixOf(request.name);
  const range = { key: bytesOf(prefix), rangeEnd: bytesOf(prefixEnd(prefix)) };
  while (!signal.aborted) {
    const { kv, header } = await currentLeader(client, prefix);
    const startRevision = header.revision + 1;
    if (kv === null) {
      // There is no leader. The first candidate to put a key becomes the next one.
      for await (const change of client.watch({ ...range, startRevision }, signal)) {
        if (change.kv !== null) break;
      }
      continue;
    }
    send({ kv, header });
    for await (const change of client.watch({ key: kv.key, startRevision }, signal)) {
      if (change.kv === null) break;
      send({ kv: change.kv, header: { ...header, revision: change.modRevision } });
    }
  }
}

async function currentLeader(
  client: LocalClient,
  prefix: ByteString,
): Promise<{ kv: KeyValue | null; header: ResponseHeader }> {
  const answer = await client.range({
    key: bytesOf(prefix),
    rangeEnd: bytesOf(prefixEnd(prefix)),
    limit: 1,
    sortOrder: SortOrder.ASCEND,
    sortTarget: SortTarget.CREATE,
  });
  return { kv: answer.kvs[0] ?? null, header: answer.header ?? client.header() };
}

function putIfMine(
  client: LocalClient,
  leader: LeaderKey,
  value: Uint8Array,
): Promise<TxnResponse> {
  return client.txn({
    compare: [isMine(leader)],
    success: [{ requestPut: { key: leader.key, value, lease: leader.lease } }],
  });
}

function isMine(leader: LeaderKey) {
  return {
    result: CompareResult.EQUAL,
    target: CompareTarget.CREATE,
    key: leader.key,
    createRevision: leader.rev,
  };
}
