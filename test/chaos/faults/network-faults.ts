import type { Impairment } from "../../support/hosts/router-rules.ts";
import { type ChaosCluster, CLIENTS } from "../cluster.ts";
import { type ActiveFault, itemAt, othersOf, type StartFault } from "./active-fault.ts";

const LOSS_MAX = 0.3;
const KILOBITS_MIN = 128;
const KILOBITS_MAX = 4_096;

/** Cuts a member off from its peers, and sometimes from the clients. */
export const isolate: StartFault = ({ cluster, plan, member }) => {
  const others = othersOf(cluster, member).map(({ name }) => name);
  const rest = plan.other < 0.5 ? others : [...others, CLIENTS];
  return imposed(cluster, `isolate ${member.name} from ${rest.join(" ")}`, [
    ...cutsBetween([member.name], rest),
  ]);
};

/** Cuts one direction: from a member or to it, for all of its peers or for one. */
export const oneWayCut: StartFault = ({ cluster, plan, member }) => {
  const others = othersOf(cluster, member).map(({ name }) => name);
  const far = plan.other < 0.6 ? others : [itemAt(others, plan.other)];
  const isOutgoing = plan.strength < 0.5;
  const cuts = far.map((other): Impairment => {
    const [from, to] = isOutgoing ? [member.name, other] : [other, member.name];
    return { kind: "cut", from, to };
  });
  const way = isOutgoing
    ? `${member.name} > ${far.join(" ")}`
    : `${far.join(" ")} > ${member.name}`;
  return imposed(cluster, `cut ${way}`, cuts);
};

/** Creates two partitions that have one member in common. */
export const bridge: StartFault = ({ cluster, member }) => {
  const others = othersOf(cluster, member).map(({ name }) => name);
  const half = Math.ceil(others.length / 2);
  const [one, two] = [others.slice(0, half), others.slice(half)];
  const text = `bridge ${one.join(" ")} - ${member.name} - ${two.join(" ")}`;
  return imposed(cluster, text, cutsBetween(one, two));
};

/** Splits the cluster into a majority and a minority, which may contain the leader. */
export const split: StartFault = ({ cluster, plan, member }) => {
  const others = othersOf(cluster, member).map(({ name }) => name);
  const minoritySize = Math.floor((cluster.members.length - 1) / 2);
  const from = Math.floor(plan.other * others.length);
  const companions = [...others.slice(from), ...others.slice(0, from)].slice(0, minoritySize - 1);
  const minority = [member.name, ...companions];
  const majority = others.filter((name) => !companions.includes(name));
  const text = `split ${minority.join(" ")} | ${majority.join(" ")}`;
  return imposed(cluster, text, cutsBetween(minority, majority));
};

/** Drops a share of the packets between all members. */
export const loss: StartFault = ({ cluster, plan }) => {
  const names = cluster.members.map(({ name }) => name);
  const share = LOSS_MAX * Math.max(0.1, plan.strength);
  const impairments = names.flatMap((from) =>
    names.filter((to) => to !== from).map((to): Impairment => ({ kind: "loss", from, to, share })),
  );
  return imposed(cluster, `loss of ${(share * 100).toFixed(0)} %`, impairments);
};

/** Resets a member's connections to its peers, or to the clients. */
export const reset: StartFault = ({ cluster, plan, member }) => {
  const others = othersOf(cluster, member).map(({ name }) => name);
  const far = plan.other < 0.5 ? others : [CLIENTS];
  const impairments = far.flatMap((name): Impairment[] => [
    { kind: "reset", from: name, to: member.name },
    { kind: "reset", from: member.name, to: name },
  ]);
  return imposed(cluster, `reset ${member.name} - ${far.join(" ")}`, impairments);
};

/** A firewall forgets the connections of one member, or all connections. They stay silent after the fault has ended. */
export const forget: StartFault = async ({ cluster, plan, member }) => {
  const isAll = plan.other < 0.5;
  await cluster.network.forgetConnections(isAll ? {} : { host: member.name });
  return { text: `forget connections of ${isAll ? "all" : member.name}`, end: async () => {} };
};

export const slow: StartFault = async ({ cluster, plan, member }) => {
  const { network } = cluster;
  const rate = Math.round(KILOBITS_MIN * (KILOBITS_MAX / KILOBITS_MIN) ** plan.strength);
  await network.limitBandwidth(member.name, rate);
  return {
    text: `slow ${member.name}, ${rate} kbit/s`,
    end: () => network.limitBandwidth(member.name, null),
  };
};

async function imposed(
  { network }: ChaosCluster,
  text: string,
  impairments: readonly Impairment[],
): Promise<ActiveFault> {
  await network.impose(...impairments);
  return { text, end: () => network.lift(...impairments) };
}

function cutsBetween(some: readonly string[], others: readonly string[]): Impairment[] {
  return some.flatMap((a) =>
    others.flatMap((b): Impairment[] => [
      { kind: "cut", from: a, to: b },
      { kind: "cut", from: b, to: a },
    ]),
  );
}
