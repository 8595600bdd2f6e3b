import { isIP } from "node:net";
import { isLoopback } from "../../config/addresses.ts";
import { parseList } from "../../config/typed-values.ts";
import { UsageError } from "../usage.ts";

/** An argument of `conclave init`. */
export interface PlannedMember {
  readonly name: string;
  /** The member's address, then further names for its certificate. IPv6 addresses have no brackets. */
  readonly hosts: readonly [string, ...string[]];
}

/** A name is also that of a folder, beside the folder `ca`. */
const NAME = /^(?!ca$)[a-z0-9][\w-]{0,62}$/i;
/** A final label that is a number shows a mistyped IPv4 address. */
const HOST_NAME = /^([a-z0-9][\w-]{0,62}\.)*(?!(\d+|0x[\da-f]*)$)[a-z0-9][\w-]{0,62}$/;

/** Parses `NAME=HOST[,HOST...]` arguments. @throws UsageError */
export function parseMembers(args: readonly string[]): readonly PlannedMember[] {
  const members = args.map(parseMember);
  const addresses = members.map(({ hosts }) => hosts[0]);
  // Some file systems ignore case.
  for (const values of [members.map(({ name }) => name.toLowerCase()), addresses]) {
    const repeated = values.find((value, at) => values.indexOf(value) !== at);
    if (repeated === undefined) continue;
    throw new UsageError(`${repeated} is given twice; each member needs its own name and machine`);
  }
  const { length } = members;
  if (length % 2 === 0) {
    throw new UsageError(
      `${length} members tolerate no more failures than ${length - 1}; give an odd number, usually 3 or 5`,
    );
  }
  const local = addresses.find(isLoopback);
  if (local === undefined || length === 1) return members;
  throw new UsageError(`the other members cannot reach ${local}; give the machine's own address`);
}

function parseMember(arg: string): PlannedMember {
  const [name = "", list = ""] = arg.split(/=(.*)/s);
  const [address, ...others] = parseList(list).map(parseHost);
  if (address === undefined) {
    throw new UsageError(
      `${JSON.stringify(arg)} must have the form NAME=HOST, such as m1=10.0.0.1`,
    );
  }
  if (NAME.test(name)) return { name, hosts: [address, ...others] };
  throw new UsageError(
    `${JSON.stringify(name)} cannot name a member; use up to 63 letters, digits, - and _, and not the name ca`,
  );
}

/** Returns the canonical form, so that two spellings of an address are recognized as equal. */
function parseHost(text: string): string {
  const url = `https://[${text.replace(/^\[(.*)\]$/, "$1")}]`;
  const host = URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : text.toLowerCase();
  if ((isIP(host) !== 0 || HOST_NAME.test(host)) && !/^(0\.0\.0\.0|::)$|%/.test(host)) return host;
  throw new UsageError(
    `${JSON.stringify(text)} must be a machine's host name or IP address, without a scheme, port or zone`,
  );
}

export function urlOf({ hosts: [host] }: Pick<PlannedMember, "hosts">, port: number): string {
  return `https://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}
