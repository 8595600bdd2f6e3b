import type { ServerStream, ServerStreamHandler } from "@conclave/rpc";

/** The handler of a stream that was refused. */
export const IGNORING: ServerStreamHandler = {
  onMessage() {},
  onHalfClose() {},
  onCancel() {},
  onDrain() {},
};

/** Buffers the events of a stream until its handler is known: one flow-control window at most. */
export class HeldStream implements ServerStreamHandler {
  #handler: ServerStreamHandler | null = null;
  #held: ((handler: ServerStreamHandler) => void)[] = [];

  constructor(stream: ServerStream, opening: Promise<ServerStreamHandler>) {
    stream.pause();
    void opening.then((handler) => {
      stream.resume();
      this.#handler = handler;
      for (const dispatch of this.#held) dispatch(handler);
      this.#held = [];
    });
  }

  #dispatch(event: (handler: ServerStreamHandler) => void): void {
    if (this.#handler === null) this.#held.push(event);
    else event(this.#handler);
  }

  onMessage(message: Uint8Array, isOwned: boolean): void {
    if (this.#handler !== null) {
      this.#handler.onMessage(message, isOwned);
      return;
    }
    const owned = isOwned ? message : Uint8Array.from(message);
    this.#held.push((handler) => handler.onMessage(owned, true));
  }

  onHalfClose(): void {
    this.#dispatch((handler) => handler.onHalfClose());
  }

  onCancel(): void {
    this.#dispatch((handler) => handler.onCancel());
  }

  onDrain(): void {
    this.#dispatch((handler) => handler.onDrain());
  }
}
