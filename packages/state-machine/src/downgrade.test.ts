// @module-tag consensus
// @module-tag compatibility
// @module-tag needs/node

import { DowngradeAction, DowngradeRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { CommandKind } from "./command.ts";
import { StateMachine } from "./state-machine.ts";
import { Member } from "./testing/member.ts";

class Cluster extends Member {
  downgrade(action: DowngradeAction, version = ""): string {
    const body = DowngradeRequest.encode({ action, version });
    const result = this.execute(CommandKind.DOWNGRADE, body);
    return result.kind === "refused" ? result.refusal : result.kind;
  }

  /** The same state, loaded from its records. */
  restarted(): StateMachine {
    const machine = new StateMachine({ store: this.store });
    for (const [key, value] of this.store.entries()) machine.load(key, value);
    machine.finishLoad();
    return machine;
  }
}

test("only one downgrade can be in progress until it is cancelled", () => {
  const cluster = new Cluster();
  const { ENABLE, CANCEL } = DowngradeAction;
  expect(cluster.downgrade(CANCEL)).toBe("noInflightDowngrade");
  expect(cluster.downgrade(ENABLE, "3.5.0")).toBe("downgrade");
  expect(cluster.machine.downgradeTarget).toBe("3.5.0");
  expect(cluster.downgrade(ENABLE, "3.4.0")).toBe("downgradeInProcess");
  expect(cluster.machine.downgradeTarget).toBe("3.5.0");
  expect(cluster.downgrade(CANCEL)).toBe("downgrade");
  expect(cluster.machine.downgradeTarget).toBe("");
});

test("the downgrade target is in the digest, and survives a restart like the batch version", () => {
  const cluster = new Cluster();
  const digests = [cluster.machine.digest];
  expect(cluster.machine.batchVersion).toBe(1);
  cluster.downgrade(DowngradeAction.ENABLE, "3.5.0");
  digests.push(cluster.machine.digest);
  const { downgradeTarget, digest, batchVersion } = cluster.restarted();
  expect({ downgradeTarget, digest, batchVersion }).toEqual({
    downgradeTarget: "3.5.0",
    digest: digests[1],
    batchVersion: 2,
  });
  cluster.downgrade(DowngradeAction.CANCEL);
  digests.push(cluster.machine.digest);
  expect(digests[1]).not.toBe(digests[0]);
  expect(digests[2]).toBe(digests[0]);
  expect(cluster.restarted().batchVersion).toBe(2);
});
