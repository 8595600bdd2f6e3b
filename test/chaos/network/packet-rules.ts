/** The source or destination of a packet: a member's name, or {@link CLIENTS}. */
export type Host = string;

/** The host of all clients. */
export const CLIENTS: Host = "clients";

/** A fault of the packets from one host to another. */
export type Impairment =
  | { readonly kind: "cut"; readonly from: Host; readonly to: Host }
  /** Drops a `share` of the packets, from 0 to 1. */
  | { readonly kind: "loss"; readonly from: Host; readonly to: Host; readonly share: number }
  /** Drops the packets that exceed a rate. */
  | {
      readonly kind: "throttle";
      readonly from: Host;
      readonly to: Host;
      readonly bytesPerSecond: number;
    }
  /** Answers each packet with a TCP reset. */
  | { readonly kind: "reset"; readonly from: Host; readonly to: Host };

const PER_MILLE = 1_000;

/** The nft script that replaces a host's rules for incoming packets. It is loaded atomically, so the host is never without rules. */
export function rulesAt(
  host: Host,
  impairments: Iterable<Impairment>,
  addressOf: (host: Host) => string,
): string {
  const rules = [...impairments]
    .filter(({ to }) => to === host)
    .map((impairment) => `ip saddr ${addressOf(impairment.from)} ${actionOf(impairment)}`);
  return [
    "table inet chaos",
    "delete table inet chaos",
    "table inet chaos {",
    "  chain arriving {",
    "    type filter hook input priority 0; policy accept;",
    ...rules.map((rule) => `    ${rule}`),
    "  }",
    "}",
    "",
  ].join("\n");
}

function actionOf(impairment: Impairment): string {
  if (impairment.kind === "cut") return "drop";
  if (impairment.kind === "reset") return "meta l4proto tcp reject with tcp reset";
  if (impairment.kind === "throttle")
    return `limit rate over ${impairment.bytesPerSecond} bytes/second drop`;
  const lost = Math.round(impairment.share * PER_MILLE);
  return `numgen random mod ${PER_MILLE} < ${lost} drop`;
}
