import type { ComponentChildren } from "preact";
import { ElectionsTable } from "../elections-table.tsx";
import { count } from "../format.ts";
import { Badge, CountCell, Section } from "../parts.tsx";
import type { Overview, Summary } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";

/** The first elections, shard groups and services. A kind that is not in use is left out. */
export function OverviewLists({ view }: { readonly view: Overview }) {
  const { elections, shardGroups, services } = view;
  return (
    <>
      <List title="Elections" path="elections" summary={elections} lack="without a leader">
        <ElectionsTable rows={elections.rows} />
      </List>
      {shardGroups.total + services.total > 0 && (
        <div class="columns">
          <List title="Shard groups" path="shards" summary={shardGroups} lack="with unowned shards">
            <ShardGroups rows={shardGroups.rows} />
          </List>
          <List title="Services" path="services" summary={services} lack="with no instance up">
            <Services rows={services.rows} />
          </List>
        </div>
      )}
    </>
  );
}

interface ListProps {
  readonly title: string;
  /** The page with the whole list. */
  readonly path: string;
  readonly summary: Summary<unknown>;
  readonly lack: string;
  readonly children: ComponentChildren;
}

function List({ title, path, summary: { total, lacking, rows }, lack, children }: ListProps) {
  if (total === 0) return null;
  const about = (
    <>
      {lacking > 0 && `${count(lacking)} of ${count(total)} ${lack} `}
      {total > rows.length && (
        <Link class="more" to={addressOf(path)}>{`Show all ${count(total)}`}</Link>
      )}
    </>
  );
  return (
    <Section title={title} about={about}>
      {children}
    </Section>
  );
}

function ShardGroups({ rows }: Pick<Overview["shardGroups"], "rows">) {
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            <th>Group</th>
            <th class="number">Shards</th>
            <th class="number">Unowned</th>
            <th class="number">Failing</th>
            <th class="number">Workers</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ namespace, name, total, owned, failing, workers }) => (
            <tr key={`${namespace}\n${name}`}>
              <td class="name">
                <Link to={addressOf("shards", { name, in: namespace })}>{namespace + name}</Link>
              </td>
              <CountCell name="shards" value={total} />
              <CountCell name="unowned" value={Math.max(0, total - owned)} tone="bad" />
              <CountCell name="failing" value={failing} tone="bad" />
              <CountCell name="workers" value={workers} />
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Services({ rows }: Pick<Overview["services"], "rows">) {
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            <th>Service</th>
            <th class="number">Up</th>
            <th class="number">Draining</th>
            <th class="number">Unhealthy</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ name, up, draining, unhealthy }) => (
            <tr key={name}>
              <td class="name">
                <Link to={addressOf("services", { name })}>{name}</Link>
              </td>
              <td class="number" data-name="up">
                {up === 0 ? <Badge tone="bad">none</Badge> : count(up)}
              </td>
              <CountCell name="draining" value={draining} />
              <CountCell name="unhealthy" value={unhealthy} tone="bad" />
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
