import { count, span } from "../format.ts";
import { isSilent, LeaseLeft } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { Act, Badge, Empty, Fact, Page, Section, Since, Waiting, Who } from "../parts.tsx";
import type { Owner, QueueEntry, QueueKind } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";

interface QueuePageProps {
  readonly name: string;
  /** By the address; what the queue says counts. */
  readonly kind: QueueKind;
}

/** One lock, or one election: who has it, whether that process still lives, and who waits. */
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
      ) : isFree ? (
        <Empty title={kind === "lock" ? "Nobody holds it" : "Nobody leads"}>
          It is free, and nobody waits. This page tells when that changes.
        </Empty>
      ) : (
        <>
          {view.held.map((entry) => (
            <Holder key={entry.key.base64} entry={entry} name={name} kind={kind} />
          ))}
          <Line entries={view.waiting} total={view.waitingTotal} name={name} />
        </>
      )}
    </Page>
  );
}

interface HolderProps {
  readonly entry: QueueEntry;
  readonly name: string;
  readonly kind: QueueKind;
}

function Holder({ entry, name, kind }: HolderProps) {
  const { owner, key, sinceMs, createRevision, lease, mode, permits } = entry;
  const isLock = kind === "lock";
  return (
    <section class="card" aria-label={isLock ? "Holder" : "Leader"}>
      <div class="card-head">
        <div class="card-title">
          {mode === "delay" ? (
            <span>Kept closed by its lock delay: the last holder was lost</span>
          ) : (
            <>
              <span class="muted">{isLock ? "Held by" : "Led by"}</span> <Who owner={owner} />
            </>
          )}
          {mode === "shared" && <Badge tone="plain">shared</Badge>}
          {permits !== null && <Badge tone="plain">{`${permits} permits`}</Badge>}
          {isSilent(lease) && mode !== "delay" && <Badge tone="bad">not renewed</Badge>}
        </div>
        <Act
          label={isLock ? "Free the lock" : "Have it resign"}
          title={isLock ? `Free ${name}?` : `Have the leader of ${name} resign?`}
          action={{ kind: "delete-key", key: key.base64, createRevision }}
          isDangerous
        >
          <ConsequenceOf entry={entry} kind={kind} />
        </Act>
      </div>
      <dl class="facts">
        {owner.host !== null && (
          <>
            <Fact name="Host">{owner.host}</Fact>
            <Fact name="Process">{owner.pid ?? "not said"}</Fact>
            <Fact name="Label">{owner.label ?? "none"}</Fact>
          </>
        )}
        <Fact name={isLock ? "Asked for the lock" : "Asked for the lead"}>
          {sinceMs === null ? "not said" : <Since ms={sinceMs} isPast />}
        </Fact>
        <Fact name="Lease">
          <LeaseLeft lease={lease} />
        </Fact>
        <Fact name="Fence">{createRevision}</Fact>
        <Fact name="Key">
          <span class="mono">{key.text}</span>
        </Fact>
      </dl>
    </section>
  );
}

function ConsequenceOf({ entry: { owner, lease, mode }, kind }: Omit<HolderProps, "name">) {
  const next =
    kind === "lock" ? "The next in line gets it at once." : "The next candidate leads at once.";
  if (mode === "delay") {
    return <>{next} What the last holder had sent may still arrive at what the lock protects.</>;
  }
  const who = processOf(owner);
  return isSilent(lease) ? (
    <>
      {who} has not renewed its lease for {span((lease.granted - (lease.left ?? 0)) * 1_000)}, so it
      is probably gone. {next}
    </>
  ) : (
    <>
      <strong>{who} is alive:</strong> it renews its lease. It is told that it has lost{" "}
      {kind === "lock" ? "the lock" : "the lead"}, and may still be at work for a moment. {next}
    </>
  );
}

function processOf({ host, pid, label, text }: Owner): string {
  if (host === null) return text ?? "The holder";
  return `${label ?? "A process"} on ${host}${pid === null ? "" : ` (pid ${pid})`}`;
}

interface LineProps {
  readonly entries: readonly QueueEntry[];
  readonly total: number;
  readonly name: string;
}

function Line({ entries, total, name }: LineProps) {
  return (
    <Section title="Waiting line" about={total > 0 && count(total)}>
      {total === 0 ? (
        <Empty title="Nobody waits">Whoever asks next stands here.</Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th class="number narrow">Place</th>
                <th>Who</th>
                <th>Waits for</th>
                <th>Lease</th>
                <th>
                  <span class="hidden">Actions</span>
                </th>
              </tr>
            </thead>
            <tbody>
              {entries.map(({ key, owner, sinceMs, lease, createRevision, permits, mode }, at) => (
                <tr key={key.base64}>
                  <td class="number muted narrow">{at + 1}</td>
                  <td class="beside">
                    <Who owner={owner} /> {mode === "shared" && <Badge tone="plain">shared</Badge>}
                    {permits !== null && <Badge tone="plain">{`${permits} permits`}</Badge>}
                  </td>
                  <td data-name="waits for" class={sinceMs === null ? "extra" : ""}>
                    {sinceMs === null ? (
                      <span class="muted">not said</span>
                    ) : (
                      <Since ms={sinceMs} />
                    )}
                  </td>
                  <td>
                    <LeaseLeft lease={lease} />
                  </td>
                  <td class="actions">
                    <Act
                      label="Remove"
                      title={`Remove ${processOf(owner)} from the line of ${name}?`}
                      action={{ kind: "delete-key", key: key.base64, createRevision }}
                      isDangerous
                    >
                      Those behind it move up. Its program learns of it when its turn would have
                      come.
                    </Act>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
          {total > entries.length && (
            <p class="table-foot muted">and {count(total - entries.length)} more behind them</p>
          )}
        </div>
      )}
    </Section>
  );
}
