import { createHash } from "node:crypto";
import { checkSetting, type EndpointUrl, parseEndpointUrl } from "./values.ts";

/** One member of the cluster that is being bootstrapped. */
export interface InitialMember {
  readonly name: string;
  /** Sorted by text, as etcd sorts them before comparing and hashing. */
  readonly peerUrls: readonly EndpointUrl[];
}

const SETTING = "initialCluster";

/**
 * Reads `name=url,name=url,…`; a member with several peer URLs is named once for each.
 * @returns members sorted by name
 * @throws ConfigError
 */
export function parseInitialCluster(text: string): InitialMember[] {
  const urlsByName = new Map<string, EndpointUrl[]>();
  const nameByUrl = new Map<string, string>();
  for (const part of text.split(",").map((piece) => piece.trim())) {
    if (part === "") continue;
    const equals = part.indexOf("=");
    checkSetting(
      equals > 0,
      SETTING,
      `must have the form name=url,…; received ${JSON.stringify(part)}`,
    );
    const name = part.slice(0, equals);
    const url = parseEndpointUrl(part.slice(equals + 1), SETTING);
    checkSetting(!nameByUrl.has(url.text), SETTING, `names ${url.text} twice`);
    nameByUrl.set(url.text, name);
    urlsByName.getOrInsertComputed(name, () => []).push(url);
  }
  checkSetting(urlsByName.size > 0, SETTING, "must name at least one member");
  return [...urlsByName]
    .map(([name, peerUrls]) => ({ name, peerUrls: sortedByText(peerUrls) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Checks that a member without data is listed in the initial cluster with exactly the URLs that it advertises. Its ID is hashed from them, and
 * the other members connect to them. A member with data may have moved since.
 * @throws ConfigError
 */
export function checkOwnPlace({
  initialMembers,
  name,
  initialAdvertisePeerUrls: advertisedPeerUrls,
}: {
  readonly initialMembers: readonly InitialMember[];
  readonly name: string;
  readonly initialAdvertisePeerUrls: readonly EndpointUrl[];
}): void {
  const own = initialMembers.find((member) => member.name === name);
  checkSetting(
    own !== undefined,
    SETTING,
    `does not contain this member's name ${JSON.stringify(name)}`,
  );
  const listed = textsOf(own.peerUrls);
  const advertised = textsOf(sortedByText(advertisedPeerUrls));
  checkSetting(
    listed === advertised,
    SETTING,
    `lists ${name} at ${listed}, but this member advertises ${advertised}; make the peer URLs equal`,
  );
}

function sortedByText(urls: readonly EndpointUrl[]): EndpointUrl[] {
  return [...urls].sort((a, b) => (a.text < b.text ? -1 : 1));
}

function textsOf(urls: readonly EndpointUrl[]): string {
  return urls.map((url) => url.text).join(",");
}

/**
 * The ID that etcd gives a member of a new cluster: the first eight bytes of the SHA-1 of its sorted peer URLs and the cluster token,
 * concatenated. Every member computes all IDs from the same flags, without communication.
 */
export function memberIdOf(peerUrls: readonly string[], clusterToken: string): bigint {
  return sha1Prefix(Buffer.from([...peerUrls].sort().join("") + clusterToken, "utf8"));
}

/** The id etcd gives a cluster: the first eight bytes of SHA-1 over its sorted member ids. */
export function clusterIdOf(memberIds: readonly bigint[]): bigint {
  const sorted = [...memberIds].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const bytes = Buffer.alloc(8 * sorted.length);
  for (const [position, id] of sorted.entries()) bytes.writeBigUInt64BE(id, 8 * position);
  return sha1Prefix(bytes);
}

/** An id as etcd's tools print it. */
export function idText(id: bigint): string {
  return id.toString(16);
}

function sha1Prefix(bytes: Uint8Array): bigint {
  return createHash("sha1").update(bytes).digest().readBigUInt64BE(0);
}
