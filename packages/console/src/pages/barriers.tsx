import { useState } from "preact/hooks";
import { count } from "../format.ts";
import { LeaseLeft, LeaseLink } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { Badge, Empty, Fact, Page, Section, Waiting, Who, WhoCell } from "../parts.tsx";
import type { BarrierDetail, BarrierRow } from "../protocol.ts";
import { addressOf, Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";

const KINDS = { held: "Barrier", key: "Key", latch: "Latch", cyclic: "Cyclic barrier" } as const;
const PARTY_STATES = {
  counted: "counted down",
  waiting: "waiting",
  inside: "has not left",
} as const;

export function BarriersPage() {
  const name = usePlace().query.get("name");
  return name === null ? <List /> : <Detail key={name} name={name} />;
}

function List() {
  const prefix = usePlace().query.get("prefix") ?? "";
  const [from, setFrom] = useState(0);
  const list = useLive("barriers", { prefix, from: String(from) })?.view;
  return (
    <Page
      title="Barriers"
      about={
        list?.state === "reading"
          ? "Searching the keys… A prefix makes this faster."
          : "Barriers and latches that have not opened"
      }
      tools={<Search name="prefix" label="Name or prefix" />}
    >
      {list?.state === "cut" && <Incomplete />}
      {list === undefined || (list.total === 0 && list.state === "reading") ? (
        <Waiting />
      ) : list.total === 0 ? (
        <Empty title="None found">
          A latch appears with its first count, and a cyclic barrier with its first party.
        </Empty>
      ) : (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={3}
          isTall
          keyOf={({ kind, name }) => `${kind} ${name}`}
          head={
            <tr>
              <th>Name</th>
              <th>Kind</th>
              <th>State</th>
            </tr>
          }
        >
          {(row) => (
            <>
              <td class="name">
                <Link to={addressOf("barriers", { name: row.name })}>{row.name}</Link>
              </td>
              <td>{KINDS[row.kind]}</td>
              <WhoCell class="line">
                <State row={row} />
              </WhoCell>
            </>
          )}
        </LongTable>
      )}
      <p class="muted">
        A held barrier cannot always be told from other keys. If one is missing, enter its full
        name, with its namespace.
      </p>
    </Page>
  );
}

function Incomplete() {
  return (
    <div class="notice warning">
      This list is incomplete: the console tracks at most 50,000 barriers and parties.
    </div>
  );
}

function State({ row }: { readonly row: BarrierRow }) {
  if ("holder" in row) {
    return (
      <>
        {row.kind === "held" ? (
          <Badge tone="warning">held</Badge>
        ) : (
          <span>held, if it is a barrier</span>
        )}{" "}
        {row.holder !== null && <Who owner={row.holder} />}
      </>
    );
  }
  const { arrived, expected } = row;
  const missing = (expected ?? 0) - arrived;
  return (
    <>
      {missing > 0 && <Badge tone="warning">{`${count(missing)} missing`}</Badge>}
      {row.kind === "latch" && missing === 0 && <Badge tone="good">open</Badge>}{" "}
      {row.kind === "cyclic" && row.inside > 0 && (
        <Badge tone="plain">{`${count(row.inside)} inside`}</Badge>
      )}{" "}
      <span>
        {expected === null ? "no new arrivals" : `${count(arrived)} of ${count(expected)} arrived`}
      </span>
    </>
  );
}

function Detail({ name }: { readonly name: string }) {
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const view = useLive("barrier", { name, q, from: String(from) })?.view;
  const hasParties = view?.barriers.some((row) => "arrived" in row);
  return (
    <Page
      title={name}
      above={<Link to={addressOf("barriers")}>Barriers</Link>}
      tools={hasParties && <Search label="Party" />}
    >
      {view?.state === "cut" && <Incomplete />}
      {view === undefined || view.state === "reading" ? (
        <Waiting />
      ) : view.barriers.length === 0 ? (
        <Empty title="Barrier not found">
          It has been released or not been used yet, or you do not have permission to read it.
        </Empty>
      ) : (
        <>
          {view.barriers.map((row) => (
            <Card key={row.kind} row={row} />
          ))}
          {hasParties && <Parties list={view} onFrom={setFrom} isSearched={q !== ""} />}
        </>
      )}
    </Page>
  );
}

function Card({ row }: { readonly row: BarrierRow }) {
  return (
    <section class="card" aria-label={KINDS[row.kind]}>
      <div class="card-head">
        <div class="card-title">
          <State row={row} />
        </div>
      </div>
      <dl class="facts">
        <Fact name="Kind">{KINDS[row.kind]}</Fact>
        {row.kind === "cyclic" && <Fact name="Generation">{row.generation}</Fact>}
        {"lease" in row &&
          (row.lease === null ? (
            <Fact name="Holder" isWide>
              Unknown. It has no session, so it does not expire.
            </Fact>
          ) : (
            <>
              <Fact name="Lease">
                <LeaseLeft lease={row.lease} />
              </Fact>
              <Fact name="Lease ID">
                <LeaseLink id={row.lease.id} />
              </Fact>
            </>
          ))}
      </dl>
    </section>
  );
}

interface PartiesProps {
  readonly list: BarrierDetail;
  readonly onFrom: (from: number) => void;
  readonly isSearched: boolean;
}

function Parties({ list, onFrom, isSearched }: PartiesProps) {
  return (
    <Section title="Known parties" about={list.total > 0 && count(list.total)}>
      {list.total === 0 ? (
        <Empty title={isSearched ? "No matches" : "No known parties"}>
          Parties are listed from their arrival until they continue. A latch knows only those that
          passed <code>by</code>.
        </Empty>
      ) : (
        <LongTable
          list={list}
          onFrom={onFrom}
          columns={3}
          keyOf={({ id }) => id}
          head={
            <tr>
              <th class="wide">Party</th>
              <th>State</th>
              <th>Lease</th>
            </tr>
          }
        >
          {({ who, state, lease }) => (
            <>
              <td class="name">{who}</td>
              <td>{PARTY_STATES[state]}</td>
              <td data-name="lease">
                {lease === null ? <span class="muted">none</span> : <LeaseLeft lease={lease} />}
              </td>
            </>
          )}
        </LongTable>
      )}
    </Section>
  );
}
