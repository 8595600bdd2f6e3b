import {
  type CallOptions,
  type Client,
  type ClusterMember,
  ConclaveError,
  createClient,
  type MemberStatus,
} from "@conclave/client";
import { isLocalUrl } from "../../config/addresses.ts";
import { idText } from "../../config/initial-cluster.ts";
import type { ProcessHost } from "../../process/process-host.ts";
import { sizeText } from "../texts.ts";
import { tableLines, UsageError } from "../usage.ts";
import { connectInTime, NO_LEADER } from "./connect.ts";
import { conclaveVersionIn, type Findings, warningsFor } from "./status-advice.ts";
import { findingsOf, NO_FINDINGS } from "./status-findings.ts";
import { LIMIT_HEADS, limitCells, limitsIn, type ShownLimits } from "./status-limits.ts";
import type { ArgumentsOf } from "./usage.ts";

/** `conclave member ACTION`. @returns the lines to print, in etcdctl's format */
export async function runMemberAction(
  { admin }: Client,
  { words: [action, name = ""], peerUrls, isLearner, isJson }: ArgumentsOf<"member">,
  host: ProcessHost,
): Promise<readonly string[]> {
  const members = await admin.members();
  if (action === "list") return isJson ? [jsonOf(members)] : members.map(memberLine);
  // Read first: an error after the change would look as if the change had failed.
  const cluster = `cluster ${idText((await admin.status()).clusterId)}`;
  if (action === "add") {
    if (members.some((member) => member.name === name)) {
      throw new UsageError(`the cluster already has a member named ${JSON.stringify(name)}`);
    }
    const added = await admin.addMember(peerUrls, { isLearner });
    const initialCluster = [...members, { ...added, name }].flatMap((member) =>
      member.peerUrls.map((url) => `${member.name}=${url}`),
    );
    const urls = [...members, added].flatMap((member) => member.peerUrls);
    const local = urls.find(isLocalUrl);
    if (local !== undefined && !urls.every(isLocalUrl)) {
      host.printError(
        `conclave: warning: other machines cannot reach the peer URL ${local}; before you start ${name}, correct it with conclave member update, in that member's --listen-peer-urls, and in ETCD_INITIAL_CLUSTER\n`,
      );
    }
    return [
      `Member ${idText(added.id)} added to ${cluster}`,
      "",
      `ETCD_NAME="${name}"`,
      `ETCD_INITIAL_CLUSTER="${initialCluster.join()}"`,
      `ETCD_INITIAL_ADVERTISE_PEER_URLS="${added.peerUrls.join()}"`,
      'ETCD_INITIAL_CLUSTER_STATE="existing"',
    ];
  }
  const { id } = findMember(members, name);
  if (action === "remove") {
    await admin.removeMember(id);
    return [`Member ${idText(id)} removed from ${cluster}`];
  }
  if (action === "promote") {
    await admin.promoteMember(id);
    return [`Member ${idText(id)} promoted in ${cluster}`];
  }
  await admin.updateMember(id, peerUrls);
  return [`Member ${idText(id)} updated in ${cluster}`];
}

function memberLine({ id, name, peerUrls, clientUrls, isLearner }: ClusterMember): string {
  const state = name === "" ? "unstarted" : "started";
  return [idText(id), state, name, peerUrls.join(), clientUrls.join(), isLearner].join(", ");
}

/** @throws ConclaveError unless exactly one member has this ID or name */
function findMember(members: readonly ClusterMember[], word: string): ClusterMember {
  const id = word.toLowerCase().replace(/^0+/, "");
  const [found, other] = members.filter((each) => idText(each.id) === id || each.name === word);
  if (found !== undefined && other === undefined) return found;
  const count = found === undefined ? "no member" : "more than one member";
  const message = `${count} has the ID or name ${JSON.stringify(word)}; conclave member list prints the IDs`;
  throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}

interface EndpointStatus extends Partial<MemberStatus> {
  readonly endpoint: string;
  readonly errors: readonly string[];
  readonly findings?: Findings;
}

const NOT_FOLLOWING =
  "no leader at this member, which is starting or cannot reach the others; its log has the cause";

/** An endpoint that refuses for lack of a leader says nothing about a cluster that has one. */
function withOwnErrors(statuses: readonly EndpointStatus[]): readonly EndpointStatus[] {
  if (!statuses.some(({ leaderId = 0n }) => leaderId !== 0n)) return statuses;
  const reworded = (error: string): string => (error.startsWith(NO_LEADER) ? NOT_FOLLOWING : error);
  return statuses.map((status) => ({ ...status, errors: status.errors.map(reworded) }));
}

/** A recovery keeps the cluster's ID, and clusters with the same settings share it. */
function areApart(a: EndpointStatus, b: EndpointStatus): boolean {
  return (["clusterId", "clusterIdentity"] as const).some(
    (field) => a[field] !== undefined && b[field] !== undefined && a[field] !== b[field],
  );
}

function withClusterErrors(statuses: readonly EndpointStatus[]): readonly EndpointStatus[] {
  return statuses.map((status) => {
    const other = statuses.find((each) => areApart(each, status));
    if (other === undefined) return status;
    const error = `belongs to a different cluster from ${other.endpoint}, so a lock can have a holder in each`;
    return { ...status, errors: [...status.errors, error] };
  });
}

/**
 * `conclave status`. Each endpoint is asked separately, so that it works without a quorum.
 * @returns the lines and warnings to print, and whether all endpoints answered, belong to one cluster, have a leader and accept writes
 */
export async function clusterStatus(
  args: ArgumentsOf<"status">,
  host: ProcessHost,
  stop: AbortSignal,
): Promise<{
  readonly lines: readonly string[];
  readonly warnings: readonly string[];
  readonly isHealthy: boolean;
}> {
  const connectTo = async (endpoints: readonly string[]): Promise<Client> =>
    (await connectInTime({ ...args, endpoints }, host, stop)).client;
  const ask = async (endpoint: string): Promise<EndpointStatus> => {
    try {
      await using client = await connectTo([endpoint]);
      return await statusOf(client, endpoint, args);
    } catch (error) {
      if (!(error instanceof ConclaveError)) throw error;
      const status = await statusWithoutSignIn(endpoint, args, error);
      return status ?? { endpoint, errors: [error.message] };
    }
  };
  const askMembers = async (): Promise<EndpointStatus[]> => {
    await using client = await connectTo(args.endpoints);
    const statuses = (await client.admin.members()).map(({ id, clientUrls: [url] }) =>
      url === undefined ? { endpoint: "-", id, errors: ["not started"] } : ask(url),
    );
    const members = await Promise.all(statuses);
    // The list comes from one endpoint, and says nothing about the cluster of the others.
    const unlisted = args.endpoints.filter((url) => !members.some((it) => it.endpoint === url));
    const others = args.endpoints.length === 1 ? [] : await Promise.all(unlisted.map(ask));
    const isForeign = (other: EndpointStatus): boolean =>
      members.some((member) => areApart(member, other));
    return [...members, ...others.filter(isForeign)];
  };
  const askEndpoints = (): Promise<EndpointStatus[]> => Promise.all(args.endpoints.map(ask));
  const answers = await (args.isWholeCluster ? askMembers() : askEndpoints());
  const statuses = withClusterErrors(withOwnErrors(answers));
  const all = statuses.map(({ findings = NO_FINDINGS }) => findings);
  const rows = statuses.map(({ findings = NO_FINDINGS, ...status }) => ({
    ...status,
    conclaveVersion: conclaveVersionIn(findings.metrics),
    limits: limitsIn(findings.metrics),
    warnings: warningsFor(status.endpoint, findings, all, host.now().getTime()),
  }));
  return {
    lines: args.isJson ? [jsonOf(rows)] : tableLines([STATUS_HEADS, ...rows.map(cellsOf)]),
    warnings: args.isJson ? [] : [...new Set(rows.flatMap(({ warnings }) => warnings))],
    isHealthy: statuses.every(({ errors }) => errors.length === 0),
  };
}

async function statusOf(
  client: Client,
  endpoint: string,
  { connection }: ArgumentsOf<"status">,
  limits: CallOptions = {},
): Promise<EndpointStatus> {
  const status = await client.admin.status(limits);
  const isUnreported = status.leaderId === 0n && !status.errors.join().includes("no leader");
  const errors = isUnreported ? [...status.errors, "no leader"] : status.errors;
  const findings = await findingsOf(client, endpoint, connection, status.leaderId !== 0n);
  return { endpoint, ...status, errors, findings };
}

/** How long a member has to check a password and report its status. Milliseconds. */
const PASSWORD_TIMEOUT_MS = 3_000;

/**
 * A sign-in needs a majority, but a Conclave member checks Basic credentials by itself.
 * @returns null unless that explains the failure
 */
async function statusWithoutSignIn(
  endpoint: string,
  args: ArgumentsOf<"status">,
  failure: ConclaveError,
): Promise<EndpointStatus | null> {
  const { auth } = args.connection;
  if (auth === undefined || !("username" in auth) || !/no leader/.test(failure.message))
    return null;
  const basic = Buffer.from(`${auth.username}:${auth.password}`).toString("base64");
  const options = { ...args.connection, auth: { token: () => `Basic ${basic}` } };
  try {
    await using client = createClient(endpoint, options);
    const status = await statusOf(client, endpoint, args, { timeout: PASSWORD_TIMEOUT_MS });
    return status.leaderId === 0n ? status : null;
  } catch (error) {
    if (error instanceof ConclaveError) return null;
    throw error;
  }
}

const FACT_HEADS = ["ROLE", "VERSION", "SIZE", "REVISION", "TERM"];
const STATUS_HEADS = ["ENDPOINT", "ID", ...FACT_HEADS, ...LIMIT_HEADS, "HEALTH"];

interface StatusRow extends EndpointStatus {
  readonly conclaveVersion: string | null;
  readonly limits: ShownLimits | null;
}

function cellsOf(status: StatusRow): string[] {
  const { endpoint, id, leaderId, isLearner, version, sizeBytes, revision, raftTerm } = status;
  const role = id === leaderId ? "leader" : isLearner ? "learner" : "follower";
  // As SemVer build metadata, so that scripts find the same columns.
  const release = status.conclaveVersion === null ? "" : `+conclave.${status.conclaveVersion}`;
  const facts =
    sizeBytes === undefined
      ? ["-", "-", "-", "-", "-"]
      : [role, version + release, sizeText(sizeBytes), revision, raftTerm].map(String);
  return [
    endpoint,
    id === undefined ? "-" : idText(id),
    ...facts,
    ...limitCells(status.limits),
    status.errors.join("; ") || "ok",
  ];
}

/** IDs are hexadecimal, as in the text output. The copies drop the SDK's `toJSON`, which is decimal. */
function jsonOf(rows: readonly object[]): string {
  const copies = rows.map((row) => ({ ...row }));
  return JSON.stringify(copies, (_key, each: unknown) =>
    typeof each === "bigint" ? idText(each) : each,
  );
}
