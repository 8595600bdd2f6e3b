import { assert } from "@conclave/base";
import type { WebRequest } from "@conclave/rpc";
import { EVENT_HEADERS } from "../gateway/errors.ts";
import type { MemberView } from "../reporting/member-view.ts";
import type { Report } from "../reporting/report.ts";

/** The minimum interval between two updates of a page. Milliseconds. */
export const UPDATE_INTERVAL_MS = 400;
/** The offset between two streams. It is coprime with the interval, so hundreds of streams get distinct offsets. Milliseconds. */
const STAGGER_MS = 37;
assert(UPDATE_INTERVAL_MS % STAGGER_MS !== 0, "the offset, a prime, must not divide the interval");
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
  readonly #report: Report;
  readonly #read: () => ViewUpdate | null;
  /** Its offset within each {@link UPDATE_INTERVAL_MS}. Updating all pages at once would block the event loop. */
  readonly #offsetMs = (LiveStream.#count++ * STAGGER_MS) % UPDATE_INTERVAL_MS;
  #sent: ViewUpdate | null = null;
  #sentMs = 0;
  #isWritable = true;

  /**
   * @param read returns null if nothing has changed, and may throw {@link SignInNeeded}
   * @param onEnd called once, however the stream ends
   */
  constructor(
    request: WebRequest,
    member: Pick<MemberView, "beginReport">,
    read: () => ViewUpdate | null,
    onEnd: () => void,
  ) {
    this.#request = request;
    this.#report = member.beginReport("console", () => this.#endWith("failed"));
    this.#read = read;
    this.#report.atEnd(onEnd);
  }

  /** Call once. The stream may end immediately. */
  begin(): void {
    this.#request.onCancel = () => this.#report.end();
    this.#request.begin({ status: 200, headers: EVENT_HEADERS });
    this.#request.onDrain = () => {
      this.#isWritable = true;
    };
    void this.#report.run(() => this.#tick());
  }

  #tick(): void {
    if (this.#isWritable) this.#sendUpdate();
    const lateMs =
      (this.#report.nowMs() + UPDATE_INTERVAL_MS - this.#offsetMs) % UPDATE_INTERVAL_MS;
    // A timer can fire a fraction of a millisecond early, and would then fire again immediately.
    this.#report.setTimer(UPDATE_INTERVAL_MS - lateMs + 1, () => this.#tick());
  }

  #sendUpdate(): void {
    try {
      const update = this.#read();
      const nowMs = this.#report.nowMs();
      const sent = this.#sent;
      this.#sent = update ?? sent;
      if (update !== null && (update.view !== sent?.view || update.frame !== sent.frame)) {
        const { revision, head, frame, view } = update;
        this.#write(`id: ${revision}\nevent: view\ndata: ${head()}${frame},"view":${view}}\n\n`);
      } else if (nowMs - this.#sentMs >= HEARTBEAT_MS) this.#write("event: beat\ndata:\n\n");
    } catch (error) {
      if (!(error instanceof SignInNeeded)) throw error;
      this.#endWith("sign-in");
    }
  }

  #write(text: string): void {
    this.#sentMs = this.#report.nowMs();
    this.#isWritable = this.#request.write(Buffer.from(text));
  }

  #endWith(event: "failed" | "sign-in"): void {
    this.#write(`event: ${event}\ndata:\n\n`);
    this.end();
  }

  /** Requires: the stream has not ended. */
  end(): void {
    this.#report.end();
    this.#request.end();
  }
}
