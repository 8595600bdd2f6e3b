import { useState } from "preact/hooks";
import { plural } from "../format.ts";
import { Forget, NextRun, RunNow } from "../job-actions.tsx";
import { ListNotes, NamespaceField, Outcome, RunState, useNamespace } from "../job-parts.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { ActionsHead, CountCell, Page } from "../parts.tsx";
import type { OnceRow, ScheduleRow } from "../protocol.ts";
import { Link, usePlace } from "../route.tsx";
import { Choice, Search } from "../search.tsx";
import { OncePage, SchedulePage } from "./job.tsx";

export function JobsPage() {
  const { query } = usePlace();
  const isOnce = query.get("kind") === "once";
  const name = query.get("name");
  if (name !== null) return isOnce ? <OncePage name={name} /> : <SchedulePage name={name} />;
  return isOnce ? <Onces key="once" /> : <Schedules key="schedules" />;
}

const TOOLS = (
  <>
    <NamespaceField />
    <Search label="Name" />
    <Choice name="kind" label="Job type" options={{ "": "Scheduled", once: "Run once" }} />
  </>
);

function Schedules() {
  const { namespace } = useNamespace();
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const list = useLive("schedules", { in: namespace, q, from: String(from) })?.view;
  return (
    <Page title="Jobs" about={list && plural(list.total, "scheduled job")} tools={TOOLS}>
      <ListNotes list={list} title="No scheduled jobs">
        Try <code>client.schedule("report", "0 3 * * *", sendReport)</code>.
      </ListNotes>
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={6}
          isTall
          keyOf={({ name }) => name}
          head={
            <tr>
              <th>Name</th>
              <th>Last run</th>
              <th>Result</th>
              <th>Next run</th>
              <th>Schedule</th>
              <ActionsHead />
            </tr>
          }
        >
          {(row) => <Schedule row={row} />}
        </LongTable>
      )}
    </Page>
  );
}

function Schedule({ row }: { readonly row: ScheduleRow }) {
  const { name, cron, timezone, last, current } = row;
  const { addressWith } = useNamespace();
  const shown = current ?? last;
  return (
    <>
      <td class="name">
        <Link to={addressWith({ name })}>{name}</Link>
      </td>
      <td>{shown === null ? <span class="muted">never</span> : <RunState run={shown} />}</td>
      <Outcome run={current?.error == null ? last : current} />
      <td class="break" data-name="next run">
        <NextRun row={row} isShort />
      </td>
      <td class="fit">
        <span class="mono">{cron}</span> <span class="muted">{timezone}</span>
      </td>
      <td class="actions">
        <RunNow row={row} />
      </td>
    </>
  );
}

function Onces() {
  const { namespace } = useNamespace();
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const list = useLive("onces", { in: namespace, q, from: String(from) })?.view;
  return (
    <Page title="Jobs" about={list && plural(list.total, "run-once job")} tools={TOOLS}>
      <ListNotes list={list} title="No run-once jobs">
        Try <code>client.once("import/2026-12", importOrders)</code>.
      </ListNotes>
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={5}
          keyOf={({ name }) => name}
          head={
            <tr>
              <th>Name</th>
              <th>State</th>
              <th>Result</th>
              <th class="number">Attempts</th>
              <ActionsHead />
            </tr>
          }
        >
          {(row) => <Once row={row} />}
        </LongTable>
      )}
    </Page>
  );
}

function Once({ row }: { readonly row: OnceRow }) {
  const { name, run } = row;
  const { addressWith } = useNamespace();
  return (
    <>
      <td class="name">
        <Link to={addressWith({ kind: "once", name })}>{name}</Link>
      </td>
      <td>
        <RunState run={run} />
      </td>
      <Outcome run={run} />
      <CountCell name="attempts" value={run.attempt} />
      <td class="actions">
        <Forget row={row} />
      </td>
    </>
  );
}
