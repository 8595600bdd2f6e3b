/** The steps at which the parties of a cyclic barrier arrive. */
import { escaped } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { op } from "../../etcd/kv/op.ts";
import { DIAGNOSIS_TIMEOUT_MS } from "../../ownership/acquisition/explain-timeout.ts";
import { disagreementError, queuePrefix } from "../../ownership/mutex/order.ts";
import { must } from "../../support/arguments/arguments.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { areAtDifferentSteps, arrivalsAmong, type Round, type Rounds } from "./rounds.ts";

/** The parties that are read from each end of a broken round. Count. */
const READ_MAX = 10;

/** @throws TypeError */
export function stepOf({
  by,
  step,
}: {
  readonly by?: unknown;
  readonly step?: unknown;
}): string | undefined {
  if (by === undefined && step === undefined) return undefined;
  const isValid = (typeof step === "string" && step !== "") || Number.isFinite(step);
  const expected = 'a string or a number that names the phase, as in { by: "eu", step: "load" }';
  must(isValid, "step", expected, step);
  return String(step);
}

/**
 * Reads who was where when a round was broken. A party that differs breaks it on its arrival, so it
 * is among the last. Never rejects.
 * @returns null if the steps were equal, or cannot be read
 */
export async function stepsError(
  context: ClientContext,
  name: string,
  rounds: Rounds,
  { generation, upTo: revision }: Round,
): Promise<ConclaveError | null> {
  const range = { revision, minCreateRevision: rounds.upToBefore(generation) + 1, limit: READ_MAX };
  const reads = (["ascend", "descend"] as const).map((order) =>
    op.getAll({ prefix: queuePrefix(name) }, { ...range, sort: { by: "create", order } }),
  );
  const read = await context
    .readAll({ timeoutMs: DIAGNOSIS_TIMEOUT_MS }, ...reads)
    .catch(() => null);
  const pairs = new Map(read?.results.flatMap(({ items }) => items.map((it) => [it.keyText, it])));
  const arrivals = arrivalsAmong(name, [...pairs.values()]);
  if (!areAtDifferentSteps(arrivals)) return null;
  const places = arrivals.flatMap(({ who, step }) =>
    step === undefined ? [] : `${escaped(who ?? "a party")} is at ${JSON.stringify(step)}`,
  );
  return disagreementError(name, `the parties are at different steps: ${places.join(", ")}`);
}
