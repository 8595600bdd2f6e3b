import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { count, fenceText, plural } from "../format.ts";
import { useNamespace } from "../job-parts.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import {
  Act,
  ActionsHead,
  Badge,
  CountCell,
  CountTotal,
  Empty,
  Page,
  Waiting,
  Who,
  WhoCell,
} from "../parts.tsx";
import type { ShardGroupRows, ShardRow, ShardWorkerRow } from "../protocol.ts";
import { Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";

interface Named {
  /** The name of the group. */
  readonly name: string;
}

/** One shard group, as a list of its workers or of its shards. */
export function ShardGroupPage({ name }: Named) {
  const { query } = usePlace();
  return query.get("list") === "shards" ? <Shards name={name} /> : <Workers name={name} />;
}

interface FrameProps extends Named {
  readonly view: ShardGroupRows<unknown> | undefined;
  readonly isShards?: boolean;
  readonly children: ComponentChildren;
}

function Frame({ name, view, isShards = false, children }: FrameProps) {
  const { namespace, addressWith } = useNamespace();
  const group = view?.group;
  return (
    <Page title={namespace + name} above={<Link to={addressWith({})}>Shards</Link>}>
      {view === undefined || view.state === "reading" ? (
        <Waiting />
      ) : !group ? (
        <Empty title="Shard group not found">
          The group does not exist, or you do not have permission to read it.
        </Empty>
      ) : (
        <>
          <dl class="totals">
            <CountTotal name="Shards" value={group.total} />
            <CountTotal name="Unowned" value={group.total - group.owned} tone="warning" />
            <CountTotal name="Failing" value={group.failing} tone="bad" />
            <CountTotal name="Workers" value={group.workers} />
          </dl>
          <div class="page-head">
            <nav class="tabs" aria-label="Lists">
              <Link to={addressWith({ name })} isCurrent={!isShards}>
                Workers
              </Link>
              <Link to={addressWith({ name, list: "shards" })} isCurrent={isShards}>
                All shards
              </Link>
            </nav>
            <Search label={isShards ? "Shard ID" : "Worker or host"} />
          </div>
          {children}
        </>
      )}
    </Page>
  );
}

function Workers({ name }: Named) {
  const { namespace } = useNamespace();
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const view = useLive("shard-workers", { in: namespace, name, q, from: String(from) })?.view;
  return (
    <Frame name={name} view={view}>
      {view?.total ? (
        <LongTable
          list={view}
          onFrom={setFrom}
          columns={8}
          isTall
          keyOf={(row) => row.name}
          head={
            <tr>
              <th>Worker</th>
              <th>State</th>
              <th>Process</th>
              <th class="number">Shards</th>
              <th class="number">Weight</th>
              <th class="number">Capacity</th>
              <th class="wide">Note</th>
              <ActionsHead />
            </tr>
          }
        >
          {(row) => <Worker name={name} row={row} />}
        </LongTable>
      ) : (
        <Empty title={q === "" ? "No workers" : "No matches"}>
          Workers appear here while they are running or drained.
        </Empty>
      )}
    </Frame>
  );
}

const TONES = { active: "good", drained: "warning", leaving: "plain", away: "warning" } as const;

function Worker({ name, row }: Named & { readonly row: ShardWorkerRow }) {
  const { name: worker, state, process, shards, weight, capacity, shortfall } = row;
  const { namespace, addressWith } = useNamespace();
  const isDrained = state === "drained";
  const label = isDrained ? "Undrain" : "Drain";
  return (
    <>
      <td class="name">
        <Link to={addressWith({ name, list: "shards", worker })}>{worker}</Link>
      </td>
      <td>
        <Badge tone={TONES[state]}>{state}</Badge>
      </td>
      <WhoCell class="beside">
        <Who owner={process} />
      </WhoCell>
      <CountCell name="shards" value={shards} />
      <td class="number" data-name="weight">
        {weight}
      </td>
      <td class="number" data-name="capacity">
        {capacity === null ? process && <span class="muted">unlimited</span> : count(capacity)}
      </td>
      <td class="some shrinks line" title={shortfall ?? undefined}>
        {shortfall}
      </td>
      <td class="actions">
        <Act
          label={label}
          title={`${label} worker ${worker}?`}
          action={{ kind: "drain-worker", in: namespace, name, worker, isDrained: !isDrained }}
        >
          {isDrained
            ? "The worker is assigned shards again."
            : `The worker releases its ${plural(shards, "shard")} and is assigned no more until it is undrained. Shards stay unowned if no other worker has capacity.`}
        </Act>
      </td>
    </>
  );
}

function Shards({ name }: Named) {
  const { namespace, addressWith } = useNamespace();
  const { query } = usePlace();
  const filters = { q: query.get("q") ?? "", worker: query.get("worker") ?? "" };
  const [from, setFrom] = useState(0);
  const view = useLive("shards", { in: namespace, name, ...filters, from: String(from) })?.view;
  return (
    <Frame name={name} view={view} isShards>
      {filters.worker !== "" && (
        <p class="tools">
          Showing only shards owned by {filters.worker}.
          <Link to={addressWith({ name, list: "shards" })}>Show all</Link>
        </p>
      )}
      {view?.total ? (
        <LongTable
          list={view}
          onFrom={setFrom}
          columns={5}
          isTall
          keyOf={({ id }) => id}
          head={
            <tr>
              <th>Shard</th>
              <th>Owner</th>
              <th>Process</th>
              <th class="wide">Last error</th>
              <th class="number">Fence</th>
            </tr>
          }
        >
          {(row) => <Shard name={name} row={row} />}
        </LongTable>
      ) : (
        <Empty title="No shards">No shard matches the current filters.</Empty>
      )}
    </Frame>
  );
}

function Shard({ name, row }: Named & { readonly row: ShardRow }) {
  const { id, worker, process, fence, failure } = row;
  const { addressWith } = useNamespace();
  const error = failure && `${failure.error} (on ${failure.worker})`;
  return (
    <>
      <td class="name" data-name="shard">
        {id} {failure && <Badge tone="bad">failing</Badge>}
      </td>
      <td class="some" data-name="owner">
        {worker === null ? (
          <Badge tone="warning">unowned</Badge>
        ) : (
          <Link to={addressWith({ name, list: "shards", worker })}>{worker}</Link>
        )}
      </td>
      <WhoCell>{process && <Who owner={process} />}</WhoCell>
      <td class="some shrinks line error" title={error ?? undefined}>
        {error}
      </td>
      <td class="number muted corner" data-name="fence">
        {fence !== null && fenceText(fence)}
      </td>
    </>
  );
}
