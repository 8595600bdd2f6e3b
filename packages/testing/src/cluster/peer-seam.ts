import { type Clock, nextBelow, nextChance, type Prng, Status } from "@conclave/base";
import { messageTypeOf } from "@conclave/raft";
import type {
  Caller,
  ClientStream,
  RpcServer,
  ServerStream,
  ServerStreamHandler,
} from "@conclave/rpc";
import { type PeerCaller, PeerHeader, PeerPath, parseId } from "@conclave/server/simulation";
import type { IncarnationClock } from "./clock.ts";
import type { Steps } from "./failpoints.ts";

/** The failpoint name of each peer call. */
const CALLS: Readonly<Record<string, string>> = {
  [PeerPath.introduce]: "introduce",
  [PeerPath.forward]: "forward",
  [PeerPath.leaseRenew]: "lease-renew",
  [PeerPath.leaseRenewBatch]: "lease-renew",
  [PeerPath.leaseRemaining]: "lease-remaining",
  [PeerPath.snapshot]: "snapshot-frame",
};

interface PeerSeamParts {
  readonly self: string;
  readonly clock: IncarnationClock;
  readonly steps: Steps;
  readonly tampering: MessageTampering;
  /** Pauses this member. */
  readonly stall: (ms: number) => void;
  /** Breaks the connections to a peer. */
  readonly breakWith: (peer: string) => void;
  /** Called when handling a message throws. @returns false if the error is unexpected, and must be rethrown */
  readonly onThrown: (error: unknown) => boolean;
  /** Called when a peer confirms that it has recorded this member's start. */
  readonly onApproved: (peer: string) => void;
}

/** Intercepts a member's peer messages, to apply failpoints and tampering. */
export class PeerSeam {
  readonly #o: PeerSeamParts;

  constructor(parts: PeerSeamParts) {
    this.#o = parts;
  }

  /** Wraps a caller so that its messages pass the "send …" failpoints. */
  outgoing(to: string, caller: PeerCaller): PeerCaller {
    const pass = (name: string): void => {
      this.#pass(`send ${name}`, to);
    };
    const nameOf = (path: string, bytes: Uint8Array): string =>
      CALLS[path] ?? messageTypeOf(bytes) ?? "unknown";
    const stream: Caller["stream"] = (path, options, handler) => {
      const opened = caller.stream(path, options, handler);
      return new PassingStream(opened, (bytes) => pass(nameOf(path, bytes)));
    };
    return {
      stream,
      unary: (path, request, options, callback) => {
        pass(nameOf(path, request));
        caller.unary(path, request, options, (status, answer) => {
          if (path === PeerPath.introduce && status.code === Status.OK) this.#o.onApproved(to);
          callback(status, answer === null ? null : this.#maybeCorrupted(to, answer));
        });
      },
      get endpoints() {
        return caller.endpoints ?? [];
      },
      close: () => caller.close(),
    };
  }

  /** Wraps the server's methods so that messages pass the "receive …" failpoints, and can be tampered with. */
  incoming(server: RpcServer): void {
    for (const [path, method] of server.methods) {
      if (method.kind === "stream") {
        server.methods.set(path, {
          ...method,
          opener: (stream) => this.#received(path, stream, method.opener(stream)),
        });
        continue;
      }
      server.methods.set(path, {
        ...method,
        handler: (call, message) => {
          const from = nameOfPeer(call.metadata.get(PeerHeader.from));
          this.#pass(`receive ${CALLS[path] ?? path}`, from);
          method.handler(call, this.#maybeCorrupted(from, message));
        },
      });
    }
  }

  #received(path: string, stream: ServerStream, handler: ServerStreamHandler): ServerStreamHandler {
    const { self, clock, tampering } = this.#o;
    const from = nameOfPeer(stream.metadata.get(PeerHeader.from));
    const deliver = (message: Uint8Array): void => {
      this.#pass(`receive ${CALLS[path] ?? messageTypeOf(message) ?? "unknown"}`, from);
      if (!clock.isAlive) return;
      try {
        handler.onMessage(message, false);
      } catch (error) {
        if (!this.#o.onThrown(error)) throw error;
      }
    };
    return {
      onMessage: (message) => {
        if (path === PeerPath.link) tampering.onMessage(from, self, message, clock, deliver);
        else deliver(this.#maybeCorrupted(from, message));
      },
      onHalfClose: () => handler.onHalfClose(),
      onCancel: () => handler.onCancel(),
      onDrain: () => handler.onDrain(),
    };
  }

  #maybeCorrupted(from: string, message: Uint8Array): Uint8Array {
    const { self, tampering } = this.#o;
    return tampering.drawsCorruption(from, self) ? tampering.corrupted(message) : message;
  }

  #pass(point: string, peer: string): void {
    const { steps } = this.#o;
    const action = steps.reach(point);
    if (action === "delay") this.#o.stall(steps.drawDelayMs());
    if (action === "error") this.#o.breakWith(peer);
  }
}

function nameOfPeer(id: string | undefined): string {
  return `m${parseId(id) ?? 0n}`;
}

/** A stream that reports each message before it is sent. */
class PassingStream implements ClientStream {
  readonly #stream: ClientStream;
  readonly #onSend: (bytes: Uint8Array) => void;

  constructor(stream: ClientStream, onSend: (bytes: Uint8Array) => void) {
    this.#stream = stream;
    this.#onSend = onSend;
  }

  get endpoint(): string | null {
    return this.#stream.endpoint;
  }

  get writable(): boolean {
    return this.#stream.writable;
  }

  send(message: Uint8Array): boolean {
    this.#onSend(message);
    return this.#stream.send(message);
  }

  halfClose(): void {
    this.#stream.halfClose();
  }

  cancel(): void {
    this.#stream.cancel();
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }
}

/** The independent probabilities of faults in the messages of one direction between two members. */
export interface Tampering {
  readonly drop?: number | undefined;
  readonly duplicate?: number | undefined;
  /** The message is delayed by up to {@link LATE_MS_MAX}, so that later ones overtake it. */
  readonly delay?: number | undefined;
  /** One of {@link REMEMBERED} earlier messages, of any age, is delivered again before this one. */
  readonly replay?: number | undefined;
  /** One bit of the message is flipped. */
  readonly corrupt?: number | undefined;
}

export type TamperKind = keyof Tampering;

const LATE_MS_MAX = 3_000;

/** The size of the sample of earlier messages that each direction keeps for replay. Count. */
const REMEMBERED = 64;

/**
 * Drops, duplicates, reorders and replays Raft messages. A single TCP connection does none of this, but successive connections can (see
 * Network.resetLate), and Raft must tolerate all of it on any transport (thesis 3.1).
 */
export class MessageTampering {
  /** How often each kind of fault was applied. */
  readonly done: Record<TamperKind, number> = {
    drop: 0,
    duplicate: 0,
    delay: 0,
    replay: 0,
    corrupt: 0,
  };
  readonly #prng: Prng;
  /** By "from>to". */
  readonly #wanted = new Map<string, Tampering>();
  readonly #remembered = new Map<string, Uint8Array[]>();

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Null ends the tampering. */
  set(from: string, to: string, tampering: Tampering | null): void {
    if (tampering === null) this.#wanted.delete(`${from}>${to}`);
    else this.#wanted.set(`${from}>${to}`, tampering);
  }

  end(): void {
    this.#wanted.clear();
  }

  /** Handles a Raft message that has arrived. Calls `deliver` any number of times, now or later. */
  onMessage(
    from: string,
    to: string,
    message: Uint8Array,
    clock: Clock,
    deliver: (message: Uint8Array) => void,
  ): void {
    const wanted = this.#wanted.get(`${from}>${to}`);
    if (wanted === undefined) {
      deliver(message);
      return;
    }
    const old = this.#remember(`${from}>${to}`, message);
    if (old !== undefined && this.#draws("replay", wanted)) deliver(old);
    if (this.#draws("drop", wanted)) return;
    if (this.#draws("duplicate", wanted)) deliver(message);
    if (this.#draws("delay", wanted)) {
      const copy = Uint8Array.from(message);
      clock.setTimer(nextBelow(this.#prng, LATE_MS_MAX), () => deliver(copy));
    } else if (this.#draws("corrupt", wanted)) deliver(this.corrupted(message));
    else deliver(message);
  }

  /** Returns a copy with one bit flipped. */
  corrupted(message: Uint8Array): Uint8Array {
    const copy = Uint8Array.from(message);
    const at = nextBelow(this.#prng, copy.length || 1);
    copy[at] = (copy[at] ?? 0) ^ (1 << nextBelow(this.#prng, 8));
    return copy;
  }

  /** Decides whether to corrupt a message other than a Raft message. Those are always delivered once and in order. */
  drawsCorruption(from: string, to: string): boolean {
    const wanted = this.#wanted.get(`${from}>${to}`);
    return wanted !== undefined && this.#draws("corrupt", wanted);
  }

  /** @returns a random earlier message */
  #remember(link: string, message: Uint8Array): Uint8Array | undefined {
    const remembered = this.#remembered.getOrInsertComputed(link, () => []);
    const at = nextBelow(this.#prng, REMEMBERED);
    const old = remembered[at % (remembered.length || 1)];
    if (remembered.length < REMEMBERED) remembered.push(Uint8Array.from(message));
    else remembered[at] = Uint8Array.from(message);
    return old;
  }

  #draws(kind: TamperKind, wanted: Tampering): boolean {
    const probability = wanted[kind];
    if (probability === undefined || !nextChance(this.#prng, probability)) return false;
    this.done[kind] += 1;
    return true;
  }
}
