import type { Client } from "../../client.ts";
import { warnOfUnseenLoss } from "../../lifecycle/shutdown-warnings.ts";

/**
 * Closes clients gracefully. None refuses work until all have drained and `afterDrains` is done,
 * because a request may use any of them. Requires: `afterDrains` never rejects.
 */
export async function closeTogether(
  clients: readonly Client[],
  graceMs: number,
  afterDrains: () => Promise<void>,
): Promise<void> {
  const drains = clients.map(() => Promise.withResolvers<void>());
  const ready = Promise.all(drains.map(({ promise }) => promise)).then(afterDrains);
  const closes = clients.map(async (client, index) => {
    const afterDrain = () => {
      drains[index]!.resolve();
      return ready;
    };
    await Promise.resolve(client.close({ grace: graceMs, afterDrain })).catch(warnOfUnseenLoss);
    await afterDrain(); // A client that was closed earlier does not call it.
  });
  await Promise.all([ready, ...closes]);
}

/** Empty for a test double that has only `close`. */
export function holdersOf(client: Client): readonly string[] {
  return client.context?.lifecycle.holders ?? [];
}
