/** Finds the leader and measures the distance of each member, for `pick.ts`. Only a response to a call starts a survey, so an idle client sends none. */
import type { Answer, CallOptions, Survey } from "../grpc/call.ts";
import { type MemberTable, NEVER, type Path } from "./member-table.ts";

/** Time between two surveys. It doubles while calls keep missing the leader, which may not be among the endpoints. ms */
const DELAY_MS = { min: 100, max: 5_000 } as const;
/** In a fleet, a survey takes this many calls that missed the leader. Most of its clients make too few to benefit. */
const FLEET_MISSES = 16;

/** Notes which member has answered a call. @returns the paths to survey now */
export function pathsToSurvey(
  table: MemberTable,
  { memberId, raftTerm, options }: Answer & { readonly options?: CallOptions | undefined },
  nowMs: number,
): readonly Path[] {
  const destination = options?.destination;
  if (destination === undefined || (destination !== "leader" && table.misses > 0)) return [];
  if (raftTerm > 0 && raftTerm !== table.term) onTerm(table, raftTerm, nowMs);
  if (table.paths.length < 2 || memberId === table.leader?.memberId) return [];
  table.misses += 1;
  if (table.fleetMs > 0 && table.misses % FLEET_MISSES !== 0) return [];
  const delayMs = Math.min(DELAY_MS.max, DELAY_MS.min * 2 ** table.surveys);
  if (nowMs < table.surveyedAtMs + delayMs) return [];
  table.surveyedAtMs = nowMs;
  table.surveys += 1;
  // A known leader is usually missed because its connection has been idle, which a request ends.
  const paths = table.leader === null ? table.paths : [table.leader.path];
  return paths.filter(({ surveyedAtMs }) => surveyedAtMs === null);
}

export function onTerm(table: MemberTable, term: number, nowMs: number): void {
  if (table.term > 0 && term > table.term) table.electedAtMs = nowMs;
  table.term = term;
  table.leader = null;
  table.surveys = 0;
}

export function onSurvey(
  table: MemberTable,
  path: Path,
  survey: Survey | null,
  nowMs: number,
): void {
  path.distanceMs = survey === null ? NEVER : nowMs - path.surveyedAtMs!;
  path.surveyedAtMs = null;
  if (path === table.leader?.path) table.leader = null;
  // A leader that is cut off reports itself for a while after it has been replaced.
  if (!survey?.isLeader || survey.raftTerm < table.term) return;
  if (survey.raftTerm > table.term) onTerm(table, survey.raftTerm, nowMs);
  table.leader = { path, memberId: survey.memberId };
}
