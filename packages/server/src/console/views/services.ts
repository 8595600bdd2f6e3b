import type { ByteString } from "@conclave/base";
import { decodeEndpoint, type Endpoint, type KeyValue, serviceOf } from "@conclave/client/internal";
import type { Instance, InstanceDetail, Rows, ServiceRow } from "@conclave/console";
import type { ViewContext } from "../feed/view-context.ts";
import { nameOfKey } from "./key-name.ts";
import { rowsOf, searchedIn } from "./rows.ts";

/** Zones in the row of a service. Count. */
const ZONES_MAX = 8;

interface Registered {
  readonly service: string;
  readonly endpoint: Endpoint;
  readonly kv: KeyValue;
}

/** A service is listed if one of its instances matches the search. Those with unhealthy instances come first. */
export function readServices(context: ViewContext, query: URLSearchParams): Rows<ServiceRow> {
  const isFound = matcherOf(query);
  const found = [...servicesOf(context)]
    .filter(([, instances]) => instances.some(isFound))
    .sort(([, a], [, b]) => Number(b.some(isUnhealthy)) - Number(a.some(isUnhealthy)));
  return rowsOf(context, found, query, ([name, instances]) => {
    const counts = { up: 0, draining: 0, unhealthy: 0 };
    for (const { endpoint } of instances) counts[endpoint.status] += 1;
    const zones = new Set(instances.flatMap(({ endpoint }) => endpoint.zone ?? []));
    return { name, ...counts, zones: [...zones].sort().slice(0, ZONES_MAX) };
  });
}

export function readInstances(context: ViewContext, query: URLSearchParams): Rows<Instance> {
  const instances = servicesOf(context).get(query.get("name") ?? "") ?? [];
  const found = instances.filter(matcherOf(query));
  return rowsOf(context, found, query, (registered) => instanceOf(context, registered));
}

export function readInstance(context: ViewContext, query: URLSearchParams): InstanceDetail | null {
  if (!context.feed.isComplete) return null;
  const key = Buffer.from(query.get("key") ?? "", "base64").toString("latin1") as ByteString;
  const kv = context.feed.registrations.get(key);
  const registered = kv !== undefined && context.mayRead(one(key)) ? registeredIn(kv) : null;
  if (registered === null) return { instance: null, meta: null };
  const { meta } = registered.endpoint;
  const instance = instanceOf(context, registered);
  return { instance, meta: meta === null ? null : JSON.stringify(meta) };
}

export function unhealthyInstances(context: ViewContext): number {
  return [...servicesOf(context).values()].flat().filter(isUnhealthy).length;
}

const isUnhealthy = ({ endpoint }: Registered): boolean => endpoint.status === "unhealthy";

function matcherOf(query: URLSearchParams): (registered: Registered) => boolean {
  const searched = searchedIn(query);
  return ({ kv }) =>
    searched === "" || `${kv.keyText}\n${kv.text}`.toLowerCase().includes(searched);
}

/** The instances that the user may read, by service, in key order. */
function servicesOf({ feed, rights, mayRead }: ViewContext): ReadonlyMap<string, Registered[]> {
  return feed.cached(`services ${rights}`, () => {
    const services = new Map<string, Registered[]>();
    for (const key of [...feed.registrations.keys()].sort()) {
      const registered = mayRead(one(key)) ? decoded(feed.registrations.get(key)!) : null;
      if (registered === null || registered.service === "") continue;
      const instances = services.get(registered.service) ?? [];
      instances.push(registered);
      services.set(registered.service, instances);
    }
    return services;
  });
}

const known = new WeakMap<KeyValue, Registered | null>();

/** Cached, because the list is rebuilt whenever any lock changes. */
function decoded(kv: KeyValue): Registered | null {
  if (!known.has(kv)) known.set(kv, registeredIn(kv));
  return known.get(kv) ?? null;
}

function instanceOf({ leaseTimes }: ViewContext, { service, endpoint, kv }: Registered): Instance {
  const { addr: address, status, weight, zone } = endpoint;
  const { key, createRevision, leaseId } = kv;
  const lease = leaseTimes.of(leaseId);
  return { service, key: nameOfKey(key), createRevision, address, status, weight, zone, lease };
}

const one = (key: ByteString) => ({ key, isSingle: true, end: null });

/** Null if the value is not a valid registration. */
function registeredIn(kv: KeyValue): Registered | null {
  try {
    const endpoint = decodeEndpoint(kv);
    return { service: serviceOf(endpoint), endpoint, kv };
  } catch {
    return null;
  }
}
