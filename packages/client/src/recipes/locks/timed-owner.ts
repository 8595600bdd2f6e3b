/** Finds a timed lock by the `owner` in its entry, instead of by its token. */
import { timedEntryLease } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { op } from "../../etcd/kv/op.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { entryFacts } from "../../ownership/acquisition/queued-entries.ts";
import type { TimedLockId } from "../../ownership/acquisition/token.ts";
import { isEntryOf } from "../../ownership/mutex/longer-names.ts";
import { disagreementError, queuePrefix } from "../../ownership/mutex/order.ts";
import { must } from "../../support/arguments/arguments.ts";

/** @throws TypeError */
export function checkOwner(owner: unknown): asserts owner is string {
  must(typeof owner === "string" && owner !== "", "owner", "a non-empty string", owner);
}

/**
 * The first entry of the first name, if it belongs to the owner. It may still be waiting.
 * @throws ConclaveError FAILED_PRECONDITION if it has other names, which share its lease
 */
export async function findOwned(
  context: ClientContext,
  names: readonly string[],
  owner: string,
  limits: CallLimits,
): Promise<TimedLockId | null> {
  const name = names[0]!;
  const queue = op.getAll({ prefix: queuePrefix(name) }, { sort: { by: "create" } });
  const { results } = await context.readAll(limits, queue);
  const first = results[0].items.find((pair) => isEntryOf(name, pair));
  if (first === undefined || timedEntryLease(first.keyText) === null) return null;
  const facts = entryFacts(first);
  if (facts?.owner !== owner) return null;
  const held = JSON.stringify(facts.names ?? [name]);
  if (held !== JSON.stringify(names))
    throw disagreementError(name, `its owner has locked ${held}; pass exactly these names`);
  const segment = first.keyText.slice(queuePrefix(name).length);
  const keys = names.map((each) => queuePrefix(each) + segment);
  return { keys, createRevision: first.createRevision };
}
