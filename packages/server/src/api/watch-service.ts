import { type ByteString, Status } from "@conclave/base";
import type { ServerStream, ServerStreamHandler } from "@conclave/rpc";
import {
  errorOfRefusal,
  keyRangeOfWatch,
  type PieceSink,
  type Rights,
  type WatchStream,
} from "@conclave/state-machine";
import {
  DecodeError,
  type EtcdError,
  LIMIT_EXCEEDED,
  Watch,
  WatchCreateRequest,
  WatchRequest,
  watchIdOf,
} from "@conclave/wire";
import type { Caller, Callers } from "../auth/callers.ts";
import type { Member } from "../member/member.ts";
import type { MethodRegistry } from "./method-registry.ts";

const NO_MEMORY: EtcdError = {
  code: Status.FAILED_PRECONDITION,
  message: `${LIMIT_EXCEEDED.watches}: this member is short of memory; close other watches first`,
};

/** The Watch service. Each call opens one stream of the watch hub, which delivers the events. */
export function registerWatchService(
  methods: MethodRegistry,
  member: Member,
  callers: Callers,
): void {
  const calls = new Set<WatchCall>();
  methods.stream(Watch.Watch.path, (stream) => {
    const call = new WatchCall(stream, member, callers, () => calls.delete(call));
    calls.add(call);
    return call;
  });
  const { users, watchHub } = member.state.machine;
  users.observeLosses((isAffected) => {
    // Deliver the events that were written before the permission was revoked.
    watchHub.flush();
    for (const call of calls) call.onPermissionsRevoked(isAffected);
  });
  let rules = "";
  member.onTick(() => {
    const now = `${users.isEnabled} ${users.revision}`;
    if (now === rules) return;
    rules = now;
    for (const call of calls) call.onAuthChanged();
  });
}

class WatchCall implements ServerStreamHandler, PieceSink {
  readonly #stream: ServerStream;
  readonly #watches: WatchStream;
  readonly #member: Member;
  readonly #callers: Callers;
  readonly #onEnd: () => void;
  /** The authenticated user, and the revision of its password at that time. */
  #known: { readonly user: ByteString; readonly since: number | null } | null = null;

  constructor(stream: ServerStream, member: Member, callers: Callers, onEnd: () => void) {
    this.#stream = stream;
    this.#member = member;
    this.#callers = callers;
    this.#onEnd = onEnd;
    this.#watches = member.state.machine.watchHub.openStream(stream, this);
  }

  onMessage(message: Uint8Array): void {
    if (this.#watches.isClosed) return;
    let request: WatchRequest;
    try {
      request = WatchRequest.decode(message);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.onCancel();
      this.#stream.end(
        Status.INTERNAL,
        `grpc: failed to unmarshal the received message: ${error.message}`,
      );
      return;
    }
    this.#serve(request, message);
    // Backpressure for a client that sends requests faster than it reads responses.
    if (!this.#watches.isWritable) this.#stream.pause();
  }

  /** An empty or unknown request is ignored, as in etcd. */
  #serve(request: WatchRequest, message: Uint8Array): void {
    const { createRequest, cancelRequest, progressRequest } = request;
    if (createRequest !== null) this.#create(createRequest, watchIdOf(message));
    else if (cancelRequest !== null) this.#watches.cancel(watchIdOf(message));
    else if (progressRequest !== null) this.#watches.requestProgress();
  }

  /** While a damaged log recovers, the state may be behind earlier responses, so a watch from the current revision would start too early. */
  #create(request: WatchCreateRequest, id: number | bigint): void {
    if (!this.#member.consensus.raft.isRecovering) this.#createFor(request, id);
    else {
      const owned = copyOf(request);
      this.#member.state.whenLoaded(() => this.#createFor(owned, id));
    }
  }

  /** As in etcd, a denied watch is reported in a response, and the stream's other watches continue. */
  #createFor(request: WatchCreateRequest, id: number | bigint): void {
    if (this.#watches.isClosed) return;
    const { users, watchHub } = this.#member.state.machine;
    const total = watchHub.watcherCount + 1;
    if (!this.#member.capacity.allows("watches", total, this.#stream, this.#watches.watcherCount)) {
      this.#watches.refuse(goTextOf(NO_MEMORY));
      return;
    }
    if (!users.isEnabled) {
      this.#watches.create(request, id);
      return;
    }
    const decide = (range: WatchCreateRequest, caller: Caller): void => {
      if (this.#watches.isClosed) return;
      const refusal =
        this.#refusal(caller, (rights) => rights.mayWatch(keyRangeOfWatch(range))) ??
        this.#member.limits.checkWatch(this.#stream, this.#watches);
      if (refusal === null) this.#watches.create(range, id);
      else this.#watches.refuse(goTextOf(refusal));
    };
    const caller = this.#identify();
    if (!(caller instanceof Promise)) {
      decide(request, caller);
      return;
    }
    const owned = copyOf(request);
    this.#stream.pause();
    void caller.then((known) => {
      this.#stream.resume();
      decide(owned, known);
    });
  }

  /** A stream may outlive its token. Its user is authenticated again only after a password change. */
  #identify(): Caller | Promise<Caller> {
    const { users } = this.#member.state.machine;
    const known = this.#known;
    if (known !== null && users.since(known.user) === known.since) return known.user;
    const remember = (caller: Caller): Caller => {
      if (typeof caller !== "string") return caller;
      this.#known = { user: caller, since: users.since(caller) };
      this.#stream.user = caller;
      return caller;
    };
    const caller = this.#callers.identify(this.#stream);
    return caller instanceof Promise ? caller.then(remember) : remember(caller);
  }

  #refusal(caller: Caller, test: (rights: Rights) => boolean): EtcdError | null {
    if (typeof caller !== "string") return caller;
    const refusal = this.#member.state.machine.users.refusal(caller, test);
    return refusal === null ? null : errorOfRefusal(refusal);
  }

  /** Ends the watches that the user no longer has permission for, before anything else is written. */
  onPermissionsRevoked(isAffected: (user: ByteString) => boolean): void {
    if (this.#known !== null && isAffected(this.#known.user)) this.#endForbidden(this.#known.user);
  }

  /** Handles the cases that {@link onPermissionsRevoked} misses: authentication was enabled, or a snapshot was loaded. */
  onAuthChanged(): void {
    if (this.#watches.isClosed || this.#watches.watcherCount === 0) return;
    // The user is already authenticated. A password change does not end existing watches.
    const caller = this.#known?.user ?? this.#identify();
    if (caller instanceof Promise) void caller.then((known) => this.#endForbidden(known));
    else this.#endForbidden(caller);
  }

  #endForbidden(caller: Caller): void {
    if (this.#watches.isClosed) return;
    this.#watches.endForbidden((range) => {
      const refusal = this.#refusal(caller, (rights) => rights.mayWatch(range));
      return refusal && goTextOf(refusal);
    });
  }

  /** A client that has half-closed keeps receiving events. */
  onHalfClose(): void {}

  onCancel(): void {
    this.#onEnd();
    this.#watches.close();
    this.#member.limits.onWatchesClosed(this.#stream.user, this.#watches);
  }

  onDrain(): void {
    this.#watches.onDrain();
    if (this.#watches.isWritable) this.onWritable();
  }

  onWritable(): void {
    this.#stream.resume();
  }

  beginMessage(head: Uint8Array, eventBytes: number): void {
    this.#stream.beginMessage(head.length + eventBytes);
    this.#stream.sendPiece(head);
  }

  sendPiece(piece: Uint8Array): boolean {
    return this.#stream.sendPiece(piece);
  }

  abort(reason: string): void {
    this.onCancel();
    this.#stream.end(Status.UNAVAILABLE, `etcdserver: ${reason}`);
  }
}

const GO_NAMES: Readonly<Partial<Record<number, string>>> = {
  [Status.INVALID_ARGUMENT]: "InvalidArgument",
  [Status.PERMISSION_DENIED]: "PermissionDenied",
  [Status.UNAUTHENTICATED]: "Unauthenticated",
  [Status.FAILED_PRECONDITION]: "FailedPrecondition",
  [Status.RESOURCE_EXHAUSTED]: "ResourceExhausted",
};

/** etcd's cancel reason for a denied watch is a formatted grpc-go error. */
function goTextOf({ code, message }: EtcdError): string {
  return `rpc error: code = ${GO_NAMES[code] ?? "Unavailable"} desc = ${message}`;
}

/** The bytes of a request are valid only during the turn in which it arrives. */
function copyOf(request: WatchCreateRequest): WatchCreateRequest {
  return WatchCreateRequest.decode(WatchCreateRequest.encode(request));
}
