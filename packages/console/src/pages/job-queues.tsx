import { useState } from "preact/hooks";
import { plural } from "../format.ts";
import { Pause } from "../job-actions.tsx";
import { ListNotes, NamespaceField, useNamespace } from "../job-parts.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { ActionsHead, Badge, CountCell, Page } from "../parts.tsx";
import type { JobQueueRow } from "../protocol.ts";
import { Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";
import { JobQueuePage } from "./job-queue.tsx";

export function JobQueuesPage() {
  const name = usePlace().query.get("name");
  return name === null ? <List /> : <JobQueuePage name={name} />;
}

function List() {
  const { namespace } = useNamespace();
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const list = useLive("job-queues", { in: namespace, q, from: String(from) })?.view;
  return (
    <Page
      title="Queues"
      about={list && plural(list.total, "queue")}
      tools={
        <>
          <NamespaceField />
          <Search label="Name" />
        </>
      }
    >
      <ListNotes list={list} title="No queues">
        Try <code>client.queue("mails").add(&#123; to: "ada@example.org" &#125;)</code>.
      </ListNotes>
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={7}
          isTall
          keyOf={({ name }) => name}
          head={
            <tr>
              <th class="wide">Name</th>
              <th class="number">Dead letters</th>
              <th class="number">Waiting</th>
              <th class="number">Delayed</th>
              <th class="number">Running</th>
              <th class="number">Workers</th>
              <ActionsHead />
            </tr>
          }
        >
          {(row) => <Row row={row} />}
        </LongTable>
      )}
    </Page>
  );
}

function Row({ row }: { readonly row: JobQueueRow }) {
  const { name, counts, workers, pausedAt } = row;
  const { addressWith } = useNamespace();
  return (
    <>
      <td class="name">
        <Link to={addressWith({ name })}>{name}</Link>{" "}
        {pausedAt > 0 && <Badge tone="warning">paused</Badge>}
      </td>
      <CountCell name="dead" value={counts.dead} tone="bad" />
      <CountCell name="waiting" value={counts.waiting} />
      <CountCell name="delayed" value={counts.delayed} />
      <CountCell name="running" value={counts.running} />
      <CountCell name="workers" value={workers} />
      <td class="actions">
        <Pause row={row} />
      </td>
    </>
  );
}
