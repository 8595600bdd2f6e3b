import { count, fenceText, span } from "../format.ts";
import { isSilent, LeaseLeft, LeaseLink } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import {
  Act,
  ActionsHead,
  Badge,
  Empty,
  Fact,
  Page,
  Section,
  Since,
  Waiting,
  Who,
  WhoCell,
} from "../parts.tsx";
import type { KeyLife, Owner, QueueEntry, QueueKind, TermList } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";
import { SinceMoment, Terms } from "../terms.tsx";

interface QueuePageProps {
  readonly name: string;
  /** From the URL. The kind of the stored queue takes precedence. */
  readonly kind: QueueKind;
}

/** One lock or election: its holders, their leases, and the waiters. */
export function QueuePage({ name, kind: expected }: QueuePageProps) {
  const update = useLive("queue", { name });
  const view = update?.view ?? undefined;
  const isFree = view?.held.length === 0 && view.waiting.length === 0;
  const kind = isFree ? expected : (view?.kind ?? expected);
  const list = kind === "lock" ? "Locks" : "Elections";
  return (
    <Page title={name} above={<Link to={addressOf(`${kind}s`)}>{list}</Link>}>
      {view === undefined ? (
        <Waiting />
      ) : !view.isReadable ? (
        <Empty title={`You do not have permission to read this ${kind}`}>
          It requires read access to the keys below <code>{name}/</code>.
        </Empty>
      ) : isFree ? (
        <Empty title={kind === "lock" ? "This lock is free" : "This election has no leader"}>
          This page updates when that changes.
        </Empty>
      ) : (
        <>
          {view.held.map((entry) => (
            <Holder
              key={entry.key.base64}
              entry={entry}
              name={name}
              kind={kind}
              terms={view.terms}
            />
          ))}
          <Waiters
            held={view.held}
            entries={view.waiting}
            total={view.waitingTotal}
            name={name}
            kind={kind}
          />
        </>
      )}
      {view?.isReadable && kind === "election" && <Terms terms={view.terms} />}
    </Page>
  );
}

interface HolderProps {
  readonly entry: QueueEntry;
  readonly name: string;
  readonly kind: QueueKind;
}

function Holder({ entry, name, kind, terms }: HolderProps & { readonly terms: TermList | null }) {
  const { owner, key, sinceMs, createRevision, lease, mode, permits } = entry;
  const isLock = kind === "lock";
  const term = terms?.rows.find(({ fence, end }) => fence === createRevision && end === null);
  return (
    <section class="card" aria-label={isLock ? "Holder" : "Leader"}>
      <div class="card-head">
        <div class="card-title">
          {mode === "delay" ? (
            <span>Blocked by the lock delay after the previous holder was lost</span>
          ) : (
            <>
              <span class="muted">{isLock ? "Held by" : "Leader"}</span> <Who owner={owner} />
            </>
          )}
          {mode === "shared" && <Badge tone="plain">shared</Badge>}
          {permits !== null && <Badge tone="plain">{`${permits} permits`}</Badge>}
          {lease.isTimed && <Badge tone="plain">timed</Badge>}
          {isSilent(lease) && mode !== "delay" && <Badge tone="bad">not renewed</Badge>}
        </div>
        <Act
          label={isLock ? "Force release" : "Force resignation"}
          title={
            isLock ? `Force the release of ${name}?` : `Force the leader of ${name} to resign?`
          }
          action={{
            kind: "delete-key",
            key: key.base64,
            createRevision,
            ...(!isLock && { lease: lease.id }),
          }}
          isDangerous
        >
          <ConsequenceOf entry={entry} kind={kind} />
        </Act>
      </div>
      <dl class="facts">
        <Fact name="Host">{owner.host ?? "unknown"}</Fact>
        <Fact name="Process ID">{owner.pid ?? "unknown"}</Fact>
        {isLock ? (
          <>
            <Fact name="Label">{owner.label ?? "none"}</Fact>
            <Fact name="Requested">
              {sinceMs === null ? "unknown" : <Since ms={sinceMs} isPast />}
            </Fact>
          </>
        ) : (
          <>
            <Fact name="Leader since">
              <SinceMoment moment={term?.start ?? null} />
            </Fact>
            <Fact name="Priority">{entry.priority}</Fact>
          </>
        )}
        <Fact name={lease.isTimed ? "Time left" : "Lease"}>
          <LeaseLeft lease={lease} />
        </Fact>
        <Fact name="Lease ID">
          <LeaseLink id={lease.id} />
        </Fact>
        <Fact name="Fence">{fenceText(createRevision)}</Fact>
        <Fact name="Key" isWide>
          <span class="mono">{key.text}</span>
        </Fact>
      </dl>
    </section>
  );
}

function ConsequenceOf({ entry: { owner, lease, mode }, kind }: Omit<HolderProps, "name">) {
  const next =
    kind === "lock"
      ? "The next waiter acquires the lock immediately."
      : "The next candidate becomes the leader immediately.";
  if (mode === "delay") {
    return <>{next} Requests from the previous holder may still reach the protected resource.</>;
  }
  const who = processOf(owner);
  if (lease.isTimed) {
    return (
      <>
        <strong>{who} acquired this lock for a fixed time, which has not run out.</strong> Any
        process with its token may still be using it, and is not notified. {next}
      </>
    );
  }
  if (lease.left === null)
    return (
      <>
        {who} may still be running. {next}
      </>
    );
  return isSilent(lease) ? (
    <>
      {who} has not renewed its lease for {span((lease.granted - (lease.left ?? 0)) * 1_000)}, so it
      has probably stopped. {next}
    </>
  ) : (
    <>
      <strong>{who} is still renewing its lease.</strong> It is notified that it has lost{" "}
      {kind === "lock" ? "the lock" : "leadership"}, but may keep working briefly. {next}
    </>
  );
}

function processOf({ host, pid, label, text }: Owner): string {
  if (host === null) return text ?? "The process";
  return `${label ?? "A process"} on ${host}${pid === null ? "" : ` (pid ${pid})`}`;
}

/** Entries that keep a waiter from becoming a holder for as long as all of them exist. */
function blockersOf(mode: QueueEntry["mode"], ahead: readonly QueueEntry[]): readonly KeyLife[] {
  return ahead
    .filter((entry) => mode !== "shared" || entry.mode !== "shared")
    .slice(mode === "permits" ? 0 : -1)
    .map(({ key, createRevision }) => ({ key: key.base64, createRevision }));
}

interface WaitersProps {
  readonly held: readonly QueueEntry[];
  readonly entries: readonly QueueEntry[];
  readonly total: number;
  readonly name: string;
  readonly kind: QueueKind;
}

function Waiters({ held, entries, total, name, kind }: WaitersProps) {
  const isLock = kind === "lock";
  return (
    <Section title={isLock ? "Waiters" : "Other candidates"} about={total > 0 && count(total)}>
      {total === 0 ? (
        <Empty title={isLock ? "No waiters" : "No other candidates"}>
          New requests appear here in order.
        </Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th class="number narrow">Position</th>
                <th>Process</th>
                <th>{isLock ? "Waiting time" : "Priority"}</th>
                <th>Lease</th>
                <th>Lease ID</th>
                <ActionsHead />
              </tr>
            </thead>
            <tbody>
              {entries.map(
                ({ key, owner, sinceMs, lease, createRevision, permits, mode, priority }, at) => (
                  <tr key={`${key.base64} ${createRevision}`}>
                    <td class="number muted position">{at + 1}</td>
                    <WhoCell class="beside">
                      <Who owner={owner} />{" "}
                      {mode === "shared" && <Badge tone="plain">shared</Badge>}
                      {permits !== null && <Badge tone="plain">{`${permits} permits`}</Badge>}
                    </WhoCell>
                    {isLock ? (
                      <td data-name="waiting">
                        {sinceMs === null ? (
                          <span class="muted">unknown</span>
                        ) : (
                          <Since ms={sinceMs} />
                        )}
                      </td>
                    ) : (
                      <td data-name="priority">{priority}</td>
                    )}
                    <td data-name="lease">
                      <LeaseLeft lease={lease} />
                    </td>
                    <td class="extra">
                      <LeaseLink id={lease.id} />
                    </td>
                    <td class="actions">
                      <Act
                        label="Remove"
                        title={`Remove position ${at + 1} from the queue of ${name}?`}
                        action={{
                          kind: "delete-key",
                          key: key.base64,
                          createRevision,
                          behind: blockersOf(mode, [...held, ...entries.slice(0, at)]),
                        }}
                        isDangerous
                      >
                        {processOf(owner)} loses its place, and later requests move up. Its request
                        fails when its turn would have come.
                      </Act>
                    </td>
                  </tr>
                ),
              )}
            </tbody>
          </table>
          {total > entries.length && (
            <p class="table-foot muted">and {count(total - entries.length)} more</p>
          )}
        </div>
      )}
    </Section>
  );
}
