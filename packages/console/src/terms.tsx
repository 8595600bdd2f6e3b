import { exact, span } from "./format.ts";
import { latest } from "./live.ts";
import { useNow } from "./now.ts";
import { Badge, Empty, Section, Since, Who } from "./parts.tsx";
import type { Moment, TermEnding, TermList, TermRow } from "./protocol.ts";
import { useSignal } from "./signal.ts";

const ENDINGS = {
  resigned: { tone: "plain", label: "resigned", detail: "" },
  expired: { tone: "bad", label: "expired", detail: "lease not renewed" },
  lost: { tone: "bad", label: "session lost", detail: "paused or cut off" },
  exited: { tone: "warning", label: "exited", detail: "process ended" },
  revoked: { tone: "plain", label: "session ended", detail: "closed or revoked" },
  removed: { tone: "warning", label: "removed", detail: "by force" },
  deleted: { tone: "warning", label: "key deleted", detail: "by an unknown client" },
  resumed: { tone: "plain", label: "resumed", detail: "by the next process" },
} as const;

/** How a term ended. */
export function Ending({ ending }: { readonly ending: TermEnding }) {
  const { tone, label, detail } = ENDINGS[ending];
  return (
    <>
      <Badge tone={tone}>{label}</Badge> <span class="muted">{detail}</span>
    </>
  );
}

/** How long ago a change was, and when. */
export function SinceMoment({ moment }: { readonly moment: Moment | null }) {
  if (moment === null) return <span class="muted">unknown</span>;
  return moment.isExact ? <Since ms={moment.ms} isPast /> : <Time moment={moment} />;
}

function Time({ moment: { ms, isExact } }: { readonly moment: Moment }) {
  const now = useNow();
  const date = new Date(ms);
  const title = isExact ? date.toString() : "This member learned of it later, when it caught up.";
  return (
    <time dateTime={date.toISOString()} title={title}>
      {!isExact && <span class="muted">before </span>}
      {exact(ms, now)}
    </time>
  );
}

/** The recent terms of an election, the newest first, each with its place on a common time axis. */
export function Terms({ terms }: { readonly terms: TermList | null }) {
  const now = useNow();
  const member = useSignal(latest)?.member ?? "this member";
  if (terms === null) {
    return (
      <Section title="Recent terms">
        <Empty title="Terms are not being recorded">The cluster has too many candidates.</Empty>
      </Section>
    );
  }
  const { rows, knownSinceMs } = terms;
  const about = `known to ${member} since ${exact(knownSinceMs, now)}`;
  const fromMs = rows.at(-1)?.start.ms ?? now;
  return (
    <Section title="Recent terms" about={about}>
      {rows.length === 0 ? (
        <Empty title="No terms">Another member may have been running for longer.</Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th>Process</th>
                <th>Start</th>
                <th>End</th>
                <th class="number">Duration</th>
                <th>Outcome</th>
                <th class="number">Fence</th>
                <th class="timeline">{exact(fromMs, now)} to now</th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <Row key={`${row.fence} ${row.start.ms}`} row={row} fromMs={fromMs} nowMs={now} />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Section>
  );
}

interface RowProps {
  readonly row: TermRow;
  /** The ends of the time axis. */
  readonly fromMs: number;
  readonly nowMs: number;
}

function Row({ row: { owner, fence, start, end }, fromMs, nowMs }: RowProps) {
  const endMs = end?.ms ?? nowMs;
  const percentOf = (ms: number) =>
    Math.min(100, Math.max(0, (100 * (ms - fromMs)) / Math.max(1, nowMs - fromMs)));
  const place = { left: `${percentOf(start.ms)}%`, right: `${100 - percentOf(endMs)}%` };
  return (
    <tr>
      <td class="name">
        <Who owner={owner} />
      </td>
      <td data-name="start">
        <Time moment={start} />
      </td>
      <td data-name="end" class={end === null ? "extra" : ""}>
        {end !== null && <Time moment={end} />}
      </td>
      <td class="number" data-name="duration">
        {end?.isExact === false ? (
          <span class="muted">unknown</span>
        ) : (
          `${start.isExact ? "" : "over "}${span(endMs - start.ms)}`
        )}
      </td>
      <td>{end === null ? <Badge tone="good">leading</Badge> : <Ending ending={end.ending} />}</td>
      <td class="number muted extra">{fence}</td>
      <td class="timeline">
        <span class="track" aria-hidden="true">
          <span class={`term ${end === null ? "good" : ENDINGS[end.ending].tone}`} style={place} />
        </span>
      </td>
    </tr>
  );
}
