/** Warnings about registrations that succeed, but probably do not do what was intended. */
import { isIPv4 } from "node:net";
import { parseAddress } from "./address.ts";

/** The keys that Traefik reads as configuration, with its default root key in any namespace. */
export const TRAEFIK_SECTION = /(^|\/)traefik\/(http|tcp|udp|tls)/i;

export function warn(message: string): void {
  process.emitWarning(message, { code: "CONCLAVE_REGISTRATION" });
}

export function warnOfMistakes(service: string, addr: string): void {
  const [name, quoted] = [JSON.stringify(service), JSON.stringify(addr)];
  if (service !== service.trim()) {
    warn(`the service name ${name} starts or ends with white space, which is a part of the name`);
  }
  if (TRAEFIK_SECTION.test(service)) {
    warn(`Traefik takes the keys of ${name} for its configuration; use another service name`);
  }
  const host = parseAddress(addr)?.host ?? "";
  if (host === "0.0.0.0" || host === "::" || /^(::)?:\d+$/.test(addr)) {
    const remedy = "register an address of this machine instead of the one that it listens on";
    warn(`other machines cannot reach ${name} at the wildcard address ${quoted}; ${remedy}`);
  } else if (isIPv4(host) && !addr.split(/[/@:]/).includes(host)) {
    warn(
      `the address ${quoted} of ${name} means ${host}; write four decimal numbers without leading zeros`,
    );
  }
}
