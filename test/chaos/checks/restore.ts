import { isDeepStrictEqual } from "node:util";
import { connect } from "@conclave/client";
import { countChecked } from "../../simulation/checks/coverage.ts";
import { check } from "../../simulation/checks/violation.ts";
import { Backup } from "../backup.ts";
import type { ChaosCluster } from "../cluster.ts";
import type { ChaosMember } from "../member.ts";
import { agreedRevision } from "../verify.ts";
import { PREFIX } from "../workers/key-names.ts";
import { checkServing } from "./serving.ts";

/**
 * Restores the cluster without the `missing` members. It must serve the same keys with higher
 * fences, and accept those members when they are restored later. Requires: no client is writing.
 */
export async function checkRestore(
  cluster: ChaosCluster,
  missing: readonly ChaosMember[],
): Promise<void> {
  const saved = await readKeys(cluster);
  const backup = await Backup.save(cluster);
  const before = await checkServing(cluster, "after a backup");
  await backup.replaceCluster(missing);
  const after = await checkServing(cluster, `after a restore with ${missing.length} missing`);
  check(after > before, () => `fence ${after} was issued after a restore, and ${before} before it`);
  const restored = await readKeys(cluster);
  check(isDeepStrictEqual(restored, saved), () => `saved ${saved}, but restored ${restored}`);
  countChecked("restores", saved.length);
  await backup.restore(missing);
  await agreedRevision(cluster);
}

async function readKeys({ endpoints, app }: ChaosCluster): Promise<readonly string[]> {
  await using client = await connect(endpoints, { ...app, timeout: "30s" });
  const { items } = await client.kv.getAll(PREFIX.shared);
  return items.map(({ keyText, text, modRevision }) => `${keyText}=${text}@${modRevision}`);
}
