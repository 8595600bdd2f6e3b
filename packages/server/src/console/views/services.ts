import type { ByteString } from "@conclave/base";
import type { Instance, InstanceDetail, Rows, ServiceRow, Summary } from "@conclave/console";
import { combinedListings, metaTextOf } from "@conclave/wire";
import type { Registered } from "../feed/queue-feed.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { nameOfKey } from "./key-name.ts";
import { rowsOf, SUMMARY_ROWS_MAX, searchedIn } from "./rows.ts";

/** Zones in the row of a service. Count. */
const ZONES_MAX = 8;

/** A service is listed if one of its instances matches the search. Those with unhealthy instances come first. */
export function readServices(context: ViewContext, query: URLSearchParams): Rows<ServiceRow> {
  const isFound = matcherOf(query);
  const found = [...servicesOf(context)]
    .filter(([, instances]) => instances.some(isFound))
    .sort(([, a], [, b]) => Number(b.some(isUnhealthy)) - Number(a.some(isUnhealthy)));
  return rowsOf(context, found, query, serviceRowOf);
}

function serviceRowOf([name, instances]: readonly [string, readonly Registered[]]): ServiceRow {
  const counts = { up: 0, draining: 0, unhealthy: 0 };
  for (const { endpoint } of instances) counts[endpoint.status] += 1;
  const zones = new Set(instances.flatMap(({ endpoint }) => endpoint.zone ?? []));
  return { name, ...counts, zones: [...zones].sort().slice(0, ZONES_MAX) };
}

/** Those without an instance that is up come first, and then those with an unhealthy one. */
export function summarizeServices(context: ViewContext): Summary<ServiceRow> {
  return context.feed.cached(`service summary ${context.rights}`, () => {
    const all = [...servicesOf(context)].map(serviceRowOf);
    all.sort((a, b) => Number(a.up > 0) - Number(b.up > 0) || b.unhealthy - a.unhealthy);
    const lacking = all.filter(({ up }) => up === 0).length;
    return { total: all.length, lacking, rows: all.slice(0, SUMMARY_ROWS_MAX) };
  });
}

export function readInstances(context: ViewContext, query: URLSearchParams): Rows<Instance> {
  const instances = servicesOf(context).get(query.get("name") ?? "") ?? [];
  const found = instances.filter(matcherOf(query));
  return rowsOf(context, found, query, (registered) => instanceOf(context, registered));
}

export function readInstance(context: ViewContext, query: URLSearchParams): InstanceDetail | null {
  if (!context.feed.isComplete) return null;
  const key = Buffer.from(query.get("key") ?? "", "base64").toString();
  const all = [...servicesOf(context).values()].flat();
  const registered = all.find(({ endpoint }) => endpoint.key === key);
  if (registered === undefined) return { instance: null, meta: null };
  const { meta } = registered.endpoint;
  const instance = instanceOf(context, registered);
  return {
    instance,
    meta: meta === null ? null : metaTextOf(registered.kv.text, registered.isRegistered),
  };
}

export function unhealthyInstances(context: ViewContext): number {
  let count = 0;
  for (const instances of servicesOf(context).values())
    count += instances.filter(isUnhealthy).length;
  return count;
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
    const readable: Registered[] = [];
    for (const [key, registered] of feed.instances)
      if (mayRead(one(key))) readable.push(registered);
    for (const registered of combinedListings(readable)) {
      if (registered.service === "") continue;
      const instances = services.getOrInsertComputed(registered.service, () => []);
      instances.push(registered);
    }
    return services;
  });
}

function instanceOf({ leaseTimes }: ViewContext, registered: Registered): Instance {
  const { service, endpoint, kv, isRegistered, problem } = registered;
  const { addr: address, status, weight, zone } = endpoint;
  const sinceMs = Date.parse(problem?.since ?? "");
  return {
    service,
    key: nameOfKey(isRegistered ? kv.key : Buffer.from(endpoint.key)),
    createRevision: isRegistered ? kv.createRevision : null,
    address,
    status,
    weight,
    zone,
    lease: leaseTimes.of(kv.leaseId),
    problem: problem && { reason: problem.reason, sinceMs: Number.isNaN(sinceMs) ? null : sinceMs },
  };
}

const one = (key: ByteString) => ({ key, isSingle: true, end: null });
