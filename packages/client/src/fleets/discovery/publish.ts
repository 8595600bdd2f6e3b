/** The keys with which Traefik and CoreDNS find an instance. docs/reference/discovery.md describes their formats. */
import { onDemand } from "@conclave/rpc";
import type { Namespace } from "../../etcd/kv/keys.ts";
import { must, mustCount } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs } from "../../support/arguments/limits.ts";
import { warn } from "../../support/errors/warn.ts";
import { type Address, parseAddress } from "./address.ts";
import { servicePrefix } from "./endpoint.ts";
import { TRAEFIK_SECTION } from "./mistakes.ts";

/**
 * Where an instance is published, in addition to its registration. The published keys have the registration's lease, and
 * exist only while the instance is `up` and its weight is above 0. The weight must be an integer of at most 65535.
 *
 * @example
 * ```ts
 * await using _me = await client.services.register(
 *   "orders/v2",
 *   { addr: "10.0.0.5:8080" },
 *   {
 *     publish: {
 *       name: "orders-v2",
 *       traefik: { root: "edge" }, // the service orders-v2@etcd
 *       coredns: { zone: "svc.internal", path: "/dns", ttl: "10s" }, // orders-v2.svc.internal
 *     },
 *     drain: 0,
 *   },
 * );
 * ```
 */
export interface PublishOptions {
  /** The name of the service in Traefik and in DNS. Default: the registered name. */
  readonly name?: string | undefined;
  /**
   * Adds the instance to the servers of a Traefik HTTP service. `root` is Traefik's `rootKey`, to which the client's
   * namespace is not added. Its default is the namespace followed by `traefik`.
   */
  readonly traefik?: boolean | { readonly root?: string | undefined } | undefined;
  /**
   * Adds the instance to the DNS records of `<name>.<zone>`. `path` is that of CoreDNS's etcd plugin (default `"/skydns"`), to
   * which the client's namespace is not added. `ttl` is how long resolvers may cache the records (default `"5s"`).
   */
  readonly coredns?:
    | {
        readonly zone: string;
        readonly path?: string | undefined;
        readonly ttl?: Duration | undefined;
      }
    | undefined;
}

/** The keys for one program. They are written and deleted together. */
export interface Publication {
  readonly pairs: readonly {
    /** The whole key: other programs know nothing about namespaces. */
    readonly key: Uint8Array;
    /** Null if the key must not exist. */
    value(weight: number): string | null;
  }[];
  /** For Traefik, which merges services whose names differ only in case: the name, and the prefix of all services. */
  readonly caseless?: { readonly prefix: Uint8Array; readonly name: string };
}

/** Traefik applies at most one change in 2 s, unless its `providersThrottleDuration` says otherwise. */
const TRAEFIK_DRAIN_MS = 5_000;
export const TRAEFIK_SERVERS = "/loadbalancer/servers/";
const TRAEFIK_SCHEME = /^(http|https|h2c)$/;
/** Traefik reads a part of a key that has only digits as an index. */
const TRAEFIK_NAME = /^(?!\d+$)\w[\w.-]*$/;
/** RFC 2782: the weight of an SRV record has 16 bits. */
const WEIGHT_MAX = 65_535;
/** RFC 1035, 2.3.4. Characters. */
const DNS_NAME_MAX = 253;
/** A label has at most 63 characters, of which the hash in an instance's ID takes 11. */
const ID_ADDRESS_MAX = 52;
const DNS_LABEL = /^(?!-)[\w-]{1,63}(?<!-)$/;
const KEY_PATH = /^[\w-][\w.-]*(\/[\w-][\w.-]*)*$/;

/** How long the programs may still send requests to an instance after its keys were deleted. @throws RangeError */
export function publishedDrainMs({ traefik, coredns }: PublishOptions): number {
  return Math.max(
    traefik ? TRAEFIK_DRAIN_MS : 0,
    coredns ? (ttlSecondsOf(coredns.ttl) + 1) * 1_000 : 0,
  );
}

/**
 * `<service>/<addr>`. Traefik would take a key such as `traefik/http://…` for configuration and stop applying changes, so that key gets a
 * second slash, which callers accept.
 * @throws TypeError
 */
export function registrationKeyOf(service: string, addr: string): string {
  const prefix = servicePrefix(service);
  const isMisread = TRAEFIK_SECTION.test(prefix + addr) && service.endsWith("traefik");
  return `${prefix}${isMisread ? "/" : ""}${addr}`;
}

/** A weight that is not an integer would make Traefik ignore all further changes of its configuration. @throws RangeError */
export function checkPublishedWeight({ traefik, coredns }: PublishOptions, weight = 1): void {
  if (!traefik && !coredns) return;
  const isValid = Number.isInteger(weight) && weight <= WEIGHT_MAX;
  const expected = `an integer up to ${WEIGHT_MAX}`;
  mustCount(isValid, "the weight of a published instance", expected, weight);
}

/** @throws TypeError or RangeError for anything that the programs would misread */
export function publicationsOf(
  namespace: Namespace,
  service: string,
  addr: string,
  { name = service, traefik, coredns }: PublishOptions,
): readonly Publication[] {
  if (!traefik && !coredns) return [];
  const address = parseAddress(addr);
  const expected = 'a host and a port, such as "10.0.0.5:8080" or "https://10.0.0.5:8443"';
  must(address !== null && !address.hasMore, "the address of a published instance", expected, addr);
  // The hash tells apart instances whose addresses look alike, or that are registered under other names or namespaces.
  const hash = onDemand.crypto.createHash("sha256").update(namespace.keyOf(`${service}/${addr}`));
  const readable = address.authority.replace(/[^a-z\d]+/g, "-").replace(/^-/, "");
  const id = `${readable.slice(0, ID_ADDRESS_MAX)}-${hash.digest("hex").slice(0, 10)}`;
  const target = { name, id, address };
  return [
    ...(traefik ? forTraefik(namespace, target, traefik === true ? {} : traefik) : []),
    ...(coredns ? [forCoreDns(target, coredns)] : []),
  ];
}

interface Target {
  readonly name: string;
  /** One DNS label. */
  readonly id: string;
  readonly address: Address;
}

function forTraefik(
  namespace: Namespace,
  { name, id, address: { scheme, authority } }: Target,
  { root }: { readonly root?: string | undefined },
): readonly Publication[] {
  const characters = 'letters, digits, "-", "_" and ".", and not a number';
  mustMatch(name, TRAEFIK_NAME, "a name published to Traefik", characters);
  mustMatch(scheme, TRAEFIK_SCHEME, "a scheme published to Traefik", "http, https or h2c");
  if (root !== undefined)
    mustMatch(root, KEY_PATH, "Traefik's root key", 'a path such as "prod/traefik"');
  const rootKey = Buffer.from(root ?? namespace.keyOf("traefik"));
  if (rootKey.toString().startsWith("/")) {
    const problem = `Traefik cannot read keys that start with a slash, such as "${rootKey}"`;
    warn(
      "CONCLAVE_REGISTRATION",
      `${authority} is not published to Traefik: ${problem}; set another root key`,
    );
    return [];
  }
  const prefix = Buffer.concat([rootKey, Buffer.from("/http/services/")]);
  const keyOf = (field: string): Uint8Array =>
    Buffer.concat([prefix, Buffer.from(`${name}${TRAEFIK_SERVERS}${id}/${field}`)]);
  const pairs = [
    { key: keyOf("url"), value: () => `${scheme}://${authority}` },
    // 1 is the default, and Traefik 2 rejects its whole configuration if it finds this key.
    { key: keyOf("weight"), value: (weight: number) => (weight === 1 ? null : String(weight)) },
  ];
  return [{ pairs, caseless: { prefix, name } }];
}

function forCoreDns(
  { name, id, address: { host, port } }: Target,
  { zone, path = "/skydns", ttl }: NonNullable<PublishOptions["coredns"]>,
): Publication {
  const what = "a name published to CoreDNS";
  mustMatch(name, DNS_LABEL, what, 'one DNS label: at most 63 letters, digits, "_" and inner "-"');
  must(!/^any$/i.test(name), what, 'other than "any", which CoreDNS treats as a wildcard', name);
  const labels = typeof zone === "string" ? zone.replace(/\.$/, "").split(".") : [""];
  const isZone = labels.every((label) => DNS_LABEL.test(label));
  must(isZone, "the DNS zone", 'a domain such as "svc.internal"', zone);
  const domain = [id, name, ...labels].join(".").toLowerCase();
  const isShort = domain.length <= DNS_NAME_MAX;
  must(isShort, "the instance's DNS name", `at most ${DNS_NAME_MAX} characters`, domain);
  // CoreDNS adds a missing slash.
  const root = typeof path === "string" ? path.replace(/^\//, "") : path;
  mustMatch(root, KEY_PATH, "CoreDNS's path", 'a path such as "/skydns"');
  const seconds = ttlSecondsOf(ttl);
  const key = Buffer.from(`/${root}/${domain.split(".").reverse().join("/")}`);
  const value = (weight: number): string => JSON.stringify({ host, port, weight, ttl: seconds });
  return { pairs: [{ key, value }] };
}

/** Without a positive TTL, CoreDNS would use the lease ID as the TTL. */
function ttlSecondsOf(ttl: Duration = "5s"): number {
  const seconds = durationMs(ttl, "the DNS TTL") / 1_000;
  const isValid = Number.isInteger(seconds) && seconds >= 1 && seconds <= 3_600;
  mustCount(isValid, "the DNS TTL", "a whole number of seconds from 1s to 1h", ttl);
  return seconds;
}

function mustMatch(text: unknown, pattern: RegExp, what: string, expected: string): void {
  must(typeof text === "string" && pattern.test(text), what, expected, text);
}
