import { assert } from "@conclave/base";
import { type LogIndex, type MemberId, quorumOf } from "@conclave/raft";
import type { ClusterMember } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { isPeerUrl } from "../../config/values.ts";

/**
 * How long a member must have been connected to count as healthy. Shorter than etcd's HealthInterval of 5 s, because a change waits for
 * this time here, and etcdctl times out after 5 s. Milliseconds.
 */
export const HEALTH_INTERVAL_MS = 3_000;
assert(HEALTH_INTERVAL_MS < 5_000, "a change must finish before etcdctl times out");

/** The leader's view of the cluster when it validates a change. */
export interface MembershipView {
  readonly self: MemberId;
  readonly members: ReadonlyMap<MemberId, ClusterMember>;
  readonly nowMs: number;
  /** When the leader's link to a member opened; null while it is closed. */
  readonly connectedSinceMs: (id: MemberId) => number | null;
  /** The current voters. A new voting member is included only once it has caught up. */
  readonly voters: readonly MemberId[];
  /** etcd's `--strict-reconfig-check`: changes that would lose the quorum are refused. */
  readonly isStrict: boolean;
  /** etcd's `--max-learners`: each costs the leader as much as a voter. */
  readonly learnersMax: number;
}

/** Applies etcd's checks in etcd's order. @returns the error, or null if the change may be proposed */
export function refusalOf(request: MembershipRequest, view: MembershipView): EtcdError | null {
  switch (request.type) {
    case "add":
      return refusalOfAddition(request, view);
    case "remove":
      return refusalOfRemoval(request.id, view);
    case "update":
      return refusalOfUpdate(request, view);
    case "promote":
      return refusalOfPromotion(request.id, view);
  }
}

/** Whether a change is refused only because members connected too recently, for example after startup. */
export function awaitsHealth(request: MembershipRequest, view: MembershipView): boolean {
  const soon = { ...view, nowMs: view.nowMs + HEALTH_INTERVAL_MS };
  return refusalOf(request, view) === EtcdErrors.unhealthy && refusalOf(request, soon) === null;
}

function refusalOfAddition(
  { peerUrls, isLearner }: Extract<MembershipRequest, { type: "add" }>,
  view: MembershipView,
): EtcdError | null {
  if (!arePeerUrls(peerUrls)) return EtcdErrors.memberBadUrls;
  if (view.isStrict && !isLearner) {
    if (!isReadyToAdd(view)) return EtcdErrors.notEnoughStartedMembers;
    const voting = votingIds(view);
    if (countHealthy(voting, view) < quorumOf(voting.length)) return EtcdErrors.unhealthy;
  }
  if (isUrlTaken(peerUrls, null, view)) return EtcdErrors.peerUrlExists;
  const learners = [...view.members.values()].filter((member) => member.isLearner);
  return isLearner && learners.length >= view.learnersMax ? EtcdErrors.tooManyLearners : null;
}

function refusalOfRemoval(id: MemberId, view: MembershipView): EtcdError | null {
  const member = view.members.get(id);
  if (member === undefined) return EtcdErrors.memberNotFound;
  if (member.isLearner) return null;
  const others = votingIds(view).filter((other) => other !== id);
  if (others.length === 0) return EtcdErrors.notEnoughStartedMembers;
  if (!view.isStrict) return null;
  if (countStarted(others, view) < quorumOf(others.length)) {
    return EtcdErrors.notEnoughStartedMembers;
  }
  // A member that is down adds nothing to the quorum now, so its removal costs nothing.
  if (id !== view.self && view.connectedSinceMs(id) === null) return null;
  return countHealthy(others, view) < quorumOf(others.length) ? EtcdErrors.unhealthy : null;
}

/**
 * Whether a removal must wait until a new member votes. Without that vote the cluster would survive fewer failures than its list of
 * members suggests: if two of three members vote, the loss of either stops it.
 */
export function awaitsVote(request: MembershipRequest, view: MembershipView): boolean {
  if (request.type !== "remove" || !view.isStrict || !view.voters.includes(request.id))
    return false;
  const { id } = request;
  if (id !== view.self && view.connectedSinceMs(id) === null) return false;
  const listed = votingIds(view).filter((other) => other !== id);
  const voting = listed.filter((other) => view.voters.includes(other));
  return failuresBorneBy(voting.length) < failuresBorneBy(listed.length);
}

function failuresBorneBy(voterCount: number): number {
  return voterCount - quorumOf(voterCount);
}

function refusalOfUpdate(
  { id, peerUrls }: Extract<MembershipRequest, { type: "update" }>,
  view: MembershipView,
): EtcdError | null {
  if (!arePeerUrls(peerUrls)) return EtcdErrors.memberBadUrls;
  if (!view.members.has(id)) return EtcdErrors.memberNotFound;
  return isUrlTaken(peerUrls, id, view) ? EtcdErrors.peerUrlExists : null;
}

/** Consensus checks whether the member has caught up. */
function refusalOfPromotion(id: MemberId, view: MembershipView): EtcdError | null {
  const member = view.members.get(id);
  if (member === undefined) return EtcdErrors.memberNotFound;
  if (!member.isLearner) return EtcdErrors.memberNotLearner;
  if (!view.isStrict) return null;
  // The learner counts as started: if it has not caught up, Raft refuses the promotion.
  const voting = votingIds(view);
  const isReady = countStarted(voting, view) + 1 >= quorumOf(voting.length + 1);
  return isReady ? null : EtcdErrors.notEnoughStartedMembers;
}

/** The new member counts toward the quorum, but as not started. Growing from one member to two is always allowed. */
function isReadyToAdd(view: MembershipView): boolean {
  const voting = votingIds(view);
  const started = countStarted(voting, view);
  return (voting.length === 1 && started === 1) || started >= quorumOf(voting.length + 1);
}

/** The voters, including those that are still catching up. */
function votingIds({ members }: MembershipView): MemberId[] {
  return [...members].filter(([, { isLearner }]) => !isLearner).map(([id]) => id);
}

function countStarted(ids: readonly MemberId[], { members }: MembershipView): number {
  return ids.filter((id) => members.get(id)?.name !== "").length;
}

function countHealthy(ids: readonly MemberId[], view: MembershipView): number {
  return ids.filter((id) => {
    if (id === view.self) return true;
    const sinceMs = view.connectedSinceMs(id);
    return sinceMs !== null && view.nowMs - sinceMs >= HEALTH_INTERVAL_MS;
  }).length;
}

function isUrlTaken(
  peerUrls: readonly string[],
  by: MemberId | null,
  { members }: MembershipView,
): boolean {
  return [...members].some(
    ([id, member]) => id !== by && member.peerUrls.some((url) => peerUrls.includes(url)),
  );
}

function arePeerUrls(urls: readonly string[]): boolean {
  return urls.length > 0 && urls.every(isPeerUrl);
}

/** A membership change requested by a client. */
export type MembershipRequest =
  | { readonly type: "add"; readonly peerUrls: readonly string[]; readonly isLearner: boolean }
  | { readonly type: "remove"; readonly id: MemberId }
  | { readonly type: "update"; readonly id: MemberId; readonly peerUrls: readonly string[] }
  | { readonly type: "promote"; readonly id: MemberId };

/** The request of a process that lost a member's data. */
export interface Replacement {
  readonly clusterId: bigint;
  /** Its former member id; null if that member was already removed. */
  readonly id: MemberId | null;
  readonly peerUrls: readonly string[];
}

/** A change that was committed and applied. */
export interface MembershipChanged {
  /** The affected member. */
  readonly id: MemberId;
  readonly index: LogIndex;
}

/** The leader's response to a forwarded change. */
export type MembershipOutcome =
  | ({ readonly kind: "changed" } & MembershipChanged)
  | { readonly kind: "refused"; readonly error: EtcdError }
  /** Nothing was done, because this member is not the leader. */
  | { readonly kind: "not-leading" };

/** Encodes ids as strings, because JSON has no 64-bit integers. */
function idsAsText(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? value.toString(16) : value;
}

function idsFromText(key: string, value: unknown): unknown {
  return (key === "id" || key === "clusterId") && typeof value === "string"
    ? BigInt(`0x${value}`)
    : value;
}

/** These messages are never stored, so they only have to match PEER_PROTOCOL_VERSION. */
export function encodePeerJson(
  value: MembershipRequest | Replacement | MembershipOutcome,
): Uint8Array {
  return Buffer.from(JSON.stringify(value, idsAsText));
}

function decodeJson(bytes: Uint8Array): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes).toString(), idsFromText);
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}

/** @returns null if the request is malformed */
export function decodeMembershipRequest(bytes: Uint8Array): MembershipRequest | null {
  const { type, id, peerUrls, isLearner } = decodeJson(bytes);
  const isOfMember = typeof id === "bigint";
  if (type === "remove" && isOfMember) return { type, id };
  if (type === "promote" && isOfMember) return { type, id };
  if (!isTexts(peerUrls)) return null;
  if (type === "update" && isOfMember) return { type, id, peerUrls };
  if (type === "add" && typeof isLearner === "boolean") return { type, peerUrls, isLearner };
  return null;
}

/** @returns null if the request is malformed */
export function decodeReplacement(bytes: Uint8Array): Replacement | null {
  const { clusterId, id, peerUrls } = decodeJson(bytes);
  if (typeof clusterId !== "bigint" || !isTexts(peerUrls)) return null;
  return typeof id === "bigint" || id === null ? { clusterId, id, peerUrls } : null;
}

/** @returns null if the response is malformed */
export function decodeMembershipOutcome(bytes: Uint8Array): MembershipOutcome | null {
  const { kind, id, index, error } = decodeJson(bytes);
  if (kind === "not-leading") return { kind };
  if (kind === "changed" && typeof id === "bigint" && typeof index === "number") {
    return { kind, id, index };
  }
  if (kind !== "refused" || typeof error !== "object" || error === null) return null;
  const { code, message }: Record<string, unknown> = { ...error };
  if (typeof code !== "number" || typeof message !== "string") return null;
  return { kind, error: { code, message } as EtcdError };
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((entry) => typeof entry === "string");
}
