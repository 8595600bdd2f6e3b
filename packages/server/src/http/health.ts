import { WHOLE_CLUSTER } from "@conclave/state-machine";
import { AlarmType } from "@conclave/wire";
import type { Member } from "../member/member.ts";
import type { CatchUp } from "../member/readiness/catch-up.ts";
import type { Boundary } from "../reporting/boundary.ts";
import { textOf } from "../storage/disk/errors.ts";
import type { HttpCounts } from "./http-counts.ts";

/** The request as a handler sees it. There is no body, because these endpoints are read with GET. */
export interface HttpQuery {
  readonly query: URLSearchParams;
  /** Aborts when the client disconnects or the request times out. */
  readonly signal: AbortSignal;
}

export interface HttpAnswer {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** A plain-text response that browsers may not interpret as anything else. */
export function textAnswer(
  status: number,
  body: string,
  headers: Readonly<Record<string, string>> = {},
): HttpAnswer {
  return {
    status,
    contentType: "text/plain; charset=utf-8",
    body,
    headers: { "X-Content-Type-Options": "nosniff", ...headers },
  };
}

/** Alarms by etcd's names. */
export type AlarmName = "NOSPACE" | "CORRUPT";

export function alarmNameOf(alarm: AlarmType): AlarmName {
  return alarm === AlarmType.NOSPACE ? "NOSPACE" : "CORRUPT";
}

/** The state of a member that the health endpoints report. */
export interface HealthSource {
  /** Whether this member knows the leader. */
  hasLeader(): boolean;
  isLearner(): boolean;
  /** Alarms raised anywhere in the cluster. */
  activeAlarms(): readonly AlarmName[];
  /** Checks that this member can serve a linearizable read. Rejects with the reason. */
  linearizableRead(signal: AbortSignal): Promise<void>;
  /** Checks that this member can read its own store. Rejects with the reason. */
  serializableRead(signal: AbortSignal): Promise<void>;
}

/**
 * `/health` checks alarms, then the leader, then a read, and reports the first failure. Bodies, codes and reasons are those of etcd 3.6: 200
 * `{"health":"true","reason":""}` or 503. `?serializable=true` checks only this member, and `?exclude=NOSPACE` (repeatable) ignores an alarm.
 */
export async function answerHealth(
  source: HealthSource,
  request: HttpQuery,
  counts: HttpCounts,
): Promise<HttpAnswer> {
  const isSerializable = request.query.get("serializable") === "true";
  const reason = await failureReason(source, request, isSerializable);
  counts.onHealth(reason === null);
  if (reason === null)
    return { status: 200, contentType: "text/plain; charset=utf-8", body: healthBody("") };
  return textAnswer(503, `${healthBody(reason)}\n`);
}

async function failureReason(
  source: HealthSource,
  { query, signal }: HttpQuery,
  isSerializable: boolean,
): Promise<string | null> {
  const excluded = query.getAll("exclude");
  const alarm = source.activeAlarms().find((name) => !excluded.includes(name));
  if (alarm !== undefined) return `ALARM ${alarm}`;
  if (!isSerializable && !source.hasLeader()) return "RAFT NO LEADER";
  const read = isSerializable ? source.serializableRead(signal) : source.linearizableRead(signal);
  const failure = await failureOf(read, signal);
  return failure === null ? null : `RANGE ERROR:${failure}`;
}

function healthBody(reason: string): string {
  return JSON.stringify({ health: reason === "" ? "true" : "false", reason });
}

/** A named check, which rejects with the reason if it fails. */
type Check = (source: HealthSource, signal: AbortSignal) => Promise<void>;

/** Checks in the order in which a verbose answer lists them. */
const checks: Readonly<Record<string, Check>> = {
  data_corruption: async (source) => {
    if (source.activeAlarms().includes("CORRUPT")) throw new Error("alarm activated: CORRUPT");
  },
  serializable_read: (source, signal) => source.serializableRead(signal),
  linearizable_read: (source, signal) => source.linearizableRead(signal),
  non_learner: async (source) => {
    if (source.isLearner()) throw new Error("not supported for learner");
  },
};

/**
 * The checks of each probe. A failure of `/livez` means that a restart may help, so a fault of
 * other members must not cause it. `/readyz` means that the member can take traffic. NOSPACE fails
 * neither, because reads still work.
 */
const probes: Readonly<Record<string, readonly string[]>> = {
  livez: ["serializable_read"],
  readyz: ["data_corruption", "serializable_read", "linearizable_read", "non_learner"],
};

/** A set of checks that one path runs. */
export interface Probe {
  readonly type: string;
  readonly checks: readonly string[];
  /** Whether the path names a single check, which then cannot be excluded. */
  readonly isSingle: boolean;
}

/** Paths of the probes and of their single checks, such as `/readyz/linearizable_read`. */
export const probePaths: ReadonlyMap<string, Probe> = new Map(
  Object.entries(probes).flatMap(([type, names]): [string, Probe][] => [
    [`/${type}`, { type, checks: names, isSingle: false }],
    ...names.map((name): [string, Probe] => [
      `/${type}/${name}`,
      { type, checks: [name], isSingle: true },
    ]),
  ]),
);

/**
 * Runs the checks of a probe. Responds with 200 `ok`, preceded by a `[+]name ok` line per check if `?verbose`, or with 503 and all the lines
 * if one failed. `?exclude=name` (repeatable) skips a check. An unknown name is not an error, so that one probe configuration fits several
 * server versions.
 */
export async function answerProbe(
  source: HealthSource,
  { type, checks: names, isSingle }: Probe,
  { query, signal }: HttpQuery,
  counts: HttpCounts,
): Promise<HttpAnswer> {
  const excluded = isSingle ? [] : query.getAll("exclude");
  const asked = names.filter((name) => !excluded.includes(name));
  // The checks run concurrently, so that one that times out does not fail the others.
  const failures = await Promise.all(
    asked.map((name) => failureOf(checks[name]!(source, signal), signal)),
  );
  for (const [at, name] of asked.entries()) counts.onCheck(type, name, failures[at] === null);
  const hasFailed = failures.some((failure) => failure !== null);
  const lines = asked
    .map((name, at) => {
      const failure = failures[at] ?? null;
      return failure === null ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`;
    })
    .join("");
  if (hasFailed) return textAnswer(503, `${lines}\n`);
  return textAnswer(200, query.has("verbose") ? `${lines}ok\n` : "ok\n");
}

/** etcd's message, which comes from Go. */
const DEADLINE = "context deadline exceeded";

/** Why a check failed, or null if it passed. It fails when the signal aborts: a probe that fails is more informative than one that hangs. */
function failureOf(check: Promise<void>, signal: AbortSignal): Promise<string | null> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(DEADLINE);
    signal.addEventListener("abort", () => resolve(DEADLINE));
    check.then(() => null, textOf).then(resolve);
  });
}

const DISK_STUCK =
  "a write to the disk has not returned for a minute, while the other members work";

/** The {@link HealthSource} of a member. */
export function healthSourceOf(
  member: Member,
  catchUp: CatchUp,
  isStopping: () => boolean,
  boundary: Boundary,
): HealthSource {
  const { state, consensus, membership } = member;
  const isFor = (id: bigint): boolean => id === member.id || id === WHOLE_CLUSTER;
  return {
    hasLeader: () => consensus.raft.leader !== 0n,
    isLearner: () => consensus.raft.role === "learner",
    // Another member's corruption alarm does not make this member unhealthy.
    activeAlarms: () =>
      state.machine
        .alarms()
        .filter(({ alarm, memberID }) => alarm !== AlarmType.CORRUPT || isFor(memberID))
        .map(({ alarm }) => alarmNameOf(alarm)),
    // As in etcd, a member is healthy once it has published its URLs and serves calls.
    linearizableRead: async () => {
      // A load balancer must not send back the clients that the member has disconnected.
      if (isStopping()) throw new Error("the member is stopping");
      await membership.published;
      await catchUp.done;
      await new Promise<void>((resolve, reject) => {
        // The promise would turn an exception of the core into a failed check.
        boundary.sendToCore(() =>
          consensus.readLinearizable({
            onReadable: resolve,
            onRefused: (error) => reject(new Error(error.message)),
          }),
        );
      });
    },
    serializableRead: async () => {
      if (member.health.stall.stage === "dead") throw new Error(DISK_STUCK);
    },
  };
}
