import { useState } from "preact/hooks";
import { ElectionsTable } from "../elections-table.tsx";
import { count, fenceText, plural } from "../format.ts";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { Badge, Empty, Page, Section, Since, Waiting, Who, WhoCell } from "../parts.tsx";
import type { QueueKind, QueueList, QueueRow } from "../protocol.ts";
import { addressOf, Link, usePlace } from "../route.tsx";
import { Choice, InternalToggle, Search } from "../search.tsx";
import { QueuePage } from "./queue.tsx";

interface Labels {
  readonly title: string;
  readonly holder: string;
  readonly search: string;
  /** What the search covers. */
  readonly searched: string;
  readonly empty: string;
  readonly remedy: string;
}

const LABELS: Readonly<Record<QueueKind, Labels>> = {
  lock: {
    title: "Locks",
    holder: "Holder",
    search: "Name, host or label",
    searched: "names, hosts, process IDs and labels",
    empty: "No locks are held",
    remedy: "A lock appears here while a process holds it or waits for it. Try:",
  },
  election: {
    title: "Elections",
    holder: "Leader",
    search: "Name or value",
    searched: "names and values",
    empty: "No elections",
    remedy: "An election appears here while it has a candidate. Try:",
  },
};

const EXAMPLES: Readonly<Record<QueueKind, string>> = {
  lock: "conclave lock my-lock sleep 60",
  election: "etcdctl elect my-election me",
};

export const LocksPage = () => <QueuesPage kind="lock" />;
export const ElectionsPage = () => <QueuesPage kind="election" />;

function QueuesPage({ kind }: { readonly kind: QueueKind }) {
  const { query } = usePlace();
  const name = query.get("name");
  return name === null ? <List kind={kind} /> : <QueuePage name={name} kind={kind} />;
}

function List({ kind }: { readonly kind: QueueKind }) {
  const { query } = usePlace();
  const [from, setFrom] = useState(0);
  const q = query.get("q") ?? "";
  const waiting = query.get("waiting") ?? "";
  const internal = query.get("internal") ?? "";
  const update = useLive("queues", { kind, q, waiting, internal, from: String(from) });
  const { title, holder, search, searched, empty, remedy } = LABELS[kind];
  const list = update?.view;
  const isSearched = q !== "" || waiting !== "";
  return (
    <Page
      title={title}
      about={
        list && (isSearched ? `${count(list.total)} of ${count(list.all)}` : totalText(list, kind))
      }
      tools={
        <>
          <Search label={search} />
          <Choice name="waiting" label="Filter" options={{ "": "All", true: "Contended" }} />
          <InternalToggle hidden={list?.hidden} />
        </>
      }
    >
      {list === undefined && <Waiting />}
      {list?.state === "cut" && (
        <div class="notice warning">
          This list is incomplete: the console tracks at most 200,000 leased keys.
        </div>
      )}
      {list !== undefined && list.leaderless.length > 0 && (
        <Section title="Without a leader" about="the latest to lose their last candidate">
          <ElectionsTable rows={list.leaderless} />
        </Section>
      )}
      {list?.total === 0 &&
        list.leaderless.length === 0 &&
        (list.state === "reading" ? (
          <Waiting />
        ) : isSearched ? (
          <Empty title="No matches">
            The search covers {searched}. <Link to={addressOf(`${kind}s`)}>Show all</Link>
          </Empty>
        ) : (
          <Empty title={empty}>
            {remedy} <code>{EXAMPLES[kind]}</code>
          </Empty>
        ))}
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={kind === "lock" ? 5 : 4}
          isTall={kind === "lock"}
          keyOf={(row) => row.name}
          head={
            <tr>
              <th class="wide">Name</th>
              <th>{holder}</th>
              {kind === "lock" && (
                <th title="When the holder requested the lock. It may have acquired it later.">
                  Requested
                </th>
              )}
              <th class="number">Waiters</th>
              <th class="number">Fence</th>
            </tr>
          }
        >
          {(row) => <Row row={row} kind={kind} />}
        </LongTable>
      )}
    </Page>
  );
}

function totalText({ all, leaderless }: QueueList, kind: QueueKind): string {
  return `${plural(all, kind)}${leaderless.length > 0 ? " with a leader" : ""}`;
}

function Row({ row, kind }: { readonly row: QueueRow; readonly kind: QueueKind }) {
  const { name, holder, isTimed, holders, waiting, sinceMs, fence } = row;
  return (
    <>
      <td class="name">
        <Link to={addressOf(`${kind}s`, { name })}>{name}</Link>
      </td>
      <WhoCell>
        {isTimed && <Badge tone="plain">timed</Badge>}{" "}
        {holder === null ? <Badge tone="warning">lock delay</Badge> : <Who owner={holder} />}
        {holders > 1 && <span class="muted"> and {count(holders - 1)} more</span>}
      </WhoCell>
      {kind === "lock" && (
        <td data-name="requested" class={sinceMs === null ? "extra" : ""}>
          {sinceMs === null ? <span class="muted">unknown</span> : <Since ms={sinceMs} isPast />}
        </td>
      )}
      <td class="number corner" data-name="waiters">
        {waiting === 0 ? <span class="muted">0</span> : count(waiting)}
      </td>
      <td class="number muted extra">{fenceText(fence)}</td>
    </>
  );
}
