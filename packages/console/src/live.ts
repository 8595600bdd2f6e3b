import { useLayoutEffect, useState } from "preact/hooks";
import { setMemberTime } from "./now.ts";
import type { Sample, Update, ViewName, Views } from "./protocol.ts";
import { signal } from "./signal.ts";

/** The member sends a heartbeat every five seconds. A longer silence ends the connection, which reports no error after a laptop sleeps. */
const SILENCE_MAX_MS = 11_000;
const RETRY_MS = 1_000;
export const FAILURE_RETRY_MS = 3_000;
/** A hidden page closes its connection, because browsers allow only six per host. Milliseconds. */
const HIDDEN_MAX_MS = 5_000;
/** One hour of samples. */
const SAMPLES_MAX = 360;

export type Connection =
  | { readonly state: "connecting" }
  | { readonly state: "live" }
  | { readonly state: "lost"; readonly sinceMs: number }
  | { readonly state: "refused"; readonly reason: string };

export const connection = signal<Connection>({ state: "connecting" });
/** The number of views on this page that the member has failed to compute. */
export const failedViews = signal(0);
export const isSignInNeeded = signal(false);
/** The latest update of any view. It names the user and the member. */
export const latest = signal<Update<unknown> | null>(null);

/** Returns the function with which one stream counts itself in {@link failedViews}. */
export function failureSetter(): (hasFailed: boolean) => void {
  let isCounted = false;
  return (hasFailed) => {
    if (hasFailed !== isCounted) failedViews.set(failedViews.get() + (hasFailed ? 1 : -1));
    isCounted = hasFailed;
  };
}

/** A stream hides the text of a refusal, as from a member that has restarted without its users. */
async function findRefusal(): Promise<void> {
  try {
    const response = await fetch("/ui/", {
      cache: "no-store",
      signal: AbortSignal.timeout(RETRY_MS),
    });
    const reason = await response.text();
    if (response.status === 403) connection.set({ state: "refused", reason });
  } catch {
    // The page already shows that it is disconnected.
  }
}

/** Streams one view from the member while the page is visible. */
class Follower {
  readonly #url: string;
  readonly #onUpdate: (update: Update<never> | null) => void;
  #source: EventSource | null = null;
  #receivedMs = 0;
  readonly #setFailed = failureSetter();
  #hidden: ReturnType<typeof setTimeout> | undefined;
  #retry: ReturnType<typeof setTimeout> | undefined;
  readonly #watchdog: ReturnType<typeof setInterval>;

  constructor(url: string, onUpdate: (update: Update<never> | null) => void) {
    this.#url = url;
    this.#onUpdate = onUpdate;
    document.addEventListener("visibilitychange", this.#onVisibility);
    // Timers pause while a laptop sleeps, and fire when it wakes.
    this.#watchdog = setInterval(() => {
      if (this.#source !== null && Date.now() - this.#receivedMs > SILENCE_MAX_MS) this.#lose();
    }, 1_000);
    if (!document.hidden) this.#open();
  }

  readonly #onVisibility = (): void => {
    clearTimeout(this.#hidden);
    if (document.hidden) this.#hidden = setTimeout(() => this.#close(), HIDDEN_MAX_MS);
    else if (this.#source === null) this.#open();
  };

  #open(): void {
    this.#close();
    this.#receivedMs = Date.now();
    const source = new EventSource(this.#url);
    this.#source = source;
    const onReceived = () => {
      this.#receivedMs = Date.now();
      connection.set({ state: "live" });
    };
    let samples: readonly Sample[] = [];
    source.addEventListener("beat", onReceived);
    source.addEventListener("view", ({ data }) => {
      onReceived();
      const update: Update<never> = JSON.parse(data);
      this.#setFailed(false);
      setMemberTime(update.nowMs);
      latest.set(update);
      samples = [...samples, ...update.samples].slice(-SAMPLES_MAX);
      this.#onUpdate({ ...update, samples });
    });
    source.addEventListener("sign-in", () => {
      this.#close();
      isSignInNeeded.set(true);
    });
    source.addEventListener("failed", () => {
      onReceived();
      this.#close();
      this.#setFailed(true);
      this.#onUpdate(null);
      this.#retry = setTimeout(() => this.#open(), FAILURE_RETRY_MS);
    });
    source.addEventListener("error", () => {
      // The browser has given up, so the member did respond.
      if (source.readyState === EventSource.CLOSED) void findRefusal();
      else if (connection.get().state === "refused") connection.set({ state: "connecting" });
      this.#lose();
    });
  }

  /** Reconnects explicitly, because a browser gives up permanently if a starting member refuses the request. */
  #lose(): void {
    this.#close();
    const { state } = connection.get();
    if (state === "live" || state === "connecting")
      connection.set({ state: "lost", sinceMs: Date.now() });
    this.#retry = setTimeout(() => this.#open(), RETRY_MS);
  }

  #close(): void {
    clearTimeout(this.#retry);
    this.#source?.close();
    this.#source = null;
  }

  end(): void {
    document.removeEventListener("visibilitychange", this.#onVisibility);
    clearTimeout(this.#hidden);
    clearInterval(this.#watchdog);
    this.#setFailed(false);
    this.#close();
  }
}

/**
 * The latest update of a view, or null before the first and after a failure. After the parameters
 * change, the previous update is returned until the next one arrives. Its `samples` are all that
 * the stream has sent.
 */
export function useLive<Name extends ViewName>(
  view: Name,
  parameters: Readonly<Record<string, string>> = {},
): Update<Views[Name]> | null {
  const [update, setUpdate] = useState<Update<Views[Name]> | null>(null);
  const query = new URLSearchParams({ view, ...parameters }).toString();
  useLayoutEffect(() => {
    const follower = new Follower(`/ui/api/live?${query}`, setUpdate);
    return () => follower.end();
  }, [query]);
  return update;
}
