// @module-tag consensus
// @module-tag network
// @module-tag needs/cpu

/** A member catches up through a link or a disk that needs ten times the timeout of a request. */
import { describe, expect, test } from "vitest";
import { DEFAULT_LOG_LIMITS } from "../../../packages/server/src/member/resources/log-truncator.ts";
import { slowLink } from "../slow-link.ts";
import { SmallCluster } from "./small-cluster.ts";

const VALUE = "x".repeat(100_000);
const LIMIT_MS = 400_000;

describe.for(["link", "disk"])("with a slow %s", (slow) => {
  /** The third member has missed ten large writes, and more small ones. */
  async function behind(snapshotCount: number) {
    const link = slowLink((_, to) => to === "m3");
    // The leader keeps as much of its log for a member that is behind as a real one.
    const { cutBytes, neededBytesMax, neededEntriesMax } = DEFAULT_LOG_LIMITS;
    const small = new SmallCluster(3, 1, snapshotCount, {
      cutBytes,
      neededBytesMax,
      neededEntriesMax,
    });
    const member = small.member(2);
    await small.until("a leader", () => small.leader?.node?.consensus.isLeading === true);
    await small.pass(1_000);
    const fill = async (): Promise<void> => {
      await small.until("a leader", () => small.leader?.node?.consensus.isLeading === true);
      for (let at = 0; at < 10; at += 1) await small.put(`large ${at}`, VALUE);
      await small.work(40);
      await small.pass(30_000);
    };
    const slowDown = (): void => {
      if (slow === "link") link.up.bytesPerSecond = 20_000;
      else member.disk.troubles.slowMs = 5_000;
    };
    /** Writes once a second meanwhile. */
    const untilDone = async (isDone: () => boolean): Promise<void> => {
      const endMs = small.cluster.clock.nowMs() + LIMIT_MS;
      while (!isDone() && small.cluster.clock.nowMs() < endMs) {
        await small.work(1);
        await small.pass(1_000);
      }
      expect(isDone()).toBe(true);
    };
    const lag = () =>
      (small.leader?.node?.state.machine.revision ?? Infinity) -
      (member.node?.state.machine.revision ?? 0);
    return { small, member, fill, slowDown, untilDone, isCurrent: () => lag() < 15 };
  }

  test.for([
    { source: "the log", snapshotCount: 1_000, snapshots: 0 },
    { source: "one snapshot", snapshotCount: 5, snapshots: 1 },
  ])("a member catches up from $source while writes continue", { timeout: 60_000 }, async (it) => {
    const { small, member, fill, slowDown, untilDone, isCurrent } = await behind(it.snapshotCount);
    member.crash();
    await fill();
    member.start();
    await small.until("it runs", () => member.node !== null);
    slowDown();
    await untilDone(isCurrent);
    expect(member.snapshotsInstalled).toBe(it.snapshots);
  });

  test("a damaged state is repaired", { timeout: 60_000 }, async () => {
    const { small, member, fill, slowDown, untilDone, isCurrent } = await behind(1_000);
    await fill();
    await small.damage(member);
    slowDown();
    await untilDone(() => small.isQuarantined(member));
    await untilDone(() => !small.isQuarantined(member) && isCurrent());
  });
});
