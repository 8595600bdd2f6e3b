/** `GET /discovery/prometheus`: the instances of services in the format of Prometheus's HTTP service discovery. */
import { Status } from "@conclave/base";
import { KeyValue, Namespace, parseAddress, servicePrefix } from "@conclave/client/internal";
import {
  combinedListing,
  HEALTH_PREFIX,
  isInstanceOf,
  KV,
  type Listing,
  listingOf,
} from "@conclave/wire";
import { ask, streamPairs } from "../gateway/direct-client.ts";
import { CallFailed, JSON_HEADERS } from "../gateway/errors.ts";
import {
  checkNames,
  respond,
  respondWithError,
  type TextRequest,
} from "../gateway/text-request.ts";
import type { MemberView } from "../reporting/member-view.ts";

interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** The health records of one service that are held while its instances are read. Further ones are omitted. Bytes. */
const RECORDS_BYTES_MAX = 4 * 1024 ** 2;
/** Services in one request. Count. */
const SERVICES_MAX = 100;
const LABEL = "__meta_conclave";

/**
 * Reads with the caller's credentials, so the caller needs read access to the prefix of every service that it names. The response is
 * streamed, because any amount of data may be stored under a prefix.
 */
export function answerPrometheus(member: MemberView, received: TextRequest): void {
  const { request, query, cors } = received;
  if (request.method !== "GET" && request.method !== "HEAD") {
    respond(received, 405, "Method Not Allowed\n", [["allow", "GET, HEAD"]]);
    return;
  }
  let isBegun = false;
  // Prometheus keeps its targets after an error, but would accept a list that merely ends early.
  const fail = (error: CallFailed): void =>
    isBegun ? request.abort() : respondWithError(received, error);
  const report = member.beginReport("discovery", () =>
    fail(new CallFailed(Status.INTERNAL, "internal error; see the member's log")),
  );
  const text = { ...received, report, open: member.guardCalls(report, received.open) };
  void report.run(async () => {
    try {
      const { namespace, services } = parametersOf(query);
      // The status has to be known first. These reads are linearizable, so the later ones need not
      // be.
      for (const service of services) {
        const range = new Namespace(namespace).rangeOf({ prefix: prefixOf(service) });
        await ask(request, text.open, KV.Range, { ...range, countOnly: true });
      }
      request.begin({
        status: 200,
        headers: [...JSON_HEADERS, ...cors, ["cache-control", "no-store"]],
      });
      isBegun = true;
      await writeGroups(text, namespace, services);
      request.end();
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      fail(error);
    }
  });
}

/** @throws CallFailed */
function parametersOf(query: URLSearchParams): {
  readonly namespace: string;
  readonly services: ReadonlySet<string>;
} {
  checkNames(query, ["service", "namespace"]);
  const services = new Set(query.getAll("service"));
  if (services.size === 0) throw invalid("a service is missing: add ?service=NAME");
  if (services.size > SERVICES_MAX)
    throw invalid(`a request may name at most ${SERVICES_MAX} services`);
  const [namespace = "", ...others] = query.getAll("namespace");
  if (others.length > 0) throw invalid("a request may name only one namespace");
  return { namespace, services };
}

async function writeGroups(
  text: TextRequest,
  namespace: string,
  services: ReadonlySet<string>,
): Promise<void> {
  let separator = "";
  text.request.write(Buffer.from("["));
  for (const service of services) {
    await readInstances(text, new Namespace(namespace), service, (listings) => {
      const groups = listings.flatMap(
        (listing) => targetGroupOf(namespace, service, listing) ?? [],
      );
      if (groups.length === 0) return true;
      const piece = separator + JSON.stringify(groups).slice(1, -1);
      separator = ",";
      return text.request.write(Buffer.from(piece));
    });
  }
  text.request.write(Buffer.from("]\n"));
}

/** @param onListings returns false to pause until the response has drained */
async function readInstances(
  { request, open }: TextRequest,
  namespace: Namespace,
  service: string,
  onListings: (listings: readonly Listing[]) => boolean,
): Promise<void> {
  const read = (prefix: string, onPiece: (listings: Listing[]) => boolean): Promise<void> =>
    streamPairs(request, open, { ...namespace.rangeOf({ prefix }), serializable: true }, (kvs) => {
      const pairs = kvs.map((kv) => new KeyValue(namespace, kv));
      const listings = pairs.flatMap(({ keyText, text }) => listingOf(keyText, text) ?? []);
      return onPiece(listings.filter(({ endpoint }) => isInstanceOf(service, endpoint)));
    });
  const records = new Map<string, Listing>();
  let recordsBytes = 0;
  await read(HEALTH_PREFIX + prefixOf(service), (listings) => {
    for (const listing of listings.filter(({ isRegistered }) => !isRegistered)) {
      recordsBytes += JSON.stringify(listing).length;
      if (recordsBytes <= RECORDS_BYTES_MAX) records.set(listing.endpoint.key, listing);
    }
    return true;
  }).catch((error: CallFailed) => {
    if (error.code !== Status.PERMISSION_DENIED) throw error; // Access to the records is optional.
  });
  const withRecord = (listing: Listing): Listing => {
    const record = records.get(listing.endpoint.key);
    records.delete(listing.endpoint.key);
    return combinedListing(listing, record);
  };
  await read(prefixOf(service), (listings) =>
    onListings(listings.filter(({ isRegistered }) => isRegistered).map(withRecord)),
  );
  onListings([...records.values()]);
}

/** @returns null if the address has no host and port to scrape */
function targetGroupOf(
  namespace: string,
  service: string,
  { endpoint, problem }: Listing,
): TargetGroup | null {
  const address = parseAddress(endpoint.addr);
  if (address === null) return null;
  const labels = {
    ...(address.scheme === "https" && { __scheme__: "https" }),
    [`${LABEL}_namespace`]: namespace,
    [`${LABEL}_service`]: service,
    [`${LABEL}_status`]: endpoint.status,
    [`${LABEL}_weight`]: String(endpoint.weight),
    [`${LABEL}_zone`]: endpoint.zone ?? "",
    ...(problem && {
      [`${LABEL}_health_reason`]: problem.reason,
      [`${LABEL}_health_since`]: problem.since,
    }),
    ...Object.fromEntries(metadataLabels(endpoint.meta)),
  };
  return { targets: [address.authority], labels };
}

/** One invalid label name would make Prometheus reject the whole response. The prefix keeps metadata from setting any other label. */
function metadataLabels(meta: Listing["endpoint"]["meta"]): Map<string, string> {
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
