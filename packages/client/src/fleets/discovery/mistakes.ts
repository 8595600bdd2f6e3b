/** Finds the registrations that can be stored, but would not do what was intended. */
import { isIPv4 } from "node:net";
import { warn } from "../../support/errors/warn.ts";
import { parseAddress } from "./address.ts";

/** The keys that Traefik reads as configuration, with its default root key in any namespace. */
export const TRAEFIK_SECTION = /(^|\/)traefik\/(http|tcp|udp|tls)/i;

/** Only warns of what is correct in some deployments. @throws TypeError */
export function checkForMistakes(service: string, addr: string): void {
  checkIsReachable(service, addr);
  const [name, quoted] = [JSON.stringify(service), JSON.stringify(addr)];
  if (service !== service.trim()) {
    warn(
      "CONCLAVE_REGISTRATION",
      `the service name ${name} starts or ends with white space, which is a part of the name`,
    );
  }
  if (TRAEFIK_SECTION.test(service)) {
    warn(
      "CONCLAVE_REGISTRATION",
      `Traefik takes the keys of ${name} for its configuration; use another service name`,
    );
  }
  if (isMalformed(addr)) {
    warn("CONCLAVE_REGISTRATION", `fetch cannot call ${name} at ${quoted}; ${HOST_AND_PORT}`);
  }
}

const HOST_AND_PORT = 'write HOST:PORT, with brackets around an IPv6 address, as in "[::1]:8080"';

function checkIsReachable(service: string, addr: string): void {
  const refuse = (why: string): never => {
    const [name, quoted] = [JSON.stringify(service), JSON.stringify(addr)];
    throw new TypeError(`callers cannot reach ${name} at ${quoted}, ${why}`);
  };
  const host = parseAddress(addr)?.host ?? "";
  if (host === "0.0.0.0" || host === "::" || /^(::)?:\d+$/.test(addr))
    refuse("which is a wildcard; register an address of this machine");
  if (isIPv4(host) && !addr.split(/[/@:?#]/).includes(host))
    refuse(`which means ${host}; write four decimal numbers without leading zeros`);
  if (/(^|\/\/)(undefined|null)(:|$)|:(0|undefined|null|NaN)$/.test(addr))
    refuse(`which lacks its host or its port; ${HOST_AND_PORT}`);
}

/** Other schemes have forms of their own. */
function isMalformed(addr: string): boolean {
  if (/^(?!https?:)[a-z][\w+.-]*:\/|^unix/i.test(addr)) return false;
  return !URL.canParse(addr.includes("://") ? addr : `http://${addr}`);
}
