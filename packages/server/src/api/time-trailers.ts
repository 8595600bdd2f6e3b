import { hostname } from "node:os";
import type { UnaryCall } from "@conclave/rpc";
import { CLOCK_TOLERANCE_MS, CLOCKS, TIME_TRAILER } from "@conclave/wire";
import type { Member } from "../member/member.ts";

/**
 * Sends the clocks by which a client can tell whether its own is wrong: this member's, its peers', and that of a client on a third host.
 * That client breaks the tie with a single member. It counts only if it agreed with the member, so clients cannot set each other's time.
 */
export function timeTrailers(
  { clock, peers }: Pick<Member, "clock" | "peers">,
  wallMs: () => number,
): (call: Pick<UnaryCall, "metadata" | "addTrailingMetadata">) => void {
  const ownHost = encodeURIComponent(hostname());
  /** The last two hosts that agreed, newest first. An origin is the wall clock minus the monotonic clock. */
  let witnesses: readonly { readonly host: string; readonly originMs: number }[] = [];
  return (call) => {
    const [timeMs, nowMs] = [wallMs(), clock.nowMs()];
    const [, clientMs, host = ""] = /^(\d+) \d+@(.+)/.exec(call.metadata.get(CLOCKS) ?? "") ?? [];
    const witness = witnesses.find((each) => each.host !== host);
    if (host !== ownHost && Math.abs(Number(clientMs) - timeMs) <= CLOCK_TOLERANCE_MS)
      witnesses = [{ host, originMs: timeMs - nowMs }, ...(witness ? [witness] : [])];
    const ofPeers = peers.links.connected.flatMap((id) => peers.traffic.of(id).clockOriginMs ?? []);
    const originsMs = ofPeers.length === 0 && witness ? [witness.originMs] : ofPeers;
    const timesMs = [timeMs, ...originsMs.map((ms) => Math.round(ms + nowMs))];
    call.addTrailingMetadata(TIME_TRAILER, String(timeMs));
    call.addTrailingMetadata(CLOCKS, timesMs.join(" "));
  };
}
