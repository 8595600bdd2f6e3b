import type { ProcessHost } from "../process/process-host.ts";

/** No progress is shown for operations shorter than this. */
const QUIET_MS = 1_000;
const INTERVAL_MS = 200;
/** Moves to the start of the line and erases it. */
export const CLEAR = "\r\x1b[K";

/** Shows the progress of a long operation in one line, which is erased at the end. Prints nothing except on a terminal. */
export class ProgressLine implements Disposable {
  readonly #host: ProcessHost | null;
  #what: string;
  #nextMs: number;
  #isShown = false;

  /** @param host null disables the output */
  constructor(host: ProcessHost | null, what: string) {
    this.#host = host?.isTerminal === true ? host : null;
    this.#what = what;
    this.#nextMs = (host?.nowMs() ?? 0) + QUIET_MS;
  }

  /** Changes the label for the next phase. */
  setLabel(what: string): void {
    this.#what = what;
  }

  /** @param ofBytes the total, or 0 if it is unknown */
  readonly onProgress = (doneBytes: number, ofBytes = 0): void => {
    const host = this.#host;
    if (host === null || host.nowMs() < this.#nextMs) return;
    this.#nextMs = host.nowMs() + INTERVAL_MS;
    this.#isShown = true;
    const percent = Math.min(99, Math.floor((100 * doneBytes) / ofBytes));
    const far = ofBytes > 0 ? `${percent} %` : `${Math.floor(doneBytes / 1024 ** 2)} MiB`;
    host.printError(`${CLEAR}${this.#what}: ${far}`);
  };

  /** Must be called before anything else is printed. */
  clear(): void {
    if (this.#isShown) this.#host?.printError(CLEAR);
    this.#isShown = false;
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}
