import { bytesOf, Status, type StatusCode } from "@conclave/base";
import type { ServerStream, ServerStreamHandler, UnaryCall, UnaryHandler } from "@conclave/rpc";
import { errorOfRefusal, LEASE_TTL_SECONDS_MAX, type Rights } from "@conclave/state-machine";
import {
  DecodeError,
  type EtcdError,
  Lease,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  PROCESS_HEADER,
  SERVER_TRAILER,
  WANTS_PROCESS_HEADER,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { presentLeaseId } from "../member/leases/restored-leases.ts";
import type { Member } from "../member/member.ts";
import { answerIfForbidden, CommandCall, decoding, failWith, ReadCall } from "./answers.ts";
import type { CallGuard } from "./call-guard.ts";
import type { MethodRegistry } from "./method-registry.ts";
import { answerList } from "./pending-list.ts";
import { LEASE_REVOKE, type WriteQueue } from "./write-queue.ts";

/** Maximum number of pending keep-alives on one stream before the stream is paused. */
const KEEP_ALIVES_PENDING_MAX = 1_024;
/** A renewal after such a pause on its stream is routine, and may wait for a batch. Milliseconds. */
const ROUTINE_PAUSE_MS = 2_000;

type Register = (method: { readonly path: string }, handler: UnaryHandler) => void;

/** The Lease service. */
export function registerLeaseService(
  methods: MethodRegistry,
  member: Member,
  guard: CallGuard,
  writes: WriteQueue,
): void {
  const register: Register = ({ path }, handler) => methods.unary(path, handler);
  registerGrantAndRevoke(register, member, writes);
  registerQueries(register, member);
  methods.stream(Lease.LeaseKeepAlive.path, (stream) => new KeepAliveCall(stream, member, guard));
}

function registerGrantAndRevoke(register: Register, member: Member, writes: WriteQueue): void {
  register(
    Lease.LeaseGrant,
    decoding(LeaseGrantRequest, (call, request) => {
      if (request.TTL > LEASE_TTL_SECONDS_MAX) return failWith(call, EtcdErrors.leaseTtlTooLarge);
      call.addTrailingMetadata(SERVER_TRAILER, "1");
      const processHeader = call.metadata.get(PROCESS_HEADER);
      const waiter = new CommandCall(call, "lease-grant", ({ id, ttlSeconds, revision }) => {
        member.leases.processes.record(id, processHeader);
        const header = member.state.header(revision);
        return LeaseGrantResponse.encode({ header, ID: id, TTL: ttlSeconds });
      });
      const allowed = member.limits.checkLease(request.ID, waiter);
      if (allowed !== null) member.leases.grant(request.TTL, request.ID, allowed);
    }),
  );
  const { machine } = member.state;
  const revoke = (call: UnaryCall, request: LeaseRevokeRequest, body: Uint8Array): void => {
    const waiter = new CommandCall(call, "lease-revoke", ({ revision }) =>
      LeaseRevokeResponse.encode({ header: member.state.header(revision) }),
    );
    writes.propose(LEASE_REVOKE, call, request, body, waiter);
  };
  const revokeRestored = (call: UnaryCall, { ID }: LeaseRevokeRequest): void => {
    const request = { ID: presentLeaseId(machine, ID) };
    revoke(call, request, LeaseRevokeRequest.encode(request));
  };
  register(
    Lease.LeaseRevoke,
    decoding(LeaseRevokeRequest, (call, request, body) => {
      const { ID } = request;
      if (machine.isLoaded && presentLeaseId(machine, ID) === ID) revoke(call, request, body);
      // A client may have been granted the ID again, in an entry that this member has not applied yet.
      else member.consensus.readLinearizable(new ReadCall(call, request, revokeRestored));
    }),
  );
}

/** Every user may ask for the time of any lease, but only one who may read its keys learns its process. */
function addProcess({ state, leases }: Member, call: UnaryCall, id: bigint, next: () => void) {
  const mayLearn = (): boolean => {
    const { machine } = state;
    if (!machine.isLoaded || machine.costs.ofRevoke(id) === 0) return false;
    const mayRead = (rights: Rights) => rights.mayReadAll(machine.keysOnLease(id));
    return machine.users.refusal(call.user, mayRead) === null;
  };
  if (!mayLearn()) return next();
  leases.processes.lookUp(id, (header) => {
    if (header !== "") call.addTrailingMetadata(PROCESS_HEADER, header);
    next();
  });
}

function registerQueries(register: Register, member: Member): void {
  const timeToLive = (call: UnaryCall, { ID, keys: wantsKeys }: LeaseTimeToLiveRequest): void => {
    member.leases.remaining(ID, (time, error) => {
      if (time === null) return failWith(call, error ?? EtcdErrors.timeout);
      const { remaining: TTL, granted: grantedTTL } = time;
      const keyCount = wantsKeys ? member.state.machine.costs.ofRevoke(ID) : 0;
      answerList(call, member.state, keyCount, () => {
        const { machine } = member.state;
        const mayList = (rights: Rights) => rights.mayReadAll(machine.keysOnLease(ID));
        if (wantsKeys && answerIfForbidden(call, machine.users, mayList)) return null;
        return {
          head: LeaseTimeToLiveResponse.encode({ ID, TTL, grantedTTL }),
          items: (wantsKeys && machine.lease(ID)?.keys()) || [],
          encode: (keys) => LeaseTimeToLiveResponse.encode({ keys: keys.map(bytesOf) }),
        };
      });
    });
  };
  register(
    Lease.LeaseTimeToLive,
    decoding(LeaseTimeToLiveRequest, (call, request) => {
      // The leader reports the time, but the keys come from this member's state.
      if (request.keys) member.consensus.readLinearizable(new ReadCall(call, request, timeToLive));
      else if (call.metadata.get(WANTS_PROCESS_HEADER) === undefined) timeToLive(call, request);
      else addProcess(member, call, request.ID, () => timeToLive(call, request));
    }),
  );
  register(
    Lease.LeaseLeases,
    decoding(LeaseLeasesRequest, (call) => {
      const { machine } = member.state;
      answerList(call, member.state, machine.leaseCount, () => {
        // A lease's ID is enough to renew or revoke it.
        const mayList = (rights: Rights) => machine.everyLease((keys) => rights.mayReadAll(keys));
        if (answerIfForbidden(call, machine.users, mayList)) return null;
        return {
          items: machine.leaseIds(),
          encode: (ids) => LeaseLeasesResponse.encode({ leases: ids.map((ID) => ({ ID })) }),
        };
      });
    }),
  );
}

const FINISHED = { code: Status.OK, message: "" } as const;

interface PendingKeepAlive {
  readonly id: bigint;
  /** The store's revision before the renewal, as etcd reports it. */
  readonly revision: number;
  ttlSeconds: number | null;
}

/** One keep-alive stream, for any number of leases. Responses are sent in request order. */
class KeepAliveCall implements ServerStreamHandler {
  readonly #stream: ServerStream;
  readonly #member: Member;
  readonly #guard: CallGuard;
  #pending: PendingKeepAlive[] = [];
  #routineFromMs = Number.POSITIVE_INFINITY;
  #isHalfClosed = false;
  #isEnded = false;
  #isPaused = false;

  constructor(stream: ServerStream, member: Member, guard: CallGuard) {
    this.#stream = stream;
    this.#member = member;
    this.#guard = guard;
  }

  onMessage(bytes: Uint8Array): void {
    if (this.#isEnded) return;
    let id: bigint;
    try {
      id = LeaseKeepAliveRequest.decode(bytes).ID;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      const message = `grpc: failed to unmarshal the received message: ${error.message}`;
      this.#end({ code: Status.INTERNAL, message });
      return;
    }
    const { machine } = this.#member.state;
    const refusal = machine.users.refusal(this.#stream.user, (rights) =>
      rights.mayWriteAll(machine.keysOnLease(id)),
    );
    if (refusal !== null) {
      this.#end(errorOfRefusal(refusal));
      return;
    }
    const keepAlive: PendingKeepAlive = { id, revision: machine.revision, ttlSeconds: null };
    this.#pending.push(keepAlive);
    this.#applyBackpressure();
    const nowMs = this.#member.clock.nowMs();
    if (nowMs >= this.#routineFromMs) this.#guard.batched(() => this.#renew(keepAlive));
    else this.#renew(keepAlive);
    this.#routineFromMs = nowMs + ROUTINE_PAUSE_MS;
  }

  #renew(keepAlive: PendingKeepAlive): void {
    // The member may have stopped while the renewal waited for its batch.
    if (this.#isEnded) return;
    const { leases } = this.#member;
    leases.renew(keepAlive.id, (ttlSeconds, error) => {
      if (ttlSeconds === null) return this.#end(error ?? EtcdErrors.timeout);
      const processHeader = this.#stream.metadata.get(PROCESS_HEADER);
      if (ttlSeconds > 0) leases.processes.record(keepAlive.id, processHeader);
      keepAlive.ttlSeconds = ttlSeconds;
      this.#answer();
    });
  }

  onHalfClose(): void {
    this.#isHalfClosed = true;
    this.#answer();
  }

  onCancel(): void {
    this.#isEnded = true;
  }

  onDrain(): void {
    this.#answer();
  }

  #answer(): void {
    if (this.#isEnded) return;
    let answered = 0;
    for (const { id, revision, ttlSeconds } of this.#pending) {
      if (ttlSeconds === null || !this.#stream.writable) break;
      const header = this.#member.state.header(revision);
      this.#stream.send(LeaseKeepAliveResponse.encode({ header, ID: id, TTL: ttlSeconds }));
      answered += 1;
    }
    this.#pending = this.#pending.slice(answered);
    this.#applyBackpressure();
    if (this.#isHalfClosed && this.#pending.length === 0) this.#end(FINISHED);
  }

  #applyBackpressure(): void {
    const isFull = this.#pending.length >= KEEP_ALIVES_PENDING_MAX;
    if (isFull === this.#isPaused) return;
    this.#isPaused = isFull;
    if (isFull) this.#stream.pause();
    else this.#stream.resume();
  }

  #end({ code, message }: EtcdError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#stream.end(code as StatusCode, message);
  }
}
