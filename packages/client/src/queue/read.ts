import type { ClientContext } from "../context.ts";
import type { Op } from "../kv/op.ts";
import type { Results } from "../kv/txn.ts";
import type { CallLimits } from "../transport/transport.ts";

/** Reads at one revision, as the cluster agrees on it. @throws ConclaveError */
export async function readTogether<const Ops extends readonly Op<unknown>[]>(
  context: ClientContext,
  limits: CallLimits,
  ...ops: Ops
): Promise<{ readonly revision: number; readonly results: Results<Ops> }> {
  const { revision, results } = await context
    .txn()
    .then(...ops)
    .commitAs("read", limits);
  return { revision, results: results as Results<Ops> };
}
