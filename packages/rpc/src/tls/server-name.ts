import { isIP } from "node:net";
import type { ConnectionOptions, checkServerIdentity } from "node:tls";
import { onDemand } from "../on-demand.ts";

/**
 * The options that verify a server's certificate against `name`. An IP address is not sent as the
 * server name, which RFC 6066 3 forbids and Node refuses.
 */
export function verifyingName(
  name: string,
  check: typeof checkServerIdentity = onDemand.tls.checkServerIdentity,
): Pick<ConnectionOptions, "servername" | "checkServerIdentity"> {
  if (isIP(name) === 0) return { servername: name };
  return { servername: "", checkServerIdentity: (_, certificate) => check(name, certificate) };
}
