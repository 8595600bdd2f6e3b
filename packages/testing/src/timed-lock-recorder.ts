import type { TimedLockChange } from "@conclave/client/simulation";
import type { History, HoldRecord } from "./history.ts";

/** What the clients together know about one timed lock. */
interface Known {
  /** It counts as held until this virtual time. */
  untilMs: number;
  /** Why it ends then. Only a lock that would expire can be extended. */
  end: "expired" | "released" | "deleted";
}

/**
 * Records timed locks as holds. One lasts from its acquisition until the time that `remaining()`
 * promised has run out, or until any client releases it or finds it gone.
 */
export class TimedLockRecorder {
  readonly #history: History;
  readonly #known = new Map<string, Known>();

  constructor(history: History) {
    this.#history = history;
  }

  record(client: string, change: TimedLockChange, namespace: string): void {
    const { kind, name, key, fence, remainingMs } = change;
    const { nowMs } = this.#history;
    const id = `${fence} ${key}`;
    if (kind === "granted" && !this.#known.has(id))
      this.#known.set(id, this.#begin(client, change, namespace));
    const known = this.#known.get(id);
    if (known?.end !== "expired") return;
    if (kind === "granted") {
      known.untilMs = nowMs + remainingMs;
      this.#history.note(`${client} holds ${name} with fence ${fence} for ${remainingMs} ms`);
    } else if (kind === "extending") {
      known.untilMs = Math.min(known.untilMs, nowMs + remainingMs);
    } else if (nowMs < known.untilMs) {
      known.untilMs = nowMs;
      known.end = kind === "released" ? "released" : "deleted";
      this.#history.note(`${client} ends the timed lock ${name} with fence ${fence}: ${known.end}`);
    }
  }

  #begin(client: string, { name, fence }: TimedLockChange, namespace: string): Known {
    const history = this.#history;
    const known: Known = { untilMs: history.nowMs, end: "expired" };
    const record: HoldRecord = {
      client,
      names: [name],
      fence,
      fromMs: history.nowMs,
      isTimed: true,
      ...(namespace !== "" && { namespace }),
      get toMs() {
        return known.untilMs <= history.nowMs ? known.untilMs : Number.POSITIVE_INFINITY;
      },
      get end() {
        return known.untilMs <= history.nowMs ? known.end : null;
      },
    };
    history.holds.push(record);
    return known;
  }
}
