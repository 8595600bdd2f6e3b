import type { Clock, Timer } from "@conclave/base";
import type { WebRequest } from "@conclave/rpc";
import { EVENT_HEADERS } from "../gateway/errors.ts";

/** The minimum interval between two updates of a page. Milliseconds. */
const UPDATE_INTERVAL_MS = 400;
/** The offset between two streams. It is coprime with the interval, so hundreds of streams get distinct offsets. Milliseconds. */
const STAGGER_MS = 37;
/** The heartbeat interval. A page reconnects after missing two. Milliseconds. */
const HEARTBEAT_MS = 5_000;

/** The content of one update. */
export interface ViewUpdate {
  /** The update's fields and its view, as JSON without line breaks. Nothing is sent while both are unchanged. */
  readonly frame: string;
  readonly view: string;
  /** Fields that are sent with an update, but whose changes do not cause one. */
  readonly head: () => string;
  readonly revision: number;
}

/** Ends a stream, and makes its page show the sign-in form. */
export class SignInNeeded extends Error {}

/**
 * Streams a view to one page as Server-Sent Events. Every update holds the whole view, so updates for a slow page are skipped instead of
 * buffered, and a page that reconnects is up to date after its first event.
 */
export class LiveStream {
  static #count = 0;
  readonly #request: WebRequest;
  readonly #clock: Clock;
  readonly #read: () => ViewUpdate | null;
  readonly #onEnd: (fault: unknown) => void;
  /** Its offset within each {@link UPDATE_INTERVAL_MS}. Updating all pages at once would block the event loop. */
  readonly #offsetMs = (LiveStream.#count++ * STAGGER_MS) % UPDATE_INTERVAL_MS;
  #timer: Timer | null = null;
  #sent: ViewUpdate | null = null;
  #sentMs = 0;
  #isWritable = true;
  #isOver = false;

  /**
   * @param read returns null if nothing has changed, and may throw {@link SignInNeeded}
   * @param onEnd receives any other error of `read`, or null
   */
  constructor(
    request: WebRequest,
    clock: Clock,
    read: () => ViewUpdate | null,
    onEnd: (fault: unknown) => void,
  ) {
    this.#request = request;
    this.#clock = clock;
    this.#read = read;
    this.#onEnd = onEnd;
  }

  /** Call once. The stream may end immediately. */
  begin(): void {
    this.#request.onCancel = () => this.#stop();
    this.#request.begin({ status: 200, headers: EVENT_HEADERS });
    this.#request.onDrain = () => {
      this.#isWritable = true;
    };
    this.#tick();
  }

  #tick(): void {
    if (this.#isWritable) this.#sendUpdate();
    if (this.#isOver) return;
    const lateMs = (this.#clock.nowMs() + UPDATE_INTERVAL_MS - this.#offsetMs) % UPDATE_INTERVAL_MS;
    // A timer can fire a fraction of a millisecond early, and would then fire again immediately.
    this.#timer = this.#clock.setTimer(UPDATE_INTERVAL_MS - lateMs + 1, () => this.#tick());
  }

  #sendUpdate(): void {
    try {
      const update = this.#read();
      const nowMs = this.#clock.nowMs();
      const sent = this.#sent;
      this.#sent = update ?? sent;
      if (update !== null && (update.view !== sent?.view || update.frame !== sent.frame)) {
        const { revision, head, frame, view } = update;
        this.#write(`id: ${revision}\nevent: view\ndata: ${head()}${frame},"view":${view}}\n\n`);
      } else if (nowMs - this.#sentMs >= HEARTBEAT_MS) this.#write("event: beat\ndata:\n\n");
    } catch (error) {
      if (error instanceof SignInNeeded) this.#write("event: sign-in\ndata:\n\n");
      this.end(error instanceof SignInNeeded ? null : error);
    }
  }

  #write(text: string): void {
    this.#sentMs = this.#clock.nowMs();
    this.#isWritable = this.#request.write(Buffer.from(text));
  }

  #stop(fault: unknown = null): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer?.cancel();
    this.#onEnd(fault);
  }

  /** @param fault the error that ends the stream, if any */
  end(fault: unknown = null): void {
    if (this.#isOver) return;
    this.#stop(fault);
    this.#request.end();
  }
}
