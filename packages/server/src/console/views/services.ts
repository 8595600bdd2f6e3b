import type { ByteString } from "@conclave/base";
import { decodeEndpoint, type Endpoint, type KeyValue, serviceOf } from "@conclave/client/internal";
import type { Instance, Rows } from "@conclave/console";
import type { ViewContext } from "../feed/view-context.ts";
import { nameOfKey } from "./key-name.ts";
import { rowsOf } from "./rows.ts";

interface Registered {
  readonly service: string;
  readonly endpoint: Endpoint;
  readonly kv: KeyValue;
}

/** Instances by service and address; those that the parameter `q` leaves. */
export function readServices(context: ViewContext, query: URLSearchParams): Rows<Instance> {
  const searched = (query.get("q") ?? "").trim().toLowerCase();
  const found: Registered[] = [];
  for (const [key, kv] of context.feed.registrations) {
    if (searched !== "" && !`${kv.keyText}\n${kv.text}`.toLowerCase().includes(searched)) continue;
    const registered = context.mayRead(one(key)) ? registeredIn(kv) : null;
    if (registered !== null) found.push(registered);
  }
  const order = (a: Registered, b: Registered) => (a.kv.keyText < b.kv.keyText ? -1 : 1);
  return rowsOf(context, found.sort(order), query, ({ service, endpoint, kv }) => ({
    service,
    key: nameOfKey(kv.key),
    createRevision: kv.createRevision,
    address: endpoint.addr,
    status: endpoint.status,
    weight: endpoint.weight,
    zone: endpoint.zone,
    lease: context.leaseTimes.of(kv.leaseId),
  }));
}

const one = (key: ByteString) => ({ key, isSingle: true, end: null });

/** Null: the value only looks like one. */
function registeredIn(kv: KeyValue): Registered | null {
  try {
    const endpoint = decodeEndpoint(kv);
    return { service: serviceOf(endpoint), endpoint, kv };
  } catch {
    return null;
  }
}
