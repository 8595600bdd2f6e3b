import { Chart } from "../chart.tsx";
import { bytes, count, rate } from "../format.ts";
import { useLive } from "../live.ts";
import { MembersTable } from "../members-table.tsx";
import { Act, Empty, Page, Section, Since, Waiting, Who } from "../parts.tsx";
import type { AlarmStatus, Overview } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";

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
      <Totals view={view} />
      <JobTroubles jobs={view.jobs} />
      <Section title="Requests" about="a second at this member, over the last hour">
        {samples.length === 0 ? (
          <p class="waiting muted">The first point comes ten seconds after the start.</p>
        ) : (
          <Chart
            name="Requests a second over the last hour"
            points={samples.map(({ atMs, requests }) => ({ atMs, value: requests }))}
            shown={rate}
            spanMs={HOUR_MS}
          />
        )}
      </Section>
      <LongestWaits locks={locks} />
      <Section title="Members">
        <MembersTable members={members} />
      </Section>
    </Page>
  );
}

const ALARMS = {
  NOSPACE: {
    what: "has no space left",
    remedy:
      "The cluster takes no writes until the alarm is disarmed. Make room first: delete keys, compact and defragment, or raise the quota.",
  },
  CORRUPT: {
    what: "holds data that differs from the others'",
    remedy:
      "The cluster takes no writes until the alarm is disarmed. Replace the member's data first.",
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
        title={`Disarm the ${alarm} alarm of ${member}?`}
        action={{ kind: "disarm", memberId, alarm }}
      >
        The cluster takes writes again. If the cause is still there, the alarm comes back.
      </Act>
    </div>
  );
}

function Totals({ view }: { readonly view: Overview }) {
  const { newest, locks, keys, leases, storeBytes, quotaBytes } = view;
  const part = quotaBytes === null ? null : storeBytes / quotaBytes;
  return (
    <dl class="totals">
      <Total name="Requests" value={rate(newest?.requests ?? 0)} unit="/s" />
      <Total name="Writes" value={rate(newest?.writes ?? 0)} unit="/s" />
      <Total name="Log sync, p99" value={rate(newest?.logWriteMs ?? 0)} unit=" ms" />
      <Total name="Held" value={locks === null ? "…" : count(locks.held)} />
      <Total name="Waiting" value={locks === null ? "…" : count(locks.waiting)} />
      <Total name="Keys" value={count(keys)} />
      <Total name="Leases" value={count(leases)} />
      <Total
        name="Store"
        value={bytes(storeBytes)}
        unit={part === null || part < 0.01 ? "" : ` ${Math.round(part * 100)} %`}
        tone={part !== null && part > 0.8 ? "warning" : "plain"}
      />
    </dl>
  );
}

/** One quiet line, if there is anything to say. */
function JobTroubles({ jobs: { schedules, onces, queues } }: Pick<Overview, "jobs">) {
  const troubles = [
    { path: "jobs", query: {}, some: schedules, text: "scheduled jobs failed" },
    { path: "jobs", query: { kind: "once" }, some: onces, text: "jobs run once failed" },
    { path: "queues", query: {}, some: queues, text: "queues with dead letters" },
  ].filter(({ some }) => some > 0);
  if (troubles.length === 0) return null;
  return (
    <p class="muted">
      {troubles.map(({ path, query, some, text }, at) => (
        <span key={text}>
          {at > 0 && ", "}
          <Link to={addressOf(path, query)}>
            {text}: {count(some)}
          </Link>
        </span>
      ))}
    </p>
  );
}

interface TotalProps {
  readonly name: string;
  readonly value: string;
  readonly unit?: string;
  readonly tone?: "warning" | "plain";
}

function Total({ name, value, unit = "", tone = "plain" }: TotalProps) {
  return (
    <div class={`total ${tone}`}>
      <dt>{name}</dt>
      <dd>
        {value}
        {unit !== "" && <span class="unit">{unit}</span>}
      </dd>
    </div>
  );
}

function LongestWaits({ locks }: Pick<Overview, "locks">) {
  if (locks === null) {
    return (
      <Section title="Waiting longest">
        <Waiting />
      </Section>
    );
  }
  const { longest, waiting } = locks;
  return (
    <Section
      title="Waiting longest"
      about={waiting > 0 && `${count(waiting)} at all locks and elections`}
    >
      {longest.length === 0 ? (
        <Empty title="Nobody waits">
          A lock or an election shows up here as soon as somebody stands in line for it.
        </Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th>Name</th>
                <th>Held by</th>
                <th>First in line</th>
                <th>Waits for</th>
                <th class="number">In line</th>
              </tr>
            </thead>
            <tbody>
              {longest.map(({ name, kind, holder, waiter, sinceMs, waiting: inLine }) => (
                <tr key={name}>
                  <td class="name">
                    <Link to={addressOf(`${kind}s`, { name })}>{name}</Link>
                  </td>
                  <td data-name="held by">
                    <Who owner={holder} />
                  </td>
                  <td class="extra">
                    <Who owner={waiter} />
                  </td>
                  <td data-name="waits for" class={sinceMs === null ? "extra" : ""}>
                    {sinceMs === null ? (
                      <span class="muted">not said</span>
                    ) : (
                      <Since ms={sinceMs} />
                    )}
                  </td>
                  <td class="number corner" data-name="in line">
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
