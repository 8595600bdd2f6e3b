import { exact, fenceText, span } from "./format.ts";
import { latest } from "./live.ts";
import { useNow } from "./now.ts";
import { Badge, Empty, Section, Since, Who, WhoCell } from "./parts.tsx";
import type { Moment, Outage, TermEnding, TermList, TermResult, TermRow } from "./protocol.ts";
import { useSignal } from "./signal.ts";

const ENDINGS = {
  resigned: { tone: "plain", label: "resigned", detail: "result unknown" },
  failed: { tone: "bad", label: "failed", detail: "callback threw" },
  stopped: { tone: "plain", label: "resigned", detail: "asked to stop" },
  returned: { tone: "plain", label: "resigned", detail: "callback returned" },
  expired: { tone: "bad", label: "expired", detail: "lease not renewed" },
  lost: { tone: "bad", label: "session lost", detail: "paused or cut off" },
  interrupted: { tone: "plain", label: "interrupted", detail: "around an outage" },
  exited: { tone: "warning", label: "exited", detail: "process ended" },
  revoked: { tone: "plain", label: "session ended", detail: "closed or revoked" },
  removed: { tone: "warning", label: "removed", detail: "by force" },
  deleted: { tone: "plain", label: "key deleted", detail: "by it or another client" },
  resumed: { tone: "plain", label: "resumed", detail: "by the next process" },
} as const;

/** How a term ended. */
export function Ending({ ending }: { readonly ending: TermEnding | TermResult }) {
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
  const { rows, outages, unconfirmed, knownSinceMs } = terms;
  const about = `known to ${member} since ${exact(knownSinceMs, now)}`;
  const fromMs = rows.at(-1)?.start.ms ?? now;
  const axis = { fromMs, nowMs: now, outages };
  const lines = [
    ...rows.map((row) => ({
      ms: row.start.ms,
      line: <Row key={`${row.fence} ${row.start.ms}`} row={row} axis={axis} />,
    })),
    ...outages.map((outage) => ({
      ms: outage.startMs,
      line: <OutageRow key={outage.startMs} outage={outage} member={member} axis={axis} />,
    })),
  ].sort((a, b) => b.ms - a.ms);
  return (
    <Section title="Recent terms" about={about}>
      {rows.length === 0 ? (
        <Empty title="No terms">Another member may have been running for longer.</Empty>
      ) : (
        <div class="table terms">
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
            <tbody>{lines.map(({ line }) => line)}</tbody>
          </table>
          {unconfirmed.map(({ owner, fence, start, end }) => (
            <p key={fence} class="table-foot muted">
              The standby <Who owner={owner} /> (fence {fenceText(fence)}) was next in line at{" "}
              {exact(start.ms, now)}, but is not known to have led:{" "}
              {end?.ending === "deleted"
                ? "its key was withdrawn at once"
                : "its session ended around an outage"}
              .
            </p>
          ))}
        </div>
      )}
    </Section>
  );
}

interface Axis {
  readonly fromMs: number;
  readonly nowMs: number;
  /** The newest first. */
  readonly outages: readonly Outage[];
}

function placeOn({ fromMs, nowMs }: Axis, startMs: number, endMs: number | null) {
  const percentOf = (ms: number) =>
    Math.min(100, Math.max(0, (100 * (ms - fromMs)) / Math.max(1, nowMs - fromMs)));
  return { left: `${percentOf(startMs)}%`, right: `${100 - percentOf(endMs ?? nowMs)}%` };
}

interface OutageRowProps {
  readonly outage: Outage;
  readonly member: string;
  readonly axis: Axis;
}

function OutageRow({ outage: { startMs, endMs }, member, axis }: OutageRowProps) {
  return (
    <tr>
      <td class="name muted">Member {member}</td>
      <td data-name="start">
        <Time moment={{ ms: startMs, isExact: true }} />
      </td>
      <td data-name="end" class={endMs === null ? "extra" : ""}>
        {endMs !== null && <Time moment={{ ms: endMs, isExact: true }} />}
      </td>
      <td class="number" data-name="duration">
        {span((endMs ?? axis.nowMs) - startMs)}
      </td>
      <td>
        <Badge tone="bad">outage</Badge> <span class="muted">no cluster leader</span>
      </td>
      <td class="extra" />
      <td class="timeline">
        <span class="track" aria-hidden="true">
          <span class="term bad" style={placeOn(axis, startMs, endMs)} />
        </span>
      </td>
    </tr>
  );
}

function Row({ row, axis }: { readonly row: TermRow; readonly axis: Axis }) {
  const { owner, fence, start, end } = row;
  const endMs = end?.ms ?? axis.nowMs;
  const isInDoubt = end === null && axis.outages[0]?.endMs === null;
  const tone = end !== null ? ENDINGS[end.result ?? end.ending].tone : isInDoubt ? "plain" : "good";
  return (
    <tr>
      <WhoCell class="name">
        <Who owner={owner} />
      </WhoCell>
      <td data-name="start">
        <Time moment={start} />
      </td>
      <td data-name="end" class={end === null ? "extra" : ""}>
        {end !== null && <Time moment={end} />}
      </td>
      <td class="number" data-name="duration">
        {end?.isExact === false || end?.ending === "interrupted" || isInDoubt ? (
          <span class="muted">unknown</span>
        ) : (
          `${start.isExact ? "" : "over "}${span(endMs - start.ms)}`
        )}
      </td>
      <td>
        {end === null ? (
          <Badge tone={tone}>{isInDoubt ? "last known leader" : "leading"}</Badge>
        ) : (
          <Ending ending={end.result ?? end.ending} />
        )}
      </td>
      <td class="number muted extra">{fenceText(fence)}</td>
      <td class="timeline">
        <span class="track" aria-hidden="true">
          <span class={`term ${tone}`} style={placeOn(axis, start.ms, endMs)} />
          {axis.outages.map(({ startMs, endMs }) => (
            <span key={startMs} class="term unknown" style={placeOn(axis, startMs, endMs)} />
          ))}
        </span>
      </td>
    </tr>
  );
}
