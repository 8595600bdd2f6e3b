import { assert } from "@conclave/base";
import { Member } from "@conclave/wire";
import { hashOfRecord, type StateDigest } from "./store/digest.ts";
import { idAt, memberKey, removedMemberKey, TABLE } from "./store/records.ts";
import type { StateStore } from "./store/state-store.ts";

/** A cluster member, as recorded in the log. */
export interface ClusterMember {
  /** Empty until it has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Empty until it has started. */
  readonly clientUrls: readonly string[];
  /** Whether it is meant to remain a learner. A future voter may still be a learner in Raft's membership. */
  readonly isLearner: boolean;
}

/** An initial member of the cluster, known to all members before the first log entry. */
export interface Founder {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** A committed membership change. Raft has already applied it to the set of voters. */
export interface MembershipCommand {
  readonly change: "add-voter" | "add-learner" | "promote" | "remove" | "update";
  readonly id: bigint;
  /** An etcdserverpb.Member with the peer URLs and, for an addition, whether the member remains a learner. */
  readonly context: Uint8Array;
  /** All member ids after the change. */
  readonly memberIds: readonly bigint[];
}

const NO_BYTES = new Uint8Array(0);

/**
 * The current members with their addresses, and the ids of removed members, which are never reused. The founders are identical on all
 * members and are not stored. Records describe only later changes.
 */
export class MemberDirectory {
  readonly #store: StateStore;
  readonly #digest: StateDigest;
  readonly #founders: ReadonlyMap<bigint, ClusterMember>;
  /** Members that have a record. A founder keeps its initial peer URLs unless its record sets them. */
  readonly #records = new Map<bigint, ClusterMember>();
  readonly #removed = new Set<bigint>();
  /** All current members, derived from the three fields above. */
  readonly #members = new Map<bigint, ClusterMember>();

  constructor(store: StateStore, digest: StateDigest, founders: readonly Founder[]) {
    this.#store = store;
    this.#digest = digest;
    this.#founders = new Map(founders.map((founder) => [founder.id, founderAsMember(founder)]));
    this.clear();
  }

  /** By id, unordered. */
  all(): ReadonlyMap<bigint, ClusterMember> {
    return this.#members;
  }

  removed(): ReadonlySet<bigint> {
    return this.#removed;
  }

  /** Records a member's name and client URLs, replacing earlier values. @returns false for an unknown member */
  publish(body: Uint8Array): boolean {
    const { ID, name, clientURLs } = Member.decode(body);
    if (!this.#members.has(ID)) return false;
    this.#write(ID, { ...this.#recordOf(ID), name, clientUrls: clientURLs });
    return true;
  }

  /** Applies a change that Raft has committed, and that can therefore not be refused. */
  execute({ change, id, context, memberIds }: MembershipCommand): void {
    switch (change) {
      case "add-voter":
      case "add-learner": {
        const { peerURLs, isLearner } = Member.decode(context);
        assert(!this.#removed.has(id), "the id of a removed member must not be reused");
        this.#write(id, { ...NOTHING_KNOWN, peerUrls: peerURLs, isLearner });
        break;
      }
      case "promote":
        // Change only this field, so that promotion and update do not overwrite each other (etcd 3.6.12).
        if (this.#members.get(id)?.isLearner === true) {
          this.#write(id, { ...this.#recordOf(id), isLearner: false });
        }
        break;
      case "update":
        this.#write(id, { ...this.#recordOf(id), peerUrls: Member.decode(context).peerURLs });
        break;
      case "remove":
        this.#remove(id);
        break;
    }
    assert(
      memberIds.length === this.#members.size,
      "the member directory and the Raft membership differ in size",
    );
    assert(
      memberIds.every((member) => this.#members.has(member)),
      "a Raft member is missing from the member directory",
    );
  }

  #recordOf(id: bigint): ClusterMember {
    return this.#records.get(id) ?? NOTHING_KNOWN;
  }

  #write(id: bigint, record: ClusterMember): void {
    this.#dropFromDigest(id);
    this.#records.set(id, record);
    this.#digest.add(hashOfMember(id, record));
    this.#store.put(memberKey(id), encodeMember(id, record));
    this.#members.set(id, this.#complete(id, record));
  }

  #remove(id: bigint): void {
    this.#dropFromDigest(id);
    if (this.#records.delete(id)) this.#store.delete(memberKey(id));
    const key = removedMemberKey(id);
    this.#digest.add(hashOfRecord(key, NO_BYTES));
    this.#store.put(key, NO_BYTES);
    this.#removed.add(id);
    this.#members.delete(id);
  }

  #dropFromDigest(id: bigint): void {
    const before = this.#records.get(id);
    if (before !== undefined) this.#digest.remove(hashOfMember(id, before));
  }

  #complete(id: bigint, record: ClusterMember): ClusterMember {
    const founder = this.#founders.get(id);
    if (founder === undefined || record.peerUrls.length > 0) return record;
    return { ...record, peerUrls: founder.peerUrls };
  }

  /** Loads one record of the member table. */
  load(key: string, value: Uint8Array): void {
    const id = idAt(key, TABLE.member.length);
    const record = decodeMember(value);
    this.#records.set(id, record);
    this.#digest.add(hashOfMember(id, record));
    this.#members.set(id, this.#complete(id, record));
  }

  /** Loads one record of the removed member table. */
  loadRemoved(key: string): void {
    const id = idAt(key, TABLE.removedMember.length);
    this.#removed.add(id);
    this.#digest.add(hashOfRecord(key, NO_BYTES));
    this.#members.delete(id);
  }

  /** Resets the directory to the founders. */
  clear(): void {
    this.#records.clear();
    this.#removed.clear();
    this.#members.clear();
    for (const [id, founder] of this.#founders) this.#members.set(id, founder);
  }
}

const NOTHING_KNOWN: ClusterMember = { name: "", peerUrls: [], clientUrls: [], isLearner: false };

function founderAsMember({ name, peerUrls }: Founder): ClusterMember {
  return { ...NOTHING_KNOWN, name, peerUrls };
}

function decodeMember(value: Uint8Array): ClusterMember {
  const { name, clientURLs, peerURLs, isLearner } = Member.decode(value);
  return { name, clientUrls: clientURLs, peerUrls: peerURLs, isLearner };
}

function encodeMember(id: bigint, { name, clientUrls, peerUrls, isLearner }: ClusterMember) {
  return Member.encode({
    ID: id,
    name,
    clientURLs: clientUrls,
    peerURLs: peerUrls,
    isLearner,
  });
}

/** What the digest adds when a member's record is loaded. */
export function hashOfMemberRecord(key: string, value: Uint8Array): number {
  return hashOfMember(idAt(key, TABLE.member.length), decodeMember(value));
}

function hashOfMember(id: bigint, member: ClusterMember): number {
  return hashOfRecord(memberKey(id), encodeMember(id, member));
}
