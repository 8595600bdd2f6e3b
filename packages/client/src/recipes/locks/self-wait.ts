import type { Claim } from "@conclave/wire";

/**
 * What a task can do that requests a lock that it holds, if `reentrant` would be refused too.
 * @returns undefined if `reentrant` is the remedy
 */
export function remedyBesidesReentry(held: Claim, requested: Claim): string | undefined {
  if (held.kind === "permits" || requested.kind === "permits") {
    return "request all the permits that the task needs at once";
  }
  if (held.kind === "shared" && requested.kind === "exclusive") {
    return "make the first request exclusive, because a shared lock cannot be upgraded";
  }
  return undefined;
}
