import { type ByteString, bytesOf, ZERO_BYTE } from "@conclave/base";
import type { Viewer } from "@conclave/console";
import { AFTER_ALL_KEYS } from "@conclave/state-machine";
import type { UsersView } from "../../reporting/member-view.ts";
import type { ViewContext } from "../feed/view-context.ts";

/** Separate ranges of a user that each update of a page may send or count. Count. */
export const RANGES_MAX = 100;

/** Beyond the limit, the last range covers all the remaining ones. */
export function writableBy(users: UsersView, user: ByteString): Viewer["writable"] {
  if (users.refusalButRoot(user) === null) return null;
  const ranges = users.rightsOf(user)?.writable.intervals() ?? [];
  if (ranges.length <= RANGES_MAX) return ranges;
  const last = RANGES_MAX - 1;
  return [...ranges.slice(0, last), [ranges[last]![0], ranges.at(-1)![1]]];
}

/** The number of keys that the user may read, or null if its ranges exceed the limit. */
export function countReadableKeys({ member, user }: ViewContext): number | null {
  const { users, state } = member;
  if (users.refusalButRoot(user) === null) return state.keyCount;
  const ranges = users.rightsOf(user)?.readable.intervals() ?? [];
  if (ranges.length > RANGES_MAX) return null;
  let count = 0;
  for (const [start, end] of ranges) {
    const rangeEnd = bytesOf(end === AFTER_ALL_KEYS ? ZERO_BYTE : end);
    const answer = member.range({ key: bytesOf(start || ZERO_BYTE), rangeEnd, countOnly: true });
    if (answer.kind !== "refused") count += answer.count;
  }
  return count;
}
