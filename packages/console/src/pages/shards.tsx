import { useState } from "preact/hooks";
import { plural } from "../format.ts";
import { ListNotes, NamespaceField, useNamespace } from "../job-parts.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { CountCell, Page } from "../parts.tsx";
import type { ShardGroupRow } from "../protocol.ts";
import { Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";
import { ShardGroupPage } from "./shard-group.tsx";

export function ShardsPage() {
  const name = usePlace().query.get("name");
  return name === null ? <Groups /> : <ShardGroupPage key={name} name={name} />;
}

function Groups() {
  const { namespace } = useNamespace();
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const list = useLive("shard-groups", { in: namespace, q, from: String(from) })?.view;
  return (
    <Page
      title="Shards"
      about={list && plural(list.total, "group")}
      tools={
        <>
          <NamespaceField />
          <Search label="Name" />
        </>
      }
    >
      <ListNotes list={list} title="No shard groups">
        Try <code>client.shards("feeds", &#123; count: 64 &#125;).run(follow)</code>.
      </ListNotes>
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={5}
          isTall
          keyOf={({ name }) => name}
          head={
            <tr>
              <th class="wide">Group</th>
              <th class="number">Shards</th>
              <th class="number">Unowned</th>
              <th class="number">Failing</th>
              <th class="number">Workers</th>
            </tr>
          }
        >
          {(row) => <Row row={row} />}
        </LongTable>
      )}
    </Page>
  );
}

function Row({ row: { name, total, owned, failing, workers } }: { readonly row: ShardGroupRow }) {
  const { addressWith } = useNamespace();
  return (
    <>
      <td class="name">
        <Link to={addressWith({ name })}>{name}</Link>
      </td>
      <CountCell name="shards" value={total} />
      <CountCell name="unowned" value={Math.max(0, total - owned)} tone="warning" />
      <CountCell name="failing" value={failing} tone="bad" />
      <CountCell name="workers" value={workers} />
    </>
  );
}
