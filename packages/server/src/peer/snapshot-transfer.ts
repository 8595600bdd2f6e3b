import { type ByteString, isError, Status } from "@conclave/base";
import {
  decodeMessage,
  encodeMessage,
  type MemberId,
  type Message,
  type Raft,
  type SnapshotMark,
  type Term,
} from "@conclave/raft";
import type { Caller, ClientStream, ServerStream, ServerStreamHandler } from "@conclave/rpc";
import type { Logger } from "../observe/logger.ts";
import { GrowableBuffer } from "../storage/growable-buffer.ts";
import type { RecordVisitor } from "../storage/level-files/read-tables.ts";
import type { MemberStorage } from "../storage/recovery.ts";
import type { StateInstall } from "../storage/state/state-install.ts";
import type { StateRecord, WholeState } from "../storage/state/state-store.ts";
import { FRAME_CHECK_BYTES, sealFrame } from "./peer-frame.ts";
import { formatId, PeerPath } from "./peer-protocol.ts";
import type { PeerTraffic, PeerTraffics } from "./peer-traffic.ts";

/** The wire format of a snapshot record: key length (u32), key (latin1), value length (u32), value. Big-endian. */

/** A frame is closed once it holds this many bytes; one larger record still fits alone. */
const FRAME_BYTES = 256 * 1024;

interface SnapshotReceiverOptions {
  readonly self: MemberId;
  readonly raft: Pick<Raft, "commitIndex">;
  readonly storage: MemberStorage;
  readonly logger: Logger;
  /** Passes the snapshot's message to the Raft core. @returns whether the core accepted it */
  readonly offer: (message: Message) => boolean;
}

/** The callbacks of a repair that is waiting for the leader's state. */
export interface AwaitedState {
  /** More records have arrived. */
  readonly onProgress: () => void;
  /** Called once, with the complete state or the transfer error. */
  readonly onState: (state: StateInstall | Error) => void;
}

/**
 * Receives snapshots into a separate store. A complete snapshot is offered to the Raft core, and {@link commit} installs it. A later
 * snapshot replaces an incomplete one.
 */
export class SnapshotReceiver {
  readonly #o: SnapshotReceiverOptions;
  #received: StateInstall | null = null;
  #awaited: AwaitedState | null = null;

  constructor(options: SnapshotReceiverOptions) {
    this.#o = options;
  }

  accept(from: MemberId, stream: ServerStream): ServerStreamHandler {
    return new IncomingSnapshot(stream, from, this.#o, {
      isRepair: false,
      onReceived: (install, message) => {
        if (this.#o.offer(message)) {
          install.accept();
          this.#received = install;
        } else install.abort().catch(() => {});
      },
    });
  }

  /** Registers for the next state or error from {@link acceptState}. Null cancels the wait. */
  awaitState(awaited: AwaitedState | null): void {
    this.#awaited = awaited;
  }

  acceptState(from: MemberId, stream: ServerStream): ServerStreamHandler {
    const answer = (state: StateInstall | Error): void => {
      const awaited = this.#awaited;
      this.#awaited = null;
      if (awaited !== null) awaited.onState(state);
      else if (!isError(state)) state.abort().catch(() => {});
    };
    return new IncomingSnapshot(stream, from, this.#o, {
      isRepair: true,
      onProgress: () => this.#awaited?.onProgress(),
      onReceived: answer,
      onFailed: answer,
    });
  }

  /** Makes the received snapshot the state. Requires: it was received whole, and the core accepted `mark`. */
  async commit(mark: SnapshotMark): Promise<void> {
    const install = this.#received;
    this.#received = null;
    if (install === null || install.mark.index !== mark.index) {
      throw new Error(`no snapshot at index ${mark.index} was received`);
    }
    await install.commit();
  }
}

interface IncomingSnapshotHooks {
  /** The current state is damaged, so a snapshot at the same index is accepted too. */
  readonly isRepair: boolean;
  readonly onProgress?: () => void;
  readonly onReceived: (install: StateInstall, message: Message) => void;
  readonly onFailed?: (error: Error) => void;
}

/** One stream of a snapshot. Frames wait in order while the store opens or is full. */
class IncomingSnapshot implements ServerStreamHandler {
  readonly #stream: ServerStream;
  readonly #from: MemberId;
  readonly #o: SnapshotReceiverOptions;
  readonly #hooks: IncomingSnapshotHooks;
  #message: Message | null = null;
  #install: StateInstall | null = null;
  /** Serializes the processing of the stream. */
  #work: Promise<void> = Promise.resolve();
  #isOver = false;

  constructor(
    stream: ServerStream,
    from: MemberId,
    options: SnapshotReceiverOptions,
    hooks: IncomingSnapshotHooks,
  ) {
    this.#stream = stream;
    this.#from = from;
    this.#o = options;
    this.#hooks = hooks;
  }

  onMessage(bytes: Uint8Array, isOwned: boolean): void {
    const frame = isOwned ? bytes : Uint8Array.from(bytes);
    this.#stream.pause();
    this.#then(async () => {
      if (this.#message === null) await this.#begin(frame);
      else await this.#store(frame);
      this.#stream.resume();
    });
  }

  onHalfClose(): void {
    this.#then(async () => {
      if (this.#install === null || this.#message === null)
        throw new Error("the snapshot is empty; see the sender's log");
      // Its records were discarded, so it must not be offered to the core.
      if (!this.#install.isReceiving) throw new Error("a newer snapshot has replaced this one");
      this.#isOver = true;
      this.#stream.end(Status.OK);
      this.#hooks.onReceived(this.#install, this.#message);
    });
  }

  onCancel(): void {
    this.#then(() => Promise.reject(new Error("the sender closed the stream before the end")));
  }

  onDrain(): void {}

  async #begin(frame: Uint8Array): Promise<void> {
    const message = decodeMessage(frame);
    if (message.type !== "install-snapshot")
      throw new Error("the stream must begin with an install-snapshot message");
    if (message.from !== this.#from || message.to !== this.#o.self) {
      throw new Error("the install-snapshot message names another sender or receiver");
    }
    const { index } = message.snapshot;
    const { isRepair } = this.#hooks;
    const { appliedIndex } = this.#o.storage.store;
    const isOld = isRepair ? index < appliedIndex : index <= appliedIndex;
    if (isOld) {
      // The leader has missed an acknowledgement. If it needs this member to commit, it would send
      // the same snapshot forever. The core declines a snapshot of committed entries, and
      // acknowledges them again.
      if (!isRepair && index <= this.#o.raft.commitIndex) this.#o.offer(message);
      throw new Error("the snapshot is older than this member's state");
    }
    this.#o.logger.info("receiving a snapshot", { peer: formatId(this.#from), index });
    this.#message = message;
    this.#install = await this.#o.storage.beginInstall(message.snapshot, isRepair);
  }

  async #store(frame: Uint8Array): Promise<void> {
    const install = this.#install;
    if (install === null) throw new Error("received records before the install-snapshot message");
    for (const [key, value] of decodeRecords(frame)) install.put(key, value);
    this.#hooks.onProgress?.();
    if (install.isFull) await new Promise<void>((resolve) => install.whenBelowLimit(resolve));
  }

  #then(step: () => Promise<void>): void {
    this.#work = this.#work
      .then(() => (this.#isOver ? undefined : step()))
      .catch((error) => {
        this.#fail(error);
      });
  }

  #fail(error: unknown): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const reason = isError(error) ? error.message : String(error);
    this.#o.logger.warn("failed to receive a snapshot", { peer: formatId(this.#from), reason });
    this.#stream.end(Status.INTERNAL, reason);
    const install = this.#install;
    this.#install = null;
    // A newer one may have replaced it already.
    install?.abort().catch(() => {});
    this.#hooks.onFailed?.(new Error(reason));
  }
}

interface SnapshotSenderOptions {
  readonly self: MemberId;
  readonly raft: Raft;
  /** Its visit fails if the records are damaged. */
  readonly snapshot: () => Promise<WholeState>;
  readonly logger: Logger;
  readonly traffic: PeerTraffics;
  readonly callerTo: (
    id: MemberId,
  ) => { readonly caller: Caller; readonly metadata: Record<string, string> } | null;
  /** Called after the outcome of a transfer was reported to the core. */
  readonly onReported: () => void;
}

/** Streams the whole state to members that are too far behind for the log, with one stream per member. */
export class SnapshotSender {
  readonly #o: SnapshotSenderOptions;
  readonly #sending = new Set<MemberId>();

  constructor(options: SnapshotSenderOptions) {
    this.#o = options;
  }

  /** Handles the core's request for a snapshot. Always reports the outcome, because the core sends `to` nothing else until then. */
  send(to: MemberId, request: Message): void {
    const report = (isStored: boolean): void => {
      this.#o.raft.reportSnapshot(to, isStored);
      this.#o.onReported();
    };
    if (this.#sending.has(to)) {
      report(false);
      return;
    }
    this.#sending.add(to);
    const done = (isStored: boolean): void => {
      this.#sending.delete(to);
      report(isStored);
    };
    this.#transfer(to, PeerPath.snapshot, request.term).then(done, (error: unknown) => {
      const reason = isError(error) ? error.message : String(error);
      this.#o.logger.warn("failed to send a snapshot", { peer: formatId(to), reason });
      done(false);
    });
  }

  /**
   * Sends the state to a member whose log is intact but whose state is damaged. Bypasses the Raft core.
   * @returns false if a transfer to that member is already in progress
   */
  sendState(to: MemberId): boolean {
    if (this.#sending.has(to)) return false;
    this.#sending.add(to);
    const done = (isStored: boolean): void => {
      this.#sending.delete(to);
      if (!isStored) this.#sendEmptyState(to).catch(() => {});
    };
    this.#transfer(to, PeerPath.state, this.#o.raft.term).then(done, (error: unknown) => {
      done(false);
      const reason = isError(error) ? error.message : String(error);
      this.#o.logger.warn("failed to send the state to a member that is being repaired", {
        peer: formatId(to),
        reason,
      });
    });
    return true;
  }

  /**
   * Makes the member's attempt fail. If the transfer has failed before its first frame, the member
   * would otherwise wait for its timeout, and apply nothing meanwhile.
   */
  async #sendEmptyState(to: MemberId): Promise<void> {
    const route = this.#o.callerTo(to);
    if (route === null) return;
    const traffic = this.#o.traffic.of(to);
    using stream = new SendingStream(route.caller, PeerPath.state, route.metadata, traffic);
    await stream.finish();
  }

  async #transfer(to: MemberId, path: string, term: Term): Promise<boolean> {
    const traffic = this.#o.traffic.of(to);
    const { snapshots } = traffic;
    snapshots.sending += 1;
    let isStored = false;
    try {
      isStored = await this.#sendState(to, path, term, traffic);
      return isStored;
    } finally {
      snapshots.sending -= 1;
      if (isStored) snapshots.sent += 1;
      else snapshots.failed += 1;
    }
  }

  async #sendState(to: MemberId, path: string, term: Term, traffic: PeerTraffic): Promise<boolean> {
    const route = this.#o.callerTo(to);
    if (route === null) return false;
    const snapshot = await this.#o.snapshot();
    try {
      const { raft } = this.#o;
      // The state may be newer than the core requested, so the mark is taken from the snapshot.
      if (raft.role !== "leader" || snapshot.appliedIndex < raft.firstIndex - 1) return false;
      const mark = raft.snapshotMark(snapshot.appliedIndex);
      this.#o.logger.info("sending a snapshot", { peer: formatId(to), index: mark.index });
      using stream = new SendingStream(route.caller, path, route.metadata, traffic);
      const from = this.#o.self;
      await stream.send(
        sealFrame(encodeMessage({ type: "install-snapshot", from, to, term, snapshot: mark })),
      );
      await sendRecords(stream, snapshot);
      await stream.finish();
      return true;
    } finally {
      await snapshot.close();
    }
  }
}

async function sendRecords(stream: SendingStream, snapshot: WholeState): Promise<void> {
  const frames = new RecordFrames();
  for await (const _ of snapshot.visit(frames.add)) {
    for (const frame of frames.take()) await stream.send(frame);
  }
  for (const frame of frames.take()) await stream.send(frame);
}

/** A promise-based client stream with backpressure. */
class SendingStream implements Disposable {
  readonly #stream: ClientStream;
  readonly #ended: Promise<void>;
  readonly #traffic: PeerTraffic;
  #onDrain: (() => void) | null = null;

  constructor(
    caller: Caller,
    path: string,
    metadata: Record<string, string>,
    traffic: PeerTraffic,
  ) {
    this.#traffic = traffic;
    let resolve!: () => void;
    let reject!: (error: Error) => void;
    this.#ended = new Promise((onResolve, onReject) => {
      resolve = onResolve;
      reject = onReject;
    });
    this.#ended.catch(() => {}); // handled in `send` and `finish`
    this.#stream = caller.stream(
      path,
      { metadata },
      {
        onMessage: () => {},
        onDrain: () => this.#onDrain?.(),
        onEnd: (status) => {
          if (status.code === Status.OK) resolve();
          else reject(new Error(`${status.code} ${status.message}`));
        },
      },
    );
  }

  /** Requires: the frame is sealed. */
  async send(frame: Uint8Array): Promise<void> {
    this.#traffic.bytesSent += frame.length - FRAME_CHECK_BYTES;
    if (this.#stream.send(frame)) return;
    const drained = new Promise<void>((resolve) => {
      this.#onDrain = resolve;
    });
    await Promise.race([drained, this.#ended]);
  }

  /** Resolves when the other side has stored everything. */
  async finish(): Promise<void> {
    this.#stream.halfClose();
    await this.#ended;
  }

  /** Unless the stream has finished, the other side discards what it has received. */
  [Symbol.dispose](): void {
    this.#stream.cancel();
  }
}

/** Encodes records as sealed frames, straight from the buffers in which they are visited. */
class RecordFrames {
  readonly #open = new GrowableBuffer(0);
  readonly #closed: Uint8Array[] = [];
  readonly #length = Buffer.alloc(4);

  readonly add: RecordVisitor = (key, keyLength, source, start, end) => {
    this.#addField(key, 0, keyLength);
    this.#addField(source, start, end);
    if (this.#open.length >= FRAME_BYTES) this.#close();
  };

  /** The frames of all records that were added since the last call. */
  take(): readonly Uint8Array[] {
    if (this.#open.length > 0) this.#close();
    return this.#closed.splice(0);
  }

  #addField(source: Uint8Array, start: number, end: number): void {
    this.#length.writeUInt32BE(end - start);
    this.#open.add(this.#length);
    this.#open.add(source, start, end);
  }

  #close(): void {
    this.#closed.push(sealFrame(this.#open.bytes));
    this.#open.clear();
  }
}

/** Encodes records as frames without checksums. */
export function encodeRecords(records: Iterable<StateRecord>): readonly Uint8Array[] {
  const frames = new RecordFrames();
  for (const [key, value] of records) {
    frames.add(Buffer.from(key, "latin1"), key.length, value, 0, value.length);
  }
  return frames.take().map((frame) => frame.subarray(0, -FRAME_CHECK_BYTES));
}

/** Decodes a frame. Values are views of it. @throws RangeError if it is truncated */
export function* decodeRecords(frame: Uint8Array): Generator<StateRecord> {
  const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength);
  let at = 0;
  while (at < bytes.length) {
    const keyEnd = at + 4 + bytes.readUInt32BE(at);
    const valueStart = keyEnd + 4;
    const valueEnd = valueStart + bytes.readUInt32BE(keyEnd);
    if (valueEnd > bytes.length) throw new RangeError("the snapshot frame is truncated");
    yield [
      bytes.toString("latin1", at + 4, keyEnd) as ByteString,
      bytes.subarray(valueStart, valueEnd),
    ];
    at = valueEnd;
  }
}
