import { useState } from "preact/hooks";
import { count } from "../format.ts";
import { LeaseLeft } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { LongTable } from "../long-table.tsx";
import { Act, Badge, Empty, Page, Waiting } from "../parts.tsx";
import type { Instance } from "../protocol.ts";
import { addressOf, Link, usePlace } from "../route.tsx";
import { Search } from "../search.tsx";

const TONES = { up: "good", draining: "warning", unhealthy: "bad" } as const;

export function ServicesPage() {
  const q = usePlace().query.get("q") ?? "";
  const [from, setFrom] = useState(0);
  const view = useLive("services", { q, from: String(from) })?.view;
  const list = view?.state === "reading" ? undefined : view;
  return (
    <Page
      title="Services"
      about={list && `${count(list.total)} ${list.total === 1 ? "instance" : "instances"}`}
      tools={<Search label="Service, address or zone" />}
    >
      {list === undefined && <Waiting />}
      {list?.total === 0 &&
        (q === "" ? (
          <Empty title="No service has registered">
            Programs register with <code>client.services.register(name, &#123; addr &#125;)</code>,
            or with Go's <code>naming/endpoints</code>. Each instance shows up here while it runs.
          </Empty>
        ) : (
          <Empty title="Nothing found">
            Services, addresses, zones and metadata are searched.{" "}
            <Link to={addressOf("services")}>Show all</Link>
          </Empty>
        ))}
      {list !== undefined && list.total > 0 && (
        <LongTable
          list={list}
          onFrom={setFrom}
          columns={7}
          keyOf={({ key }) => key.base64}
          head={
            <tr>
              <th>Service</th>
              <th>Address</th>
              <th>State</th>
              <th>Zone</th>
              <th class="number">Weight</th>
              <th>Lease</th>
              <th>
                <span class="hidden">Actions</span>
              </th>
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
  const { service, address, status, zone, weight, lease, key, createRevision } = instance;
  const isDraining = status === "draining";
  return (
    <>
      <td class="name">{service}</td>
      <td class="mono">{address}</td>
      <td>
        <Badge tone={TONES[status]}>{status}</Badge>
      </td>
      <td>{zone ?? <span class="muted">not said</span>}</td>
      <td class="number extra">{weight}</td>
      <td class="extra">
        <LeaseLeft lease={lease} />
      </td>
      <td class="actions">
        <Act
          label={isDraining ? "Put back" : "Drain"}
          title={
            isDraining ? `Put ${address} back into ${service}?` : `Drain ${address} of ${service}?`
          }
          action={{
            kind: "set-status",
            key: key.base64,
            createRevision,
            status: isDraining ? "up" : "draining",
          }}
        >
          {isDraining
            ? "Callers send it requests again."
            : "Callers that have another instance send it no new requests. It stays registered until its program ends."}
        </Act>
      </td>
    </>
  );
}
