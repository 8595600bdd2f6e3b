/** Whether a small message would wait behind large ones on a path's connection. */
import type { MemberTable } from "./member-table.ts";
import { isReceivingSince, type Path } from "./path.ts";
import { isLarge } from "./rerouting.ts";
import { TICK_MS } from "./ticks.ts";

export const isDownloading = (path: Path, nowMs: number): boolean =>
  isReceivingSince(path, nowMs - 2 * TICK_MS);

/** An upload looks like a slow member, which a whole fleet must not dial again. */
export function hasBacklog({ fleetMs }: MemberTable, path: Path, nowMs: number): boolean {
  const isUploading = fleetMs === 0 && path.link.connection?.calls.some(isLarge);
  return isUploading || isDownloading(path, nowMs);
}
