/** How often the process is inspected. Shorter I/O is no slower than the cluster. Virtual ms. */
const SAMPLE_INTERVAL_MS = 200;

/**
 * Node's names of pending operations. Pipes and ports are left out, because test runners use them.
 */
const KINDS: readonly (readonly [description: string, name: RegExp])[] = [
  ["files", /^(FSReq|FileHandle|CloseReq)/],
  ["sockets", /^(TCPSocket|UDP|Connect|GetAddrInfo)/],
  ["timers", /^Timeout$/],
  ["child processes", /^Process/],
];

/**
 * Notices real operations that start during a simulation and are pending while virtual time
 * advances. Node does not tell who started one, so the result is only a hint for a failed run.
 */
export class RealIo {
  /** The fewest operations of each kind so far, which are not the simulation's. */
  readonly #baseline = pendingCounts();
  readonly #seen = new Set<string>();
  #nextSampleMs = 0;

  maybeSample(nowMs: number): void {
    if (nowMs < this.#nextSampleMs) return;
    this.#nextSampleMs = nowMs + SAMPLE_INTERVAL_MS;
    for (const [at, count] of pendingCounts().entries()) {
      if (count > this.#baseline[at]!) this.#seen.add(KINDS[at]![0]);
      else this.#baseline[at] = count;
    }
  }

  /** A line to append to the message of a failure. Empty if nothing was noticed. */
  get hint(): string {
    if (this.#seen.size === 0) return "";
    return (
      `\nThe process used real I/O during the simulation: ${[...this.#seen].join(", ")}. Virtual ` +
      "time does not wait for it. If the code under test awaits it, use a fake or client.sleep instead"
    );
  }
}

function pendingCounts(): number[] {
  const pending = process.getActiveResourcesInfo();
  return KINDS.map(([, name]) => pending.filter((each) => name.test(each)).length);
}
