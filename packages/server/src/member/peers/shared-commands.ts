import { Status } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import {
  batchVersionOf,
  COMMAND_BATCH_VERSION,
  type CommandKind,
  type StateMachine,
} from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import { notCapable } from "@conclave/wire/etcd-errors";
import { formatId } from "../../peer/peer-protocol.ts";

type Machine = Pick<StateMachine, "members" | "batchVersion">;

/**
 * Allows only commands that every member supports. Members report their version when they open
 * their links. Once a command of a newer release is in the log, members of earlier releases are
 * rejected, so no further check is needed.
 */
export class SharedCommands {
  readonly #self: MemberId;
  readonly #machine: Machine;
  /** By member: the highest version of a command batch that it reads. */
  readonly #versions = new Map<MemberId, number>();

  constructor(self: MemberId, machine: Machine) {
    this.#self = self;
    this.#machine = machine;
  }

  /** A member opened its link. */
  onLink(from: MemberId, batchVersion: number): void {
    this.#versions.set(from, batchVersion);
  }

  /** The error for a command that some member is not known to support, naming the first such member; otherwise null. */
  refusalOf(kind: CommandKind): EtcdError | null {
    const needed = batchVersionOf(kind);
    if (needed <= this.#machine.batchVersion) return null;
    for (const [id, { name, peerUrls }] of this.#machine.members()) {
      const version = id === this.#self ? COMMAND_BATCH_VERSION : this.#versions.get(id);
      const member = `member ${formatId(id)} (${name || peerUrls.join()})`;
      if (version === undefined) {
        const reason = "has not connected yet; start it, or remove it from the cluster";
        return { code: Status.UNAVAILABLE, message: `${notCapable.message}: ${member} ${reason}` };
      }
      if (version < needed) {
        const reason = "runs an earlier release; upgrade it";
        return { ...notCapable, message: `${notCapable.message}: ${member} ${reason}` };
      }
    }
    return null;
  }

  /** Why a member that reads batches up to this version may not take part; null: it may. */
  refusalOfMember(batchVersion: number): string | null {
    if (batchVersion >= this.#machine.batchVersion) return null;
    return "it runs an earlier release, which does not support commands that the cluster already uses: upgrade it to the release of the other members";
  }
}
