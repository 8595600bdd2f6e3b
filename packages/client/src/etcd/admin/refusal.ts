import type { MethodDescriptor } from "@conclave/wire";
import * as Etcd from "@conclave/wire/etcd-errors";
import { must } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { SDK_WORDING, type Wording } from "../../support/errors/wording.ts";
import type { Effect } from "../transport/status-errors.ts";
import type { Transport } from "../transport/transport.ts";

/** The user, role or member that a request refers to. */
interface Named {
  readonly user?: string;
  readonly role?: string;
  readonly member?: bigint;
}

const noRoot = (_: Named, { addRoot }: Wording) => addRoot;
const noMember = ({ member }: Named) =>
  `${member}n, in hex ${member?.toString(16)}; members() lists the ids`;

type Remedy = string | ((named: Named, wording: Wording) => string | undefined);

/** Remedies by error message. The server's messages are terse, and do not name the user, role or member. */
const REMEDIES: Readonly<Record<string, Remedy>> = {
  // In a request that names no user, this is about the caller.
  [Etcd.userNotFound.message]: ({ user }, { listUsers }) =>
    user && (listUsers === null ? `"${user}"` : `"${user}"; ${listUsers}`),
  [Etcd.userAlreadyExists.message]: ({ user }, { changeUser }) => `"${user}"; ${changeUser}`,
  [Etcd.roleNotFound.message]: ({ role }) =>
    `"${role}"; listRoles() lists the roles, and addRole() adds one`,
  [Etcd.roleAlreadyExists.message]: ({ role }) => `"${role}"`,
  [Etcd.roleNotGranted.message]: ({ user, role }) =>
    `"${user}" does not have "${role}"; rolesOf() lists the roles of a user`,
  [Etcd.permissionNotGranted.message]: ({ role }) =>
    `permissionsOf("${role}") lists the granted permissions; revoke one with the same target`,
  [Etcd.rootUserNotExist.message]: noRoot,
  [Etcd.rootRoleNotExist.message]: noRoot,
  [Etcd.memberNotFound.message]: noMember,
  [Etcd.badLeaderTransferee.message]: noMember,
  [Etcd.wrongDowngradeVersionFormat.message]: 'use the form "3.5.0"',
  [Etcd.invalidDowngradeTargetVersion.message]: "it must be one minor version below the cluster's",
  [Etcd.downgradeInProcess.message]: 'downgrade("cancel") cancels it',
  [Etcd.notLeader.message]: "only the leader accepts this request: connect to the leader only",
  [Etcd.memberBadUrls.message]:
    'each URL must have a scheme, a host and a port, and no path: "http://10.0.0.5:2380"',
  [Etcd.peerUrlExists.message]: (_, { removeMember }) =>
    `another member uses one of these URLs; ${removeMember}`,
};

/** Validates the options of an administrative request, and sends it {@link withRemedy}. */
export type Call = <Request, Response, RequestInit, ResponseInit>(
  method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
  request: RequestInit,
  effect: Effect,
  options: CallOptions,
  named?: Named,
) => Promise<Response>;

export function callOn(transport: Transport): Call {
  return (method, request, effect, options, named) =>
    withRemedy(
      transport.call(method, request, effect, limitsOf(options)),
      named,
      transport.wording,
    );
}

/** Settles as `calling` does, but adds the subject and a remedy to known errors. */
export async function withRemedy<Result>(
  calling: Promise<Result>,
  named: Named = {},
  wording: Wording = SDK_WORDING,
): Promise<Result> {
  try {
    return await calling;
  } catch (error) {
    if (!(error instanceof ConclaveError)) throw error;
    const { code, outcome, message } = error;
    const text = message.slice(message.indexOf(": ") + 2);
    const remedy = Object.hasOwn(REMEDIES, text) && REMEDIES[text];
    const hint = typeof remedy === "function" ? remedy(named, wording) : remedy;
    if (!hint) throw error;
    throw new ConclaveError(code, outcome, `${message}: ${hint}`, { cause: error });
  }
}

/** @throws TypeError unless `id` is a bigint. `etcdctl` prints ids in hex, so a hex string gets a hint */
export function checkMemberId(id: unknown, name = "id"): void {
  const isHex = typeof id === "string" && /^[0-9a-f]{1,16}$/.test(id);
  const remedy = isHex ? `; for an id printed by etcdctl, use BigInt("0x${id}")` : "";
  must(typeof id === "bigint", name, `a bigint, as returned by members()${remedy}`, id);
}

/** @throws TypeError */
export function checkPeerUrls(urls: unknown): void {
  const isUrl = (each: unknown) => typeof each === "string" && /^\w+:\/\/./.test(each);
  const areUrls = Array.isArray(urls) && urls.length > 0 && urls.every(isUrl);
  const wrong = Array.isArray(urls) ? (urls.find((each) => !isUrl(each)) ?? urls) : urls;
  must(areUrls, "peerUrls", 'an array of URLs such as "http://10.0.0.5:2380"', wrong);
}
