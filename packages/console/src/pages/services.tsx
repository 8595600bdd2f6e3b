import { useState } from "preact/hooks";
import { plural } from "../format.ts";
import { LeaseLeft } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { ActionsHead, CountCell, Empty, Page, Since, Waiting } from "../parts.tsx";
import type { Instance, ServiceRow } from "../protocol.ts";
import { addressOf, Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";
import { DrainInstance, InstancePage, InstanceState } from "./instance.tsx";

export function ServicesPage() {
  const { query } = usePlace();
  const key = query.get("key");
  const name = query.get("name");
  if (key !== null) return <InstancePage key={key} base64={key} />;
  return name === null ? <Services /> : <Instances key={name} name={name} />;
}

function Services() {
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const view = useLive("services", { q, from: String(from) })?.view;
  const list = view?.state === "reading" ? undefined : view;
  return (
    <Page
      title="Services"
      about={list && plural(list.total, "service")}
      tools={<Search label="Service, address or zone" />}
    >
      {list === undefined && <Waiting />}
      {list?.total === 0 &&
        (q === "" ? (
          <Empty title="No services">
            Instances appear here while they are registered with{" "}
            <code>client.services.register()</code> or Go's <code>naming/endpoints</code>.
          </Empty>
        ) : (
          <Empty title="No matches">
            The search covers service names, addresses, zones and metadata.{" "}
            <Link to={addressOf("services")}>Show all</Link>
          </Empty>
        ))}
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={5}
          keyOf={({ name }) => name}
          head={
            <tr>
              <th class="wide">Service</th>
              <th>Zones</th>
              <th class="number">Up</th>
              <th class="number">Draining</th>
              <th class="number">Unhealthy</th>
            </tr>
          }
        >
          {(row) => <Service row={row} />}
        </LongTable>
      )}
    </Page>
  );
}

function Service({ row: { name, up, draining, unhealthy, zones } }: { readonly row: ServiceRow }) {
  return (
    <>
      <td class="name">
        <Link to={addressOf("services", { name })}>{name}</Link>
      </td>
      <td class="some extra">{zones.join(", ")}</td>
      <CountCell name="up" value={up} tone="good" />
      <CountCell name="draining" value={draining} tone="warning" />
      <CountCell name="unhealthy" value={unhealthy} tone="bad" />
    </>
  );
}

function Instances({ name }: { readonly name: string }) {
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const view = useLive("instances", { name, q, from: String(from) })?.view;
  const list = view?.state === "reading" ? undefined : view;
  return (
    <Page
      title={name}
      above={<Link to={addressOf("services")}>Services</Link>}
      about={list && plural(list.total, "instance")}
      tools={<Search label="Address, zone or metadata" />}
    >
      {list === undefined && <Waiting />}
      {list?.total === 0 && (
        <Empty title={q === "" ? "No instances" : "No matches"}>
          Instances appear here while they are registered, if you have permission to read them.
        </Empty>
      )}
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={7}
          keyOf={({ key }) => key.base64}
          head={
            <tr>
              <th class="wide">Address</th>
              <th>State</th>
              <th>Reason</th>
              <th>Zone</th>
              <th class="number">Weight</th>
              <th>Lease</th>
              <ActionsHead />
            </tr>
          }
        >
          {(instance) => <Row instance={instance} />}
        </LongTable>
      )}
    </Page>
  );
}

function Row({ instance }: { readonly instance: Instance }) {
  const { address, zone, weight, lease, key, problem } = instance;
  return (
    <>
      <td class="name shrinks address mono" title={address}>
        <Link to={addressOf("services", { key: key.base64 })}>{address}</Link>
      </td>
      <td>
        <InstanceState instance={instance} />{" "}
        {problem?.sinceMs != null && <Since ms={problem.sinceMs} isShort />}
      </td>
      <td class="some shrinks extra" title={problem?.reason}>
        {problem?.reason}
      </td>
      <td data-name="zone">{zone ?? <span class="muted">none</span>}</td>
      <td class="number" data-name="weight">
        {weight}
      </td>
      <td class="extra">
        <LeaseLeft lease={lease} />
      </td>
      <td class="actions">
        <DrainInstance instance={instance} />
      </td>
    </>
  );
}
