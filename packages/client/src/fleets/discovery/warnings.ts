/** Warnings about registrations that succeed, but probably do not do what was intended. */
import { isIPv4 } from "node:net";
import { warn } from "../../support/errors/warn.ts";
import { parseAddress } from "./address.ts";

/** The keys that Traefik reads as configuration, with its default root key in any namespace. */
export const TRAEFIK_SECTION = /(^|\/)traefik\/(http|tcp|udp|tls)/i;

export function warnOfMistakes(service: string, addr: string): void {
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
  const host = parseAddress(addr)?.host ?? "";
  if (host === "0.0.0.0" || host === "::" || /^(::)?:\d+$/.test(addr)) {
    const remedy = "register an address of this machine instead of the one that it listens on";
    warn(
      "CONCLAVE_REGISTRATION",
      `other machines cannot reach ${name} at the wildcard address ${quoted}; ${remedy}`,
    );
  } else if (isIPv4(host) && !addr.split(/[/@:]/).includes(host)) {
    warn(
      "CONCLAVE_REGISTRATION",
      `the address ${quoted} of ${name} means ${host}; write four decimal numbers without leading zeros`,
    );
  } else if (isMalformed(addr)) {
    const remedy = 'write HOST:PORT, with brackets around an IPv6 address, as in "[::1]:8080"';
    warn("CONCLAVE_REGISTRATION", `${name} cannot be called at the address ${quoted}; ${remedy}`);
  }
}

/** Warns, once for each check, about a result that counts as the opposite of what it means. */
export function warnOfHealthResult(check: object, result: unknown): void {
  const isFailedResponse = (result as Partial<Response> | null)?.ok === false;
  if (result !== undefined && !isFailedResponse) return;
  warn(
    "CONCLAVE_REGISTRATION",
    isFailedResponse
      ? "the health check returned a failed response, which counts as healthy; return response.ok"
      : "the health check returned nothing, which counts as unhealthy; return true if it succeeds",
    { owner: check },
  );
}

/** Other schemes have forms of their own. */
function isMalformed(addr: string): boolean {
  if (/^(?!https?:)[a-z][\w+.-]*:\/|^unix/i.test(addr)) return false;
  const url = addr.includes("://") ? addr : `http://${addr}`;
  return !URL.canParse(url) || /^(undefined|null)(:|$)|:0$/.test(new URL(url).host);
}
