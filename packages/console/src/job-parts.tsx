import type { ComponentChildren } from "preact";
import { exact, span } from "./format.ts";
import { useNow } from "./now.ts";
import { Badge, Empty, Since, Waiting } from "./parts.tsx";
import type { JobRun, Rows } from "./protocol.ts";
import { addressOf, Link, usePlace } from "./route.tsx";
import { Search } from "./search.tsx";

/** In which namespace programs keep what a page shows; it is a part of the address. */
export function useNamespace() {
  const { path, query } = usePlace();
  const namespace = query.get("in") ?? "";
  return {
    namespace,
    /** Of this page, with other parameters. */
    addressWith: (parameters: Readonly<Record<string, string>>): string =>
      addressOf(path, { in: namespace, ...parameters }),
  };
}

/** Programs that connect with a namespace have their own jobs and queues. */
export const NamespaceField = () => <Search name="in" label="Namespace" />;

/** When something comes. A second or two late is on time. */
export function Until({
  ms,
  isShort = false,
}: {
  readonly ms: number;
  readonly isShort?: boolean;
}) {
  const now = useNow();
  const date = new Date(ms);
  return (
    <time dateTime={date.toISOString()} title={date.toString()}>
      {ms > now ? `in ${span(ms - now)}` : "now"}
      {!isShort && <span class="exact">{exact(ms, now)}</span>}
    </time>
  );
}

const TONES = {
  due: "plain",
  running: "plain",
  abandoned: "warning",
  done: "good",
  failed: "bad",
  skipped: "warning",
} as const;

/** How a run is, and since when. */
export function RunState({ run }: { readonly run: JobRun }) {
  const { state, error, endedMs, startedMs, momentMs } = run;
  const isRetried = state === "due" && error !== null;
  const ms = endedMs ?? startedMs ?? (momentMs || null);
  return (
    <span class="who">
      <Badge tone={isRetried ? "bad" : TONES[state]}>{isRetried ? "retry pending" : state}</Badge>
      {ms !== null && (
        <span>
          {endedMs === null && (state === "abandoned" ? "started " : "for ")}
          <Since ms={ms} isShort />
          {(endedMs !== null || state === "abandoned") && " ago"}
        </span>
      )}
    </span>
  );
}

/** What came of a run, in one line. */
export function Outcome({ run }: { readonly run: JobRun | null }) {
  return (
    <td class="some mono">
      {run !== null && run.error !== null ? (
        <span class="error">{run.error}</span>
      ) : (
        <span class="muted">{run?.result}</span>
      )}
    </td>
  );
}

/** What a list says before it has rows, or if it has none. */
export function ListNotes({ list, title, children }: ListNotesProps) {
  const { query } = usePlace();
  const { namespace, addressWith } = useNamespace();
  const kind = query.get("kind") ?? "";
  const isSearched = (query.get("q") ?? "") !== "";
  if (list === undefined || (list.total === 0 && list.state === "reading")) return <Waiting />;
  if (list.state === "cut") {
    return (
      <div class="notice warning">
        This list is incomplete: the console tracks at most 50,000 names.
      </div>
    );
  }
  if (list.total > 0) return null;
  return isSearched ? (
    <Empty title="No matches">
      The search covers names. <Link to={addressWith({ kind })}>Show all</Link>
    </Empty>
  ) : (
    <Empty title={namespace === "" ? title : `${title} in ${namespace}`}>
      {children} If your clients use a namespace, enter it above.
    </Empty>
  );
}

interface ListNotesProps {
  readonly list: Rows<unknown> | undefined;
  readonly title: string;
  readonly children: ComponentChildren;
}
