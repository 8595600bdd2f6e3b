import type { ByteString } from "@conclave/base";
import { CommandKind } from "@conclave/state-machine";
import { Cluster, type ClusterOptions, type SimulatedMember } from "@conclave/testing/cluster";
import { AlarmType, CompactionRequest, LeaseGrantRequest, PutRequest } from "@conclave/wire";

const NO_OBSERVER = { onEvent: () => {} };

/** A simulated cluster with a manual clock. Tests call its members directly. */
export class SmallCluster {
  readonly cluster: Cluster;
  #count = 0;

  constructor(
    size: number,
    seed: number,
    snapshotCount = 1_000,
    logLimits: ClusterOptions["logLimits"] = {},
  ) {
    this.cluster = new Cluster({
      seed,
      size,
      disk: { syncMsMax: 1, flushMsMax: 50 },
      network: { delayMsMax: 1 },
      heartbeatIntervalMs: 100,
      electionTimeoutMs: 1_000,
      preVote: true,
      snapshotCount,
      keptEntriesMax: 20,
      logLimits,
    });
    for (const member of this.cluster.members) member.start();
  }

  member(at: number): SimulatedMember {
    const member = this.cluster.members[at];
    if (member === undefined) throw new Error(`no member ${at}`);
    return member;
  }

  get leader(): SimulatedMember | undefined {
    return this.cluster.running.find(({ node }) => node?.consensus.raft.role === "leader");
  }

  /** Advances time until a condition holds. @throws Error with the end of the trace on timeout */
  async until(what: string, condition: () => boolean, withinMs = 30_000): Promise<void> {
    const { clock, trace } = this.cluster;
    if (condition() || (await this.cluster.run(clock.nowMs() + withinMs, NO_OBSERVER, condition)))
      return;
    throw new Error([`timed out waiting for: ${what}`, ...trace.lastLines.slice(-60)].join("\n"));
  }

  async pass(ms: number): Promise<void> {
    await this.cluster.run(this.cluster.clock.nowMs() + ms, NO_OBSERVER);
  }

  /** Puts a key through a member. @returns whether it succeeded */
  async put(key: string, value: string, by = this.leader): Promise<boolean> {
    const body = PutRequest.encode({ key: Buffer.from(key), value: Buffer.from(value) });
    return (await this.execute(CommandKind.PUT, body, by)) === "put";
  }

  /** Runs a typical workload: repeated puts to several keys, with leases and compactions. */
  async work(commands: number): Promise<void> {
    for (let done = 0; done < commands; done += 1) {
      this.#count += 1;
      const count = this.#count;
      const revision = this.leader?.node?.state.machine.revision ?? 0;
      if (count % 50 === 49) {
        await this.execute(CommandKind.COMPACT, CompactionRequest.encode({ revision }));
      } else if (count % 20 === 19) {
        const grant = LeaseGrantRequest.encode({ ID: BigInt(count), TTL: 600 });
        await this.execute(CommandKind.LEASE_GRANT, grant);
      } else await this.put(`key ${count % 17}`, `value ${count}`);
    }
  }

  async execute(kind: CommandKind, body: Uint8Array, by = this.leader): Promise<string> {
    let outcome = "";
    by?.node?.consensus.propose(kind, body, {
      onResult: (result) => {
        outcome = result.kind === "refused" ? result.refusal : result.kind;
      },
      onRefused: (error) => {
        outcome = error.message;
      },
    });
    await this.until("a command is answered", () => outcome !== "");
    return outcome;
  }

  /** Crashes a member, changes its stored state, and starts it again. */
  async damage(member: SimulatedMember, change = flipABit): Promise<void> {
    await this.pass(100);
    member.crash();
    member.disk.damageState(change);
    member.start();
    await this.until("the damaged member is back", () => member.node !== null);
  }

  /** The member IDs in the CORRUPT alarm, according to one member. */
  corrupt(member: SimulatedMember | undefined): bigint[] {
    const machine = member?.node?.state.machine;
    return machine?.alarms(AlarmType.CORRUPT).map(({ memberID }) => memberID) ?? [];
  }

  isQuarantined(member: SimulatedMember): boolean {
    return member.node?.health.stateCheck.quarantine.isQuarantined ?? false;
  }

  /** Whether all members are running, with the same index and state and no alarms. */
  get isConsistent(): boolean {
    const machines = this.cluster.members.map(({ node }) => node?.state.machine);
    const [first] = machines;
    if (first === undefined) return false;
    return machines.every(
      (machine) =>
        machine?.isLoaded === true &&
        machine.alarms().length === 0 &&
        machine.appliedIndex === first.appliedIndex &&
        machine.stateHash() === first.stateHash(),
    );
  }

  hasLogged(text: string): boolean {
    return this.cluster.trace.lastLines.some((line) => line.includes(text));
  }
}

/** Flips a bit in the newest value. */
function flipABit(records: Map<string, Uint8Array>): void {
  const key = [...records.keys()]
    .filter((name) => name.startsWith("k"))
    .sort()
    .at(-1);
  if (key === undefined) throw new Error("nothing to damage");
  const pair = Uint8Array.from(records.get(key) ?? []);
  const at = pair.lastIndexOf("v".charCodeAt(0));
  pair[at] = (pair[at] ?? 0) ^ 1;
  records.set(key, pair);
}

/** Deletes the newest revision. */
export function loseARecord(records: Map<string, Uint8Array>): void {
  const key = [...records.keys()]
    .filter((name) => name.startsWith("k"))
    .sort()
    .at(-1);
  records.delete(key as ByteString);
}
