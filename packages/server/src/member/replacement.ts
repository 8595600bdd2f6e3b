import { type Clock, Status } from "@conclave/base";
import type { MemberId, Raft } from "@conclave/raft";
import type { ClusterMember } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import { formatId } from "../peer/peer-protocol.ts";
import type { MembershipChanges } from "./membership-changes.ts";
import type { MembershipOutcome, Replacement } from "./membership-rules.ts";

interface ReplacingOptions {
  readonly clock: Clock;
  readonly electionTimeoutMs: number;
  readonly members: () => ReadonlyMap<MemberId, ClusterMember>;
  readonly consensus: {
    readonly isLeading: boolean;
    readonly raft: Pick<Raft, "progress">;
  };
  readonly changes: Pick<MembershipChanges, "submit">;
}

/**
 * Puts a new member in place of one that lost its data, for the process that was it: the lost member is removed, and a member without a
 * vote is added at its address, which gets the vote once it has caught up. Both are ordinary changes, decided by the majority that is left.
 * @param answer called once; `not-leading` if another member has to be asked
 */
export function replaceMember(
  { id, peerUrls }: Replacement,
  options: ReplacingOptions,
  answer: (outcome: MembershipOutcome) => void,
): void {
  const { clock, electionTimeoutMs, members, consensus, changes } = options;
  const refuse = (error: EtcdError): void => answer({ kind: "refused", error });
  const add = (): void => {
    const request = { type: "add", peerUrls, isLearner: false } as const;
    changes.submit(request, {
      onChanged: (changed) => answer({ kind: "changed", ...changed }),
      onRefused: refuse,
    });
  };
  const isHeard = (): boolean =>
    consensus.raft.progress.some((peer) => peer.id === id && peer.isActive);
  const replace = (): void => {
    if (!consensus.isLeading) answer({ kind: "not-leading" });
    else if (id === null || !members().has(id)) add();
    else if (isHeard()) refuse(stillRuns(id));
    else changes.submit({ type: "remove", id }, { onChanged: add, onRefused: refuse });
  };
  if (!consensus.isLeading || id === null || isHeard()) replace();
  // A leader forgets once in an election timeout whom it has heard, and hears those that run many times in between.
  else clock.setTimer(electionTimeoutMs / 2, replace);
}

function stillRuns(id: MemberId): EtcdError {
  const message = `member ${formatId(id)} is still running; two processes are using its name or address`;
  return { code: Status.FAILED_PRECONDITION, message };
}
