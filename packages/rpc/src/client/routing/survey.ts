/**
 * Finds the leader and measures the distance of each member, for `pick.ts`. A survey asks members
 * about themselves. Only a response to a call starts one, so an idle client sends none.
 */
import type { Answer, CallOptions, Survey } from "../../grpc/call.ts";
import type { Step } from "./events.ts";
import type { MemberTable } from "./member-table.ts";
import type { Path } from "./path.ts";
import { NEVER } from "./time.ts";

/**
 * Time between two surveys. It doubles while calls keep missing the leader, which may not be among
 * the endpoints. ms
 */
const DELAY_MS = { min: 100, max: 5_000 } as const;
/**
 * In a fleet, a survey takes this many calls that missed the leader. Most of its clients make too
 * few to benefit.
 */
const FLEET_MISSES = 16;

/** Starts a survey if the answer to a call shows that the table does not know the leader. */
export function surveyIfMissed(
  s: Step,
  { memberId, raftTerm, options }: Answer & { readonly options?: CallOptions | undefined },
): void {
  const { table } = s;
  if (!benefitsFromSurvey(table, options)) return;
  if (raftTerm > 0 && raftTerm !== table.raftTerm) onRaftTerm(s, raftTerm);
  // A single path leaves no choice.
  if (table.paths.length < 2 || memberId === table.leader?.memberId) return;
  table.misses += 1;
  if (isSurveyDue(s)) startSurvey(s);
}

/** Calls for the leader keep the survey current. The others need only the first, for distances. */
function benefitsFromSurvey(table: MemberTable, options: CallOptions | undefined): boolean {
  const destination = options?.destination;
  return destination === "leader" || (destination !== undefined && table.misses === 0);
}

function isSurveyDue({ table, nowMs }: Step): boolean {
  if (table.fleetMs > 0 && table.misses % FLEET_MISSES !== 0) return false;
  const delayMs = Math.min(DELAY_MS.max, DELAY_MS.min * 2 ** table.surveys);
  return nowMs >= table.surveyedAtMs + delayMs;
}

function startSurvey({ table, nowMs, actions }: Step): void {
  table.surveyedAtMs = nowMs;
  table.surveys += 1;
  // A known leader is usually missed because its connection has been idle, which a request ends.
  const paths = table.leader === null ? table.paths : [table.leader.path];
  for (const path of paths.filter(({ surveyedAtMs }) => surveyedAtMs === null)) {
    path.surveyedAtMs = nowMs;
    actions.push({ kind: "survey", path });
  }
}

/** A member has answered with another Raft term, so the leader is unknown. */
export function onRaftTerm({ table, nowMs }: Step, raftTerm: number): void {
  // The first term that a client sees is no election, and a lower one belongs to a new cluster.
  if (table.raftTerm > 0 && raftTerm > table.raftTerm) table.electedAtMs = nowMs;
  table.raftTerm = raftTerm;
  table.leader = null;
  table.surveys = 0;
}

/** @param survey null if the member has not answered */
export function onSurveyResult(s: Step, path: Path, survey: Survey | null): void {
  const { table, nowMs } = s;
  path.distanceMs = survey === null ? NEVER : nowMs - path.surveyedAtMs!;
  path.surveyedAtMs = null;
  forgetLeaderAt(table, path);
  // A leader that is cut off reports itself for a while after it has been replaced.
  if (!survey?.isLeader || survey.raftTerm < table.raftTerm) return;
  if (survey.raftTerm > table.raftTerm) onRaftTerm(s, survey.raftTerm);
  table.leader = { path, memberId: survey.memberId };
}

export function forgetLeaderAt(table: MemberTable, path: Path): void {
  if (path === table.leader?.path) table.leader = null;
}
