/** `GET /discovery/prometheus`: the instances of services in the format of Prometheus's HTTP service discovery. */
import { Status } from "@conclave/base";
import {
  type Endpoint,
  instanceIn,
  KeyValue,
  Namespace,
  parseAddress,
  servicePrefix,
} from "@conclave/client/internal";
import { KV } from "@conclave/wire";
import { ask } from "../gateway/direct-client.ts";
import { CallFailed, JSON_HEADERS } from "../gateway/errors.ts";
import { checkNames, respond, respondAsync, type TextRequest } from "../gateway/text-request.ts";

interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** Keys that are read at once. Count. */
const PAGE_KEYS = 1_000;
/** Services in one request. Count. */
const SERVICES_MAX = 100;
const LABEL = "__meta_conclave";

/** Reads with the caller's credentials, so the caller needs read access to the prefix of every service that it names. */
export function answerPrometheus(text: TextRequest): void {
  const { request, query, cors } = text;
  if (request.method !== "GET" && request.method !== "HEAD") {
    respond(text, 405, "Method Not Allowed\n", [["allow", "GET, HEAD"]]);
    return;
  }
  respondAsync(text, async () => {
    checkNames(query, ["service", "namespace"]);
    const services = new Set(query.getAll("service"));
    if (services.size === 0) throw invalid("a service is missing: add ?service=NAME");
    if (services.size > SERVICES_MAX)
      throw invalid(`a request may name at most ${SERVICES_MAX} services`);
    const [namespace = "", ...others] = query.getAll("namespace");
    if (others.length > 0) throw invalid("a request may name only one namespace");
    const groups: TargetGroup[] = [];
    for (const service of services) {
      for await (const endpoint of instancesOf(text, namespace, service)) {
        const group = targetGroupOf(namespace, service, endpoint);
        if (group !== null) groups.push(group);
      }
    }
    const headers = [...JSON_HEADERS, ...cors, ["cache-control", "no-store"] as const];
    request.answer({ status: 200, headers, body: `${JSON.stringify(groups)}\n` });
  });
}

async function* instancesOf(
  { request, open }: TextRequest,
  prefix: string,
  service: string,
): AsyncGenerator<Endpoint> {
  const namespace = new Namespace(prefix);
  let range = {
    ...namespace.rangeOf({ prefix: prefixOf(service) }),
    limit: PAGE_KEYS,
    revision: 0,
  };
  for (;;) {
    const { header, kvs, more } = await ask(request, open, KV.Range, range);
    for (const kv of kvs) {
      const endpoint = instanceIn(new KeyValue(namespace, kv), service);
      if (endpoint !== null) yield endpoint;
    }
    if (!more) return;
    const key = Buffer.concat([kvs.at(-1)!.key, Buffer.of(0)]);
    range = { ...range, key, revision: range.revision || header!.revision };
  }
}

/** @returns null if the address has no host and port to scrape */
function targetGroupOf(namespace: string, service: string, endpoint: Endpoint): TargetGroup | null {
  const address = parseAddress(endpoint.addr);
  if (address === null) return null;
  const labels = {
    ...(address.scheme === "https" && { __scheme__: "https" }),
    [`${LABEL}_namespace`]: namespace,
    [`${LABEL}_service`]: service,
    [`${LABEL}_status`]: endpoint.status,
    [`${LABEL}_weight`]: String(endpoint.weight),
    [`${LABEL}_zone`]: endpoint.zone ?? "",
    ...Object.fromEntries(metadataLabels(endpoint.meta)),
  };
  return { targets: [address.authority], labels };
}

/** One invalid label name would make Prometheus reject the whole response. The prefix keeps metadata from setting any other label. */
function metadataLabels(meta: Endpoint["meta"]): Map<string, string> {
  const textOf = (value: unknown): string =>
    typeof value === "string" ? value : JSON.stringify(value);
  if (meta === null) return new Map();
  if (typeof meta !== "object" || Array.isArray(meta))
    return new Map([[`${LABEL}_metadata`, textOf(meta)]]);
  const labels = new Map<string, string>();
  for (const [name, value] of Object.entries(meta)) {
    const validName = name.replace(/\W/gu, "_");
    const label = `${LABEL}_metadata_${validName}`;
    if (validName === name || !labels.has(label)) labels.set(label, textOf(value));
  }
  return labels;
}

function prefixOf(service: string): string {
  try {
    return servicePrefix(service);
  } catch (error) {
    throw invalid((error as Error).message);
  }
}

const invalid = (message: string): CallFailed => new CallFailed(Status.INVALID_ARGUMENT, message);
