import { useState } from "preact/hooks";
import { count, plural } from "../format.ts";
import { LeaseLeft } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import {
  Act,
  ActionsHead,
  Badge,
  Empty,
  Page,
  Section,
  Since,
  Waiting,
  Who,
  WhoCell,
} from "../parts.tsx";
import type { EndedLease, LeaseRow } from "../protocol.ts";
import { addressOf, Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";

export function LeasesPage() {
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const list = useLive("leases", { q, from: String(from) })?.view;
  return (
    <Page
      title="Leases"
      about={
        list &&
        (q === "" ? plural(list.all, "lease") : `${count(list.total)} of ${count(list.all)}`)
      }
      tools={<Search label="ID, key, host or label" />}
    >
      {list === undefined && <Waiting />}
      {list?.total === 0 &&
        (q === "" ? (
          <Empty title="No leases">
            Keys on a lease are deleted unless a client keeps renewing it. Try:{" "}
            <code>etcdctl lease grant 60</code>
          </Empty>
        ) : (
          <Empty title="No matches">
            The search covers IDs, keys, and the hosts and labels of locks.{" "}
            <Link to={addressOf("leases")}>Show all</Link>
          </Empty>
        ))}
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={5}
          isTall
          keyOf={({ lease }) => lease.id}
          head={
            <tr>
              <th>Lease</th>
              <th>Owner</th>
              <th>Time left</th>
              <th>Keys</th>
              <ActionsHead />
            </tr>
          }
        >
          {(row) => <Row row={row} />}
        </LongTable>
      )}
      {list !== undefined && list.ended.length > 0 && <Ended leases={list.ended} />}
    </Page>
  );
}

const CAUSES = { exited: "Process exited", expired: "Lease expired" } as const;

function Ended({ leases }: { readonly leases: readonly EndedLease[] }) {
  return (
    <Section title="Ended without a release">
      <div class="table">
        <table>
          <thead>
            <tr>
              <th>Lease</th>
              <th>Cause</th>
              <th>Time</th>
              <th>Keys</th>
            </tr>
          </thead>
          <tbody>
            {leases.map(({ id, cause, atMs, keys, firstKey }) => (
              <tr key={`${id} ${atMs}`}>
                <td class="name mono">{id}</td>
                <td>{CAUSES[cause]}</td>
                <td>
                  <Since ms={atMs} isPast />
                </td>
                <td class="some mono" title={firstKey}>
                  {firstKey}
                  {keys > 1 && <span class="muted"> and {count(keys - 1)} more</span>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Section>
  );
}

function Row({ row: { lease, keys, examples, owner } }: { readonly row: LeaseRow }) {
  const more = keys - examples.length;
  return (
    <>
      <td class="name mono">{lease.id}</td>
      <WhoCell class="line" name="owner">
        {lease.isTimed && <Badge tone="plain">timed</Badge>}{" "}
        {owner === null ? <span class="muted">unknown</span> : <Who owner={owner} />}
      </WhoCell>
      <td>
        <LeaseLeft lease={lease} />
      </td>
      <td class="some shrinks mono" title={examples.join("\n")}>
        {keys === 0 ? <span class="muted">none</span> : examples[0]}
        {keys > 1 && <span class="muted"> and {count(keys - 1)} more</span>}
      </td>
      <td class="actions">
        <Act
          label="Revoke"
          title={`Revoke lease ${lease.id}?`}
          action={{ kind: "revoke-lease", id: lease.id, named: examples, others: more }}
          isDangerous
        >
          {keys === 0 ? (
            "The lease has no keys. A client that renews it is notified that it has ended."
          ) : (
            <>
              {keys === 1 ? "This key is deleted" : `These ${count(keys)} keys are deleted`}, which
              releases any locks among them:
              <ul class="keys">
                {examples.map((key) => (
                  <li key={key}>{key}</li>
                ))}
                {more > 0 && <li class="muted">and {count(more)} more</li>}
              </ul>
            </>
          )}
        </Act>
      </td>
    </>
  );
}
