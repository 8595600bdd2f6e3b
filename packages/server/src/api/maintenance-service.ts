import { crc32c, isError, Status } from "@conclave/base";
import type { UnaryCall } from "@conclave/rpc";
import { CommandKind, countAt, errorOfRefusal } from "@conclave/state-machine";
import {
  AlarmAction,
  AlarmRequest,
  AlarmResponse,
  AlarmType,
  DefragmentResponse,
  HashKVRequest,
  HashKVResponse,
  HashResponse,
  Maintenance,
  MoveLeaderRequest,
  MoveLeaderResponse,
  StatusResponse,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { clusterVersionOf, type EtcdVersion } from "../config/values.ts";
import type { Member } from "../member/member.ts";
import { answerIfRefused, CommandCall, decoding, failWith } from "./answers.ts";
import { registerDowngradeCall } from "./downgrade-call.ts";
import type { MethodRegistry } from "./method-registry.ts";
import { registerSnapshotCall } from "./snapshot-call.ts";

/** The settings that Status reports. */
export interface MaintenanceOptions {
  /** The emulated etcd version. */
  readonly version: EtcdVersion;
  /** Infinity if there is no quota. */
  readonly quotaBytes: number;
}

/** The Maintenance service. */
export function registerMaintenanceService(
  methods: MethodRegistry,
  member: Member,
  options: MaintenanceOptions,
): void {
  methods.unary(Maintenance.Status.path, (call) => {
    void answerLater(call, () => status(member, options));
  });
  methods.unary(Maintenance.Defragment.path, (call) => {
    void answerLater(call, async () => {
      const refusal = await member.state.defragmenter.run(call.deadlineMs);
      if (refusal === null) return DefragmentResponse.encode({});
      call.fail(Status.FAILED_PRECONDITION, refusal);
      return null;
    });
  });
  methods.unary(
    Maintenance.MoveLeader.path,
    decoding(MoveLeaderRequest, (call, request) => {
      void answerLater(call, async () => {
        const refusal = await member.consensus.moveLeader(request.targetID);
        if (refusal === null) return MoveLeaderResponse.encode({});
        failWith(call, refusal);
        return null;
      });
    }),
  );
  methods.unary(Maintenance.Hash.path, (call) => {
    void answerLater(call, () => hash(member));
  });
  methods.unary(
    Maintenance.HashKV.path,
    decoding(HashKVRequest, (call, request) => {
      void answerLater(call, () => hashKv(call, member, request.revision));
    }),
  );
  methods.unary(
    Maintenance.Alarm.path,
    decoding(AlarmRequest, (call, request, body) => alarm(call, member, request, body)),
  );
  registerDowngradeCall(methods, member, options.version);
  registerSnapshotCall(methods, member);
}

/** Responds with the result of `encode`, which returns null if it has responded itself. */
async function answerLater(
  call: UnaryCall,
  encode: () => Promise<Uint8Array | null>,
): Promise<void> {
  try {
    const answer = await encode();
    if (answer !== null) call.reply(answer);
  } catch (error) {
    call.fail(Status.INTERNAL, isError(error) ? error.message : String(error));
  }
}

async function status(member: Member, options: MaintenanceOptions): Promise<Uint8Array> {
  const { machine } = member.state;
  const { raft } = member.consensus;
  const targetVersion = machine.downgradeTarget;
  const { total: dbSize, inUse: dbSizeInUse } = await member.state.sizesBytes();
  const errors = raft.leader === 0n ? [EtcdErrors.noLeader.message] : [];
  for (const { memberID, alarm: type } of machine.alarms()) {
    const name = type === AlarmType.NOSPACE ? "NOSPACE" : "CORRUPT";
    errors.push(`memberID:${memberID} alarm:${name} `);
  }
  if (member.health.index.isFull) errors.push("the index is full, so plain writes are refused");
  return StatusResponse.encode({
    header: member.state.header(machine.revision),
    version: options.version.text,
    dbSize,
    leader: raft.leader,
    raftIndex: raft.commitIndex,
    raftTerm: raft.term,
    raftAppliedIndex: machine.appliedIndex,
    errors,
    dbSizeInUse,
    isLearner: raft.role === "learner",
    storageVersion: clusterVersionOf(options.version, targetVersion),
    dbSizeQuota: Number.isFinite(options.quotaBytes) ? options.quotaBytes : -1,
    downgradeInfo: { enabled: targetVersion !== "", targetVersion },
  });
}

/** A hash of everything in the store: for tests, as in etcd. */
async function hash(member: Member): Promise<Uint8Array> {
  const snapshot = await member.state.snapshotForHash();
  try {
    let crc = 0;
    const visiting = snapshot.visit((key, keyLength, source, start, end) => {
      crc = crc32c(source, crc32c(key, crc, 0, keyLength), start, end);
    });
    for await (const _ of visiting);
    const { applied } = snapshot;
    const revision = applied === null ? 1 : countAt(applied, 2);
    return HashResponse.encode({ header: member.state.header(revision), hash: crc });
  } finally {
    await snapshot.close();
  }
}

async function hashKv(
  call: UnaryCall,
  member: Member,
  revision: number,
): Promise<Uint8Array | null> {
  const result = await member.state.hashKv(revision);
  if ("refusal" in result) {
    failWith(call, errorOfRefusal(result.refusal));
    return null;
  }
  return HashKVResponse.encode({
    // Before etcd 3.6, only the header said which revision was the latest.
    header: member.state.header(revision === 0 ? result.revision : member.state.machine.revision),
    hash: result.digest(),
    compactRevision: result.compactRevision,
    hashRevision: result.revision,
  });
}

function alarm(call: UnaryCall, member: Member, request: AlarmRequest, body: Uint8Array): void {
  if (request.action === AlarmAction.GET) {
    const alarms = member.state.machine.alarms(request.alarm);
    const header = member.state.header(member.state.machine.revision);
    call.reply(AlarmResponse.encode({ header, alarms }));
    return;
  }
  const refusal = member.state.machine.users.refusalButRoot(call.user);
  if (answerIfRefused(call, refusal)) return;
  const waiter = new CommandCall(call, "alarm", ({ alarms, revision }) =>
    AlarmResponse.encode({ header: member.state.header(revision), alarms }),
  );
  member.consensus.propose(CommandKind.ALARM, body, waiter);
}
