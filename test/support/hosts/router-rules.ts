/** The packets that a fault applies to. An omitted field matches all packets. */
export interface Traffic {
  /** The name of the sending host. */
  readonly from?: string;
  /** The name of the receiving host. */
  readonly to?: string;
  /** The TCP port at either end. */
  readonly port?: number;
}

/** A fault of the packets in one direction. */
export type Impairment = Traffic &
  (
    | /** Drops the packets silently. */ { readonly kind: "cut" }
    /** Drops a `share` of the packets, from 0 to 1. */
    | { readonly kind: "loss"; readonly share: number }
    /** Drops the packets that exceed a rate. */
    | { readonly kind: "throttle"; readonly bytesPerSecond: number }
    /** Answers each packet with a TCP reset. */
    | { readonly kind: "reset" }
    /** Delivers the packets late. If several delays match a packet, the last one applies. */
    | { readonly kind: "delay"; readonly delayMs: number }
  );

/** Everything that the router's rules depend on. */
export interface RouterState {
  readonly impairments: Iterable<Impairment>;
  /** Each entry drops the connections that were opened before it was added. */
  readonly forgotten: readonly Traffic[];
  /** Virtual addresses, and the addresses to which each is translated. */
  readonly balanced: ReadonlyMap<string, readonly string[]>;
  addressOf(host: string): string;
}

const PER_MILLE = 1_000;

/** The nft script that replaces the router's rules. It is loaded atomically, and open connections keep their translation. */
export function routerRules({ impairments, forgotten, balanced, addressOf }: RouterState): string {
  const rule = (traffic: Traffic, action: string): string[] =>
    matchesOf(traffic, addressOf).map((match) => `${match} ${action}`);
  const actions = (isDelay: boolean): string[] =>
    [...impairments]
      .filter(({ kind }) => (kind === "delay") === isDelay)
      .flatMap((impairment) => rule(impairment, actionOf(impairment)));
  // A delayed packet arrives a second time, from its delay line, and is then only routed.
  const isDelayed = 'iifname "delay*"';
  return [
    "table ip router",
    "flush table ip router",
    "table ip router {",
    ...chain("untrack", "filter hook prerouting priority raw", [`${isDelayed} notrack`]),
    ...chain("translate", "nat hook prerouting priority dstnat", translations(balanced)),
    ...chain("postpone", "filter hook prerouting priority filter", [
      `${isDelayed} accept`,
      ...actions(true),
    ]),
    ...chain("impair", "filter hook forward priority filter", [
      `${isDelayed} accept`,
      `tcp flags & (syn | ack) == syn ct mark set ${forgotten.length}`,
      ...forgotten.flatMap((traffic, at) => rule(traffic, `ct mark <= ${at} drop`)),
      ...actions(false),
    ]),
    "}\n",
  ].join("\n");
}

function chain(name: string, type: string, rules: readonly string[]): string[] {
  return [`chain ${name} {`, `type ${type};`, ...rules, "}"];
}

/** Each new connection goes to the next address, as with a Kubernetes Service. */
function translations(balanced: RouterState["balanced"]): string[] {
  return [...balanced]
    .filter(([, targets]) => targets.length > 0)
    .map(([address, targets]) => {
      const map = targets.map((target, at) => `${at} : ${target}`).join(", ");
      return `ip daddr ${address} dnat to numgen inc mod ${targets.length} map { ${map} }`;
    });
}

function matchesOf({ from, to, port }: Traffic, addressOf: RouterState["addressOf"]): string[] {
  const source = from === undefined ? "" : `ip saddr ${addressOf(from)}`;
  const destination = to === undefined ? "" : `ip daddr ${addressOf(to)}`;
  const ports = port === undefined ? [""] : [`tcp sport ${port}`, `tcp dport ${port}`];
  return ports.map((match) => `${source} ${destination} ${match}`);
}

function actionOf(impairment: Impairment): string {
  switch (impairment.kind) {
    case "cut":
      return "drop";
    case "loss":
      return `numgen random mod ${PER_MILLE} < ${Math.round(impairment.share * PER_MILLE)} drop`;
    case "throttle":
      return `limit rate over ${impairment.bytesPerSecond} bytes/second drop`;
    case "reset":
      return "meta l4proto tcp reject with tcp reset";
    case "delay":
      return `meta mark set ${impairment.delayMs}`;
  }
}
