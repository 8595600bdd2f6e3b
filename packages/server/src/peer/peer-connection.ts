import type { Caller, EndpointState } from "@conclave/rpc";
import { PeerLink, type PeerLinkOptions } from "./peer-link.ts";

/** Interval between the dials of replacements. Count of keep-alive intervals. */
const REDIAL_INTERVALS = 2;
/** Replacements that are dialed concurrently at each address. A further one closes the oldest. Count. */
const REPLACEMENTS_MAX = 4;
/** How long after a replacement has opened the old channel may still respond. Milliseconds. */
const REPLACE_DELAY_MS = 50;

/** A way to call one member, for instance an rpc channel to its peer URLs. */
export interface PeerCaller extends Caller {
  /** The connection state of each URL, if known. */
  readonly endpoints?: readonly EndpointState[];
  close(): void;
}

/** The URLs at which a peer should be, and those to try as well if it does not respond there. */
export type PeerAddresses = readonly [preferred: readonly string[], fallback?: readonly string[]];

type PeerConnectionOptions = Omit<PeerLinkOptions, "caller" | "describe" | "onResponse"> & {
  /** The peer's name; empty if unknown. */
  readonly name: () => string;
  readonly addresses: () => PeerAddresses;
  /** Opens a new channel, which resolves the host names again. */
  readonly dial: (urls: readonly string[], onRefused: () => void) => PeerCaller;
  /** The address in use refused a connection. */
  readonly onGone: () => void;
  readonly onReplaced: () => void;
};

interface LinkedChannel {
  readonly urls: readonly string[];
  readonly caller: PeerCaller;
  readonly link: PeerLink;
}

/**
 * The channel to one peer and the link on it. While the link is unresponsive, replacements are dialed beside it, because TCP retransmits at
 * doubling intervals and never notices a new address. The channel is closed only once a replacement has opened. A peer that is paused or
 * slow responds on the old channel first, so it keeps its calls and its snapshot transfer.
 */
export class PeerConnection {
  readonly #o: PeerConnectionOptions;
  #current: LinkedChannel;
  /** Oldest first. Invariant: at most {@link REPLACEMENTS_MAX} for each of the two addresses. */
  #replacements: LinkedChannel[] = [];
  #intervalsSinceDial = 0;
  #hasDialedBack = false;
  /** The nonce of the peer's start, once it has connected to this member. */
  #boot: bigint | null = null;

  constructor(options: PeerConnectionOptions) {
    this.#o = options;
    this.#current = this.#dial(options.addresses()[0]);
  }

  /** The URLs of the channel in use. */
  get urls(): readonly string[] {
    return this.#current.urls;
  }

  get caller(): PeerCaller {
    return this.#current.caller;
  }

  get link(): PeerLink {
    return this.#current.link;
  }

  /** Called at every keep-alive interval. */
  onInterval(): void {
    this.link.onInterval();
    this.#intervalsSinceDial += 1;
    this.#hasDialedBack = false;
    const { isSilent } = this.link;
    this.#closeReplacements((channel) => !isSilent || hasFailed(channel));
    if (isSilent && this.#intervalsSinceDial >= REDIAL_INTERVALS) this.#dialReplacements();
  }

  /**
   * The peer has connected to this member, so it is probably reachable again. If it has restarted, the link may lead to its previous
   * process. Dials back at most once per interval, because the peer reacts to that in the same way.
   */
  onPeerSeen(boot: bigint | null): void {
    if (this.#boot !== null && boot !== this.#boot) this.link.suspect();
    this.#boot = boot;
    const mayBeElsewhere = this.#o.addresses().some((urls) => urls && !this.#isInUse(urls));
    if (mayBeElsewhere && !this.link.isOpen) this.link.suspect();
    if (!this.link.isSilent || this.#hasDialedBack) return;
    this.#hasDialedBack = true;
    this.#dialReplacements();
  }

  close(): void {
    this.#closeReplacements(() => true);
    closeChannel(this.#current);
  }

  #isInUse(urls: readonly string[]): boolean {
    return urls.join() === this.urls.join();
  }

  #dial(urls: readonly string[]): LinkedChannel {
    const caller = this.#o.dial(urls, () => this.#isInUse(urls) && this.#o.onGone());
    const onResponse = (): void => {
      if (channel !== this.#current)
        this.#o.clock.setTimer(REPLACE_DELAY_MS, () => this.#replaceWith(channel));
    };
    const describe = () => ({ name: this.#o.name(), urls });
    const channel: LinkedChannel = {
      urls,
      caller,
      link: new PeerLink({ ...this.#o, caller, describe, onResponse }),
    };
    return channel;
  }

  #dialReplacements(): void {
    this.#intervalsSinceDial = 0;
    const addresses = this.#o.addresses().filter((urls) => urls !== undefined);
    const excess = this.#replacements.length - (REPLACEMENTS_MAX - 1) * addresses.length;
    this.#closeReplacements((_, at) => at < excess);
    for (const urls of addresses) this.#replacements.push(this.#dial(urls));
  }

  #replaceWith(channel: LinkedChannel): void {
    if (!this.link.isSilent || !this.#replacements.includes(channel)) return;
    this.#replacements = this.#replacements.filter((other) => other !== channel);
    this.link.abandon();
    this.close();
    this.#current = channel;
    const [stored] = this.#o.addresses();
    if (!this.#isInUse(stored)) {
      this.#o.logger.warn(
        "a peer responds only at a URL that is not in the member list; if this persists, correct its --listen-peer-urls or run conclave member update",
        { name: this.#o.name(), urls: channel.urls, stored },
      );
    }
    this.#o.onReplaced();
  }

  #closeReplacements(shouldClose: (channel: LinkedChannel, at: number) => boolean): void {
    if (this.#replacements.length === 0) return;
    const closing = this.#replacements.filter(shouldClose);
    this.#replacements = this.#replacements.filter((channel) => !closing.includes(channel));
    for (const channel of closing) closeChannel(channel);
  }
}

/** A replacement makes one attempt. The current channel does the retrying. */
function hasFailed({ caller, link }: LinkedChannel): boolean {
  return (
    link.endReason !== null || caller.endpoints?.every(({ failure }) => failure !== null) === true
  );
}

function closeChannel({ caller, link }: LinkedChannel): void {
  link.close();
  caller.close();
}
