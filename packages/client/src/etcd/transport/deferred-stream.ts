import type { ClientStream } from "@conclave/rpc";

/** Bytes that may be queued before `send` returns false. */
const WAITING_HIGH_WATER_BYTES = 128 * 1024;

/** A stream that waits for a token or a connection. It queues what its owner does until it is opened. */
export class DeferredStream implements ClientStream {
  readonly cancel: () => void;
  #inner: Omit<ClientStream, "cancel"> | null = null;
  readonly #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #isSending = true;
  #isPaused = false;

  constructor(cancel: () => void) {
    this.cancel = cancel;
  }

  open(inner: Omit<ClientStream, "cancel">): void {
    this.#inner = inner;
    if (this.#isPaused) inner.pause();
    for (const message of this.#waiting.splice(0)) inner.send(message);
    if (!this.#isSending) inner.halfClose();
  }

  /** The call has ended, so later messages are discarded. */
  onEnded(): void {
    this.#isSending = false;
  }

  get endpoint(): string | null {
    return this.#inner?.endpoint ?? null;
  }

  send(message: Uint8Array): boolean {
    if (!this.#isSending) return false;
    if (this.#inner !== null) return this.#inner.send(message);
    this.#waiting.push(Buffer.from(message)); // The caller may reuse its buffer.
    this.#waitingBytes += message.length;
    return this.writable;
  }

  get writable(): boolean {
    const hasRoom = this.#inner?.writable ?? this.#waitingBytes <= WAITING_HIGH_WATER_BYTES;
    return this.#isSending && hasRoom;
  }

  halfClose(): void {
    if (this.#isSending) this.#inner?.halfClose();
    this.#isSending = false;
  }

  pause(): void {
    this.#isPaused = true;
    this.#inner?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#inner?.resume();
  }
}
