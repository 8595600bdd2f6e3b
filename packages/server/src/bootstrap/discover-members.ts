import { lookup, resolveSrv } from "node:dns/promises";
import type { Clock } from "@conclave/base";
import type { InitialMember } from "../config/initial-cluster.ts";
import type { ServerConfig, SrvDiscovery } from "../config/options.ts";
import { ConfigError, type EndpointUrl, parseEndpointUrl } from "../config/values.ts";
import type { Logger } from "../observe/logger.ts";

/** How long a member waits for records that list it and another member. They may be created while it starts. */
const DISCOVERY_TIMEOUT_MS = 60_000;
const RETRY_MS = 500;
/** See {@link membersInDns}. */
const LOOKUP_TIMEOUT_MS = 2_000;
const SETTING = "discoverySrv";

/** The DNS queries that discovery uses. */
export interface Dns {
  /** @returns the targets of a service; empty if there are no records or the query fails */
  members(service: string): Promise<readonly { readonly name: string; readonly port: number }[]>;
  /** @returns an empty list if the host has no address yet */
  addresses(host: string): Promise<readonly string[]>;
}

const systemDns: Dns = {
  members: (service) => resolveSrv(service).catch(() => []),
  addresses: async (host) => {
    const found = await lookup(host, { all: true }).catch(() => []);
    return found.map(({ address }) => address);
  },
};

/**
 * Discovers the members of a new cluster as etcd does, from the SRV records `_etcd-server-ssl._tcp` (https) and `_etcd-server._tcp` (http). A
 * member recognizes its own record by the host and port that it advertises, or by their address.
 * A member that finds only itself waits for more records. Otherwise the others could form a second cluster without it.
 * @throws ConfigError that describes what is missing
 */
export async function discoverMembers(
  config: ServerConfig & { readonly discovery: SrvDiscovery },
  clock: Clock,
  logger: Logger,
  signal?: AbortSignal,
  dns: Dns = systemDns,
): Promise<readonly InitialMember[]> {
  const deadlineMs = clock.nowMs() + DISCOVERY_TIMEOUT_MS;
  for (let isFirst = true; ; isFirst = false) {
    const found = await membersNow(config, dns);
    if (typeof found !== "string") {
      const members = found.map(({ name, peerUrls }) => `${name}=${peerUrls[0]?.text}`).join();
      logger.info("found the members of the cluster in DNS", { members });
      return found;
    }
    if (clock.nowMs() >= deadlineMs) throw new ConfigError(SETTING, found);
    signal?.throwIfAborted();
    if (isFirst) logger.warn("waiting for DNS records of the members", { problem: found });
    await new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
  }
}

/**
 * Looks the members up once, for a member that has data, and whose own record may be missing.
 * @returns none if that fails or is slow
 */
export async function membersInDns(
  config: ServerConfig & { readonly discovery: SrvDiscovery },
  clock: Clock,
  dns: Dns = systemDns,
): Promise<readonly InitialMember[]> {
  const late = Promise.withResolvers<null>();
  const timer = clock.setTimer(LOOKUP_TIMEOUT_MS, () => late.resolve(null));
  const found = await Promise.race([recordsNow(config, dns).catch(() => null), late.promise]);
  timer.cancel();
  return found === null ? [] : membersOf(found, config.name);
}

interface Records {
  readonly urls: readonly EndpointUrl[];
  /** The one of `urls` that belongs to this member. */
  readonly own: EndpointUrl | undefined;
}

function servicesOf({ domain, suffix }: SrvDiscovery): Readonly<Record<"https" | "http", string>> {
  return {
    https: `_etcd-server-ssl${suffix}._tcp.${domain}`,
    http: `_etcd-server${suffix}._tcp.${domain}`,
  };
}

async function recordsNow(
  { discovery, initialAdvertisePeerUrls }: ServerConfig & { discovery: SrvDiscovery },
  dns: Dns,
): Promise<Records> {
  const urls: EndpointUrl[] = [];
  for (const [scheme, service] of Object.entries(servicesOf(discovery))) {
    for (const { name: host, port } of await dns.members(service)) {
      urls.push(parseEndpointUrl(`${scheme}://${host.replace(/\.$/, "")}:${port}`, SETTING));
    }
  }
  const own = urls.length === 0 ? undefined : await ownAmong(urls, initialAdvertisePeerUrls, dns);
  return { urls, own };
}

/** @returns the founders, or why the records are incomplete */
async function membersNow(
  config: ServerConfig & { discovery: SrvDiscovery },
  dns: Dns,
): Promise<readonly InitialMember[] | string> {
  const { name, discovery, initialAdvertisePeerUrls } = config;
  const { urls, own } = await recordsNow(config, dns);
  const names = Object.values(servicesOf(discovery)).join(" or ");
  if (urls.length === 0) return `names a domain without SRV records for ${names}`;
  const all = urls.map(({ text }) => text).join();
  if (own === undefined) {
    const advertised = initialAdvertisePeerUrls.map(({ text }) => text).join();
    return `names a domain whose records list ${all}, but this member advertises ${advertised}; correct the records or the advertised URL`;
  }
  if (urls.length === 1) return `names a domain whose records list no member but this one, ${all}`;
  return membersOf({ urls, own }, name);
}

function membersOf({ urls, own }: Records, name: string): readonly InitialMember[] {
  return urls
    .map((url) => ({ name: url === own ? name : nameOf(url, name, urls), peerUrls: [url] }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The record of this member. */
async function ownAmong(
  urls: readonly EndpointUrl[],
  advertised: readonly EndpointUrl[],
  dns: Dns,
): Promise<EndpointUrl | undefined> {
  const same = urls.find(({ text }) => advertised.some((own) => own.text === text));
  if (same !== undefined) return same;
  const placesOf = async ({ scheme, host, port }: EndpointUrl): Promise<readonly string[]> =>
    (await dns.addresses(host)).map((address) => `${scheme}://${address}:${port}`);
  const own = (await Promise.all(advertised.map(placesOf))).flat();
  const places = await Promise.all(urls.map(placesOf));
  return urls.find((_, at) => places[at]?.some((place) => own.includes(place)));
}

/** A provisional name for another member until it publishes its own: its host, without the domain if that is unique. */
function nameOf(url: EndpointUrl, own: string, urls: readonly EndpointUrl[]): string {
  const labelOf = ({ host }: EndpointUrl): string => host.split(".")[0] ?? host;
  const label = labelOf(url);
  const isTaken = label === own || urls.some((other) => other !== url && labelOf(other) === label);
  return isTaken ? `${url.host}:${url.port}` : label;
}
