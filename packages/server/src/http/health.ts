import { WHOLE_CLUSTER } from "@conclave/state-machine";
import { AlarmType } from "@conclave/wire";
import type { CatchUp } from "../member/catch-up.ts";
import type { Member } from "../member/member.ts";
import type { HttpCounts } from "./http-counts.ts";

/** What a handler is told about a request. There is no body: all endpoints here are read with GET. */
export interface HttpQuestion {
  readonly query: URLSearchParams;
  /** Aborts when the client is gone or has waited long enough. */
  readonly signal: AbortSignal;
}

export interface HttpAnswer {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Plain text that no browser may take for anything else. */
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

/** What the health endpoints ask of the member they speak for. */
export interface HealthSource {
  /** Whether this member knows who leads. */
  hasLeader(): boolean;
  isLearner(): boolean;
  /** Alarms raised anywhere in the cluster. */
  activeAlarms(): readonly AlarmName[];
  /** Proves that this member can answer a read that a quorum stands behind. Rejects with the reason. */
  linearizableRead(signal: AbortSignal): Promise<void>;
  /** Proves that this member can read its own store. Rejects with the reason. */
  serializableRead(signal: AbortSignal): Promise<void>;
}

/**
 * `/health`: alarms, then leader, then a read, and the first that fails is the reason. Bodies, codes and
 * reasons as etcd 3.6: 200 `{"health":"true","reason":""}` or 503. `?serializable=true` asks about this
 * member alone; `?exclude=NOSPACE` (repeatable) overlooks an alarm.
 */
export async function answerHealth(
  source: HealthSource,
  question: HttpQuestion,
  counts: HttpCounts,
): Promise<HttpAnswer> {
  const isSerializable = question.query.get("serializable") === "true";
  const reason = await failureReason(source, question, isSerializable);
  counts.onHealth(reason === null);
  if (reason === null)
    return { status: 200, contentType: "text/plain; charset=utf-8", body: healthBody("") };
  return textAnswer(503, `${healthBody(reason)}\n`);
}

async function failureReason(
  source: HealthSource,
  { query, signal }: HttpQuestion,
  isSerializable: boolean,
): Promise<string | null> {
  const excluded = query.getAll("exclude");
  const alarm = source.activeAlarms().find((name) => !excluded.includes(name));
  if (alarm !== undefined) return `ALARM ${alarm}`;
  if (!isSerializable && !source.hasLeader()) return "RAFT NO LEADER";
  try {
    const read = isSerializable ? source.serializableRead(signal) : source.linearizableRead(signal);
    await withinTime(read, signal);
    return null;
  } catch (error) {
    return `RANGE ERROR:${messageOf(error)}`;
  }
}

function healthBody(reason: string): string {
  return JSON.stringify({ health: reason === "" ? "true" : "false", reason });
}

/** One named check: resolves, or rejects with what is wrong. */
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
 * Which checks stand behind a probe. `/livez`: restarting this process might help; it must not hang on
 * the other members. `/readyz`: send traffic here. NOSPACE fails neither, since reads still work.
 */
const probes: Readonly<Record<string, readonly string[]>> = {
  livez: ["serializable_read"],
  readyz: ["data_corruption", "serializable_read", "linearizable_read", "non_learner"],
};

/** Some checks that are asked for together. */
export interface Probe {
  readonly type: string;
  readonly checks: readonly string[];
  /** Asked for by its own path: then no check can be left out. */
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
 * Runs the checks of a probe. 200 `ok`, with one `[+]name ok` line for each check if `?verbose`; 503 with
 * the lines of all if one failed. `?exclude=name` (repeatable) leaves a check out; a name that does not
 * exist is no error, so that one probe fits servers of several versions.
 */
export async function answerProbe(
  source: HealthSource,
  { type, checks: names, isSingle }: Probe,
  { query, signal }: HttpQuestion,
  counts: HttpCounts,
): Promise<HttpAnswer> {
  const excluded = isSingle ? [] : query.getAll("exclude");
  const asked = names.filter((name) => !excluded.includes(name));
  // Side by side: a check that takes all the time there is leaves the others theirs.
  const failures = await Promise.all(
    asked.map((name) => failureOf(withinTime(checks[name]!(source, signal), signal))),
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

/** What is wrong; null: nothing. */
async function failureOf(check: Promise<void>): Promise<string | null> {
  try {
    await check;
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

/** etcd's words, which are Go's. */
const DEADLINE = "context deadline exceeded";

/** Waits no longer than the client does: a probe that hangs tells less than one that fails. */
async function withinTime(check: Promise<void>, signal: AbortSignal): Promise<void> {
  if (signal.aborted) throw new Error(DEADLINE);
  let onAbort = () => {};
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(new Error(DEADLINE));
    signal.addEventListener("abort", onAbort);
  });
  try {
    await Promise.race([check, aborted]);
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** What the health endpoints want to know, from the member itself. */
export function healthSourceOf(member: Member, catchUp: CatchUp): HealthSource {
  const { state, consensus, membership } = member;
  const isFor = (id: bigint): boolean => id === member.id || id === WHOLE_CLUSTER;
  return {
    hasLeader: () => consensus.raft.leader !== 0n,
    isLearner: () => consensus.raft.role === "learner",
    // A member that stands back with its own damage leaves the others healthy.
    activeAlarms: () =>
      state.machine
        .alarms()
        .filter(({ alarm, memberID }) => alarm !== AlarmType.CORRUPT || isFor(memberID))
        .map(({ alarm }) => alarmNameOf(alarm)),
    // As in etcd, a member is healthy once the others can find it and it serves calls.
    linearizableRead: async () => {
      await membership.published;
      await catchUp.done;
      await new Promise<void>((resolve, reject) => {
        consensus.readLinearizable({
          onReadable: resolve,
          onRefused: (error) => reject(new Error(error.message)),
        });
      });
    },
    serializableRead: async () => {},
  };
}
