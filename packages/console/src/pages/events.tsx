import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { count, exact } from "../format.ts";
import { connection, FAILURE_RETRY_MS, failureSetter, latest, useLive } from "../live.ts";
import { NoAccess } from "../no-access.tsx";
import { memberNow, useNow } from "../now.ts";
import { Badge, Empty, Page } from "../parts.tsx";
import { INTERNAL_PREFIX, startOf } from "../protocol.ts";
import { addressOf, Link, usePlace } from "../route.tsx";
import { InternalToggle, Search } from "../search.tsx";

/** Beyond it, the oldest events are dropped. Count. */
const EVENTS_MAX = 500;
/** How often new events are rendered. Milliseconds. */
const DRAW_MS = 250;
const RETRY_MS = 1_000;
const PREVIEW_MAX = 200;

interface Change {
  readonly id: number;
  readonly kind: "put" | "delete" | "gap";
  readonly key: string;
  readonly value: string;
  readonly revision: number;
  readonly atMs: number;
}

/**
 * Streams the changes below a prefix, and resumes from the last revision after a disconnect. A dead connection looks like an idle store,
 * so it is detected through the heartbeats of the page's other stream.
 */
class Changes {
  readonly #prefix: string;
  readonly #onChange: (change: Change) => void;
  #source: EventSource | null = null;
  #retry: ReturnType<typeof setTimeout> | undefined;
  /** The revision up to which all changes have been received. */
  #revision = "";
  #id = 0;
  readonly #setFailed = failureSetter();
  readonly #ends: readonly (() => void)[];

  constructor(prefix: string, onChange: (change: Change) => void) {
    this.#prefix = prefix;
    this.#onChange = onChange;
    let wasLost = false;
    this.#ends = [
      latest.subscribe((update) => {
        if (this.#revision === "") this.#revision = String(update?.revision ?? "");
      }),
      connection.subscribe(({ state }) => {
        if (state === "live" && wasLost) this.#open();
        wasLost = state === "lost";
      }),
    ];
    this.#open();
  }

  #open(): void {
    this.#close();
    const query = new URLSearchParams({ prefix: this.#prefix });
    if (this.#revision !== "") query.set("after", this.#revision);
    const source = new EventSource(`/ui/api/events?${query}`);
    this.#source = source;
    for (const kind of ["put", "delete"] as const) {
      source.addEventListener(kind, ({ data, lastEventId }) => {
        if (lastEventId !== "") this.#revision = lastEventId;
        this.#tell(kind, JSON.parse(data));
      });
    }
    source.addEventListener("compacted", ({ data }) => {
      this.#revision = "";
      this.#tell("gap", { ...JSON.parse(data), key: "" });
    });
    source.addEventListener("open", () => this.#setFailed(false));
    source.addEventListener("failed", () => {
      this.#close();
      this.#setFailed(true);
      this.#retry = setTimeout(() => this.#open(), FAILURE_RETRY_MS);
    });
    source.addEventListener("error", () => {
      if (source.readyState !== EventSource.CLOSED) return; // The browser reconnects.
      this.#retry = setTimeout(() => this.#open(), RETRY_MS);
    });
  }

  #tell(kind: Change["kind"], told: { key: string; value?: string; revision: number }): void {
    const { key, value = "", revision } = told;
    const shown = startOf(value, PREVIEW_MAX);
    this.#id += 1;
    this.#onChange({ id: this.#id, kind, key, value: shown, revision, atMs: memberNow() });
  }

  #close(): void {
    clearTimeout(this.#retry);
    this.#source?.close();
  }

  close(): void {
    this.#close();
    this.#setFailed(false);
    for (const end of this.#ends) end();
  }
}

export function EventsPage() {
  const { query } = usePlace();
  const prefix = query.get("prefix") ?? "";
  const readable = useLive("access", { prefix })?.view.readable ?? null;
  const q = (query.get("q") ?? "").toLowerCase();
  const isInternalShown = query.get("internal") === "true" || INTERNAL_PREFIX.test(prefix);
  const [isPaused, setIsPaused] = useState(false);
  const [events, setEvents] = useState<readonly Change[]>([]);
  const arrived = useRef<Change[]>([]);
  const [held, setHeld] = useState(0);
  useLayoutEffect(() => {
    arrived.current = [];
    setEvents([]);
    const changes = new Changes(prefix, (change) => {
      if (!isInternalShown && INTERNAL_PREFIX.test(change.key)) return;
      arrived.current.push(change);
      if (arrived.current.length > EVENTS_MAX) arrived.current.shift();
    });
    return () => changes.close();
  }, [prefix, isInternalShown]);
  useEffect(() => {
    const timer = setInterval(() => {
      setHeld(isPaused ? arrived.current.length : 0);
      if (isPaused || arrived.current.length === 0) return;
      const newest = arrived.current.reverse();
      arrived.current = [];
      setEvents((before) => [...newest, ...before].slice(0, EVENTS_MAX));
    }, DRAW_MS);
    return () => clearInterval(timer);
  }, [isPaused]);
  const shown = events.filter(
    ({ key, value }) => q === "" || `${key}\n${value}`.toLowerCase().includes(q),
  );
  return (
    <Page
      title="Events"
      about={prefix === "" ? "Changes to all keys" : `Changes to keys with the prefix ${prefix}`}
      tools={
        <>
          <Search name="prefix" label="Key prefix" />
          <Search label="Filter" />
          <InternalToggle />
          <button type="button" aria-pressed={isPaused} onClick={() => setIsPaused(!isPaused)}>
            {isPaused ? `Resume${held > 0 ? ` (${count(held)})` : ""}` : "Pause"}
          </button>
        </>
      }
    >
      {readable !== null ? (
        <NoAccess readable={readable} />
      ) : shown.length === 0 ? (
        <Empty title={events.length === 0 ? "No changes yet" : "No matches"}>
          {events.length === 0
            ? "Changes appear here as they happen."
            : `None of the last ${count(events.length)} changes matches the filter.`}
        </Empty>
      ) : (
        <List events={shown} />
      )}
    </Page>
  );
}

function List({ events }: { readonly events: readonly Change[] }) {
  const now = useNow();
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            <th>Time</th>
            <th>Change</th>
            <th>Key</th>
            <th class="wide">Value</th>
            <th class="number">Revision</th>
          </tr>
        </thead>
        <tbody>
          {events.map(({ id, kind, key, value, revision, atMs }) => (
            <tr key={id}>
              <td class="muted">{exact(atMs, now)}</td>
              <td>
                <Badge tone={kind === "put" ? "plain" : "warning"}>{kind}</Badge>
              </td>
              <td class="name mono">
                {kind === "gap" ? (
                  "Older changes have been compacted"
                ) : (
                  <Link to={addressOf("keys", { key: base64Of(key) })}>{key}</Link>
                )}
              </td>
              <td class="value mono">{value}</td>
              <td class="number muted extra">{revision}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function base64Of(text: string): string {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}
