import type { Clock, Timer } from "@conclave/base";
import { encodeMessage, entryPlacesOf, type MemberId, type Message } from "@conclave/raft";
import type { Caller, CallStatus, ClientStream } from "@conclave/rpc";
import type { Logger } from "../observe/logger.ts";
import { FRAME_CHECK_BYTES, sealInPlace } from "./peer-frame.ts";
import { formatId, LINK_KEEP_ALIVE_MS, PeerPath, REMOVED_STATUS } from "./peer-protocol.ts";
import type { PeerTraffic } from "./peer-traffic.ts";

/** How long a link waits before it is opened again after it ended. Milliseconds. */
const REOPEN_DELAY_MS = 100;

/** A link is silent after this many keep-alive intervals without a response. Count. */
const SILENT_INTERVALS = 3;

export interface PeerLinkOptions {
  readonly to: MemberId;
  /** The peer's name, if known, and the URLs that are dialed. */
  readonly describe: () => { readonly name: string; readonly urls: readonly string[] };
  readonly caller: Caller;
  readonly headers: () => Readonly<Record<string, string>>;
  readonly clock: Clock;
  /** A link that stays silent for this long counts as closed, until the peer responds. Milliseconds. */
  readonly silenceMsMax: number;
  /** Must be rate-limited, because a failing link is reopened ten times per second. */
  readonly logger: Logger;
  readonly traffic: PeerTraffic;
  /** A message was dropped or the link ended: the core should probe again. */
  readonly onUnreachable: (id: MemberId) => void;
  /** The peer reports that this member was removed from the cluster. */
  readonly onRemoved: () => void;
  /** The link opened, or a keep-alive confirmed that it works. */
  readonly onResponse: () => void;
}

/**
 * The stream of Raft messages to one peer. Raft tolerates message loss, so memory is bounded by dropping messages while the stream is down
 * or full. The core is then notified.
 */
export class PeerLink {
  readonly #o: PeerLinkOptions;
  #stream: ClientStream | null = null;
  #reopenTimer: Timer | null = null;
  #closed = false;
  #isOpen = false;
  /** Counted rather than timed, so that a pause of this process is not taken for silence of the peer. */
  #intervalsSinceResponse = 0;
  /** Why the link last closed; null if it never has. */
  endReason: string | null = null;
  /** When the link last opened or closed. */
  #sinceMs: number;

  constructor(options: PeerLinkOptions) {
    this.#o = options;
    this.#sinceMs = options.clock.nowMs();
    this.#open();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** The peer URL that carries the link, once it is connected. */
  get endpoint(): string | undefined {
    return this.#stream?.endpoint ?? undefined;
  }

  /** Whether the link has been opening, or has delivered no keep-alive, for several intervals, or is suspect. */
  get isSilent(): boolean {
    return this.#intervalsSinceResponse >= SILENT_INTERVALS;
  }

  /** When the link opened, on the injected clock; null while it is closed. */
  get openSinceMs(): number | null {
    return this.#isOpen ? this.#sinceMs : null;
  }

  /** How long the link has been closed; 0 while it is open. Milliseconds. */
  get closedForMs(): number {
    return this.#isOpen ? 0 : this.#o.clock.nowMs() - this.#sinceMs;
  }

  send(message: Message): void {
    const stream = this.#stream;
    const { traffic } = this.#o;
    // A message queued for a pending connection also counts as failed, because it is stale by the time it is sent.
    if (!this.#isOpen) traffic.sendFailures += 1;
    if (stream === null || !stream.writable) {
      if (this.#isOpen) traffic.sendFailures += 1;
      if (message.type === "append") this.#o.onUnreachable(this.#o.to);
      return;
    }
    const frame = sealInPlace(encodeMessage(message, FRAME_CHECK_BYTES), entryPlacesOf(message));
    traffic.bytesSent += frame.length;
    stream.send(frame);
  }

  /** Called at every keep-alive interval. */
  onInterval(): void {
    this.#intervalsSinceResponse += 1;
    const silentMs = this.#intervalsSinceResponse * LINK_KEEP_ALIVE_MS;
    if (this.#isOpen && this.isSilent && silentMs >= this.#o.silenceMsMax)
      this.#onClosed(`no response for ${silentMs} ms`);
  }

  /** Makes the link count as silent until its next response. */
  suspect(): void {
    this.#intervalsSinceResponse = SILENT_INTERVALS;
  }

  /** Reports that the link is being replaced, which loses the messages in flight. */
  abandon(): void {
    if (this.#isOpen) this.#onClosed("the peer responds only on a new connection");
    else this.#o.onUnreachable(this.#o.to);
  }

  close(): void {
    this.#closed = true;
    this.#reopenTimer?.cancel();
    this.#stream?.cancel();
    this.#stream = null;
  }

  #open(): void {
    if (this.#closed) return;
    this.#stream = this.#o.caller.stream(
      PeerPath.link,
      { metadata: this.#o.headers(), waitForReady: true },
      {
        onOpen: () => this.#onResponse(),
        onMessage: ({ length }) => {
          if (length === 0) this.#onResponse();
          else this.suspect();
        },
        onEnd: (status) => this.#onEnd(status),
      },
    );
  }

  #onResponse(): void {
    if (this.#closed) return;
    this.#intervalsSinceResponse = 0;
    if (!this.#isOpen) {
      this.#isOpen = true;
      this.#sinceMs = this.#o.clock.nowMs();
      this.#o.logger.info("connected to a peer", {
        peer: formatId(this.#o.to),
        ...this.#o.describe(),
      });
    }
    this.#o.onResponse();
  }

  #onEnd(status: CallStatus): void {
    this.#stream = null;
    if (this.#closed) return;
    this.#onClosed(status.message, `${status.code} ${status.message}`);
    if (status.code === REMOVED_STATUS) this.#o.onRemoved();
    this.#reopenTimer = this.#o.clock.setTimer(REOPEN_DELAY_MS, () => this.#open());
  }

  #onClosed(reason: string, loggedReason = reason): void {
    if (this.#isOpen) {
      this.#sinceMs = this.#o.clock.nowMs();
      this.#o.traffic.disconnects += 1;
    }
    this.#isOpen = false;
    this.endReason = reason;
    this.#o.onUnreachable(this.#o.to);
    this.#o.logger.warn("the connection to a peer ended; reconnecting", {
      peer: formatId(this.#o.to),
      ...this.#o.describe(),
      reason: loggedReason,
    });
  }
}
