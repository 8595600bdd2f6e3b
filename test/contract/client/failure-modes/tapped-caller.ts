import { Status } from "@conclave/base";
import type { ClosableCaller } from "../../../../packages/client/src/etcd/transport/transport.ts";
import { statusOf } from "../../../../packages/client/src/testing/scripted-caller.ts";

type Unary = Parameters<ClosableCaller["unary"]>;
type Stream = Parameters<ClosableCaller["stream"]>;

/** A message that arrived on a stream, and the possible actions on it. */
export interface ArrivedMessage {
  /** The stream's method. */
  readonly path: string;
  /** The position of the message in its stream, starting at 1. */
  readonly number: number;
  deliver(): void;
  /** Ends the stream as a lost connection does. */
  cut(): void;
}

/** A real caller that lets a test intercept each message of a stream. */
export class TappedCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #onMessage: (message: ArrivedMessage) => void;

  constructor(inner: ClosableCaller, onMessage: (message: ArrivedMessage) => void) {
    this.#inner = inner;
    this.#onMessage = onMessage;
  }

  unary(...call: Unary): void {
    this.#inner.unary(...call);
  }

  stream(...[path, options, handler]: Stream) {
    let number = 0;
    let isOver = false;
    const end = (status: Parameters<typeof handler.onEnd>[0]) => {
      if (!isOver) handler.onEnd(status);
      isOver = true;
    };
    const stream = this.#inner.stream(path, options, {
      ...handler,
      onMessage: (message) => {
        if (isOver) return;
        const bytes = message.slice(); // A copy, because the buffer is reused before a delayed delivery.
        number += 1;
        this.#onMessage({
          path,
          number,
          deliver: () => {
            if (!isOver) handler.onMessage(bytes);
          },
          cut: () => {
            stream.cancel();
            end(statusOf(Status.UNAVAILABLE, "connection lost"));
          },
        });
      },
      onEnd: end,
    });
    return stream;
  }

  close(): void {
    this.#inner.close();
  }
}
