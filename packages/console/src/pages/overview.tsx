import { Chart } from "../chart.tsx";
import { bytes, count, plural, rate } from "../format.ts";
import { useLive } from "../live.ts";
import { MembersTable } from "../members-table.tsx";
import { Act, Badge, Empty, Page, Section, Since, Waiting, Who, WhoCell } from "../parts.tsx";
import type { AlarmStatus, Overview } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";
import { OverviewLists } from "./overview-lists.tsx";

const HOUR_MS = 3_600_000;

export function OverviewPage() {
  const update = useLive("overview");
  if (update === null) {
    return (
      <Page title="Overview">
        <Waiting />
      </Page>
    );
  }
  const { view, samples } = update;
  const { alarms, members, locks, version, clusterId, term } = view;
  return (
    <Page
      title="Overview"
      about={
        <>
          Cluster <span class="mono">{clusterId}</span>, term {count(term)}, Conclave {version}
        </>
      }
    >
      {alarms.map((alarm) => (
        <Alarm key={`${alarm.memberId} ${alarm.alarm}`} alarm={alarm} />
      ))}
      <Failures view={view} />
      <Totals view={view} />
      <OverviewLists view={view} />
      <LongestWaits locks={locks} />
      <Section title="Requests" about="per second on this member, over the last hour">
        {samples.length === 0 ? (
          <p class="waiting muted">The first sample appears ten seconds after startup.</p>
        ) : (
          <Chart
            name="Requests per second over the last hour"
            points={samples.map(({ atMs, requests }) => ({ atMs, value: requests }))}
            shown={rate}
            spanMs={HOUR_MS}
          />
        )}
      </Section>
      <Section title="Members">
        <MembersTable members={members} />
      </Section>
    </Page>
  );
}

const ALARMS = {
  NOSPACE: {
    what: "is out of space",
    remedy:
      "The cluster rejects writes until the alarm is disarmed. Delete keys, raise the quota, add memory for the index, or free space on the member's disk. The member disarms the alarm once there is room.",
  },
  CORRUPT: {
    what: "has data that differs from the other members",
    remedy:
      "The cluster rejects writes until the alarm is disarmed. First replace the member's data.",
  },
} as const;

function Alarm({ alarm: { member, memberId, alarm } }: { readonly alarm: AlarmStatus }) {
  const { what, remedy } = ALARMS[alarm];
  return (
    <div class="notice bad" role="alert">
      <div>
        <strong>
          {member} {what}.
        </strong>{" "}
        {remedy}
      </div>
      <Act
        label="Disarm"
        title={`Disarm the ${alarm} alarm on ${member}?`}
        action={{ kind: "disarm", memberId, alarm }}
      >
        The cluster accepts writes again. If the cause remains, the alarm is raised again.
      </Act>
    </div>
  );
}

/** A dash if there is no measurement: before the first sample, or without log writes. */
function measured(value: number | null | undefined, unit: string) {
  return value == null ? { value: "–" } : { value: rate(value), unit };
}

function Totals({ view }: { readonly view: Overview }) {
  const { newest, locks, keys, leases, storeBytes, quotaBytes } = view;
  const part = quotaBytes === null ? null : storeBytes / quotaBytes;
  return (
    <dl class="totals">
      <Total name="Requests" scope="this member" {...measured(newest?.requests, "/s")} />
      <Total name="Writes" scope="cluster" {...measured(newest?.writes, "/s")} />
      <Total name="Log sync, p99" scope="this member" {...measured(newest?.logWriteMs, " ms")} />
      <Total name="Locks held" value={locks === null ? "…" : count(locks.held)} />
      <Total name="Waiters" value={locks === null ? "…" : count(locks.waiting)} />
      <Total name="Keys" value={keys === null ? "–" : count(keys)} />
      <Total name="Leases" value={leases === null ? "…" : count(leases)} />
      <Total
        name="Store size"
        scope="cluster"
        value={bytes(storeBytes)}
        unit={part === null || part < 0.01 ? "" : ` ${Math.round(part * 100)} %`}
        tone={part !== null && part > 0.8 ? "warning" : "plain"}
      />
    </dl>
  );
}

function Failures({ view: { failures, members } }: { readonly view: Overview }) {
  const disconnected = members.filter(({ isConnected }) => !isConnected).length;
  const { total: failing, names } = failures.elections;
  const kinds = [
    [disconnected, "member", "disconnected", addressOf("members")],
    [failing - names.length, "more election", "failing", addressOf("elections")],
    [failures.schedules, "scheduled job", "failed", addressOf("jobs")],
    [failures.onces, "run-once job", "failed", addressOf("jobs", { kind: "once" })],
    [failures.queues, "queue", "with dead letters", addressOf("queues")],
    [failures.shardGroups, "shard group", "with failing shards", addressOf("shards")],
    [failures.instances, "service instance", "unhealthy", addressOf("services")],
  ] as const;
  const found = kinds.filter(([total]) => total > 0);
  if (found.length + names.length === 0) return null;
  return (
    <section class="notice bad failures" aria-label="Failures">
      <strong>Failures</strong>
      <ul>
        {names.map((name) => (
          <li key={`election ${name}`}>
            <Link to={addressOf("elections", { name })}>election {name} keeps failing</Link>
          </li>
        ))}
        {found.map(([total, noun, problem, address]) => (
          <li key={noun}>
            <Link to={address}>
              {plural(total, noun)} {problem}
            </Link>
          </li>
        ))}
      </ul>
    </section>
  );
}

interface TotalProps {
  readonly name: string;
  readonly value: string;
  readonly unit?: string;
  /** What a rate or a latency covers. */
  readonly scope?: "this member" | "cluster";
  readonly tone?: "warning" | "plain";
}

function Total({ name, value, unit = "", scope, tone = "plain" }: TotalProps) {
  return (
    <div class={`total ${tone}`}>
      <dt>{name}</dt>
      <dd>
        {value}
        {unit !== "" && <span class="unit">{unit}</span>}
      </dd>
      {scope !== undefined && <dd class="scope">{scope}</dd>}
    </div>
  );
}

function LongestWaits({ locks }: Pick<Overview, "locks">) {
  if (locks === null) {
    return (
      <Section title="Longest waits">
        <Waiting />
      </Section>
    );
  }
  const { longest, waiting } = locks;
  return (
    <Section
      title="Longest waits"
      about={waiting > 0 && `${plural(waiting, "waiter")} across all locks`}
    >
      {longest.length === 0 ? (
        <Empty title="No waiters">Contended locks appear here.</Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th>Name</th>
                <th>Holder</th>
                <th>Next waiter</th>
                <th>Waiting time</th>
                <th class="number">Waiters</th>
              </tr>
            </thead>
            <tbody>
              {longest.map(({ name, holder, isTimed, waiter, sinceMs, waiting: inLine }) => (
                <tr key={name}>
                  <td class="name">
                    <Link to={addressOf("locks", { name })}>{name}</Link>
                  </td>
                  <WhoCell name="holder">
                    {isTimed && <Badge tone="plain">timed</Badge>} <Who owner={holder} />
                  </WhoCell>
                  <WhoCell class="extra">
                    <Who owner={waiter} />
                  </WhoCell>
                  <td data-name="waiting" class={sinceMs === null ? "extra" : ""}>
                    {sinceMs === null ? <span class="muted">unknown</span> : <Since ms={sinceMs} />}
                  </td>
                  <td class="number corner" data-name="waiters">
                    {count(inLine)}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Section>
  );
}
