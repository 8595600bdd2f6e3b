import type { Resolve, Target } from "@conclave/rpc";

/** One endpoint in front of the members. */
export interface Front {
  /** The members that its name resolves to, by index. Default: the name has one virtual address. */
  readonly published?: () => readonly number[];
  /** The member that a new connection reaches, if the addresses are those of a load balancer. */
  readonly choose?: () => number;
  /** The machine that accepts the connections instead of a member. */
  readonly proxy?: string;
}

export const FRONT_ENDPOINT = "front:2379";

export function resolverOf({ published }: Front): Resolve {
  return async () => (published?.() ?? []).map((at) => ({ address: `10.0.0.${at}`, family: 4 }));
}

/** The index of the member that a new connection reaches. */
export function memberBehind({ published, choose }: Front, { resolved }: Target): number {
  if (choose !== undefined) return choose();
  return resolved ? Number(resolved[0]!.split(".")[3]) : (published?.()[0] ?? 0);
}
