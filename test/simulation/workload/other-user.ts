import { Status } from "@conclave/base";
import { KV } from "@conclave/wire";
import { countChecked } from "../checks/coverage.ts";
import { check } from "../checks/violation.ts";
import { bytesOfText, type WorkClient } from "./client.ts";

const THINK_MS_MAX = 200;

/**
 * U1: a service with the wrong prefix can neither read nor write, even on a member that is still
 * starting or catching up. The replay omits its writes, so the other checks notice any effect.
 */
export async function workOutsidePrefix(client: WorkClient): Promise<void> {
  const key = bytesOfText("k/0");
  while (client.user !== null && !client.isStopping) {
    await client.think(THINK_MS_MAX);
    const answers = await Promise.all([
      client.call(KV.Range, { key, serializable: true }),
      client.call(KV.Range, { key }),
      client.call(KV.Put, { key }),
    ]);
    countChecked(
      "permissions",
      answers.filter(({ status }) => status.code === Status.PERMISSION_DENIED).length,
    );
    const served = answers.findIndex(({ response }) => response !== null);
    check(
      served < 0,
      () => `U1: request ${served} of ${client.name} was served outside its prefix`,
    );
  }
}
