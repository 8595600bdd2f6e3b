import { EXCLUSIVE } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { beginWait } from "../diagnostics.ts";
import { LockLostError } from "../errors.ts";
import { limitsOf } from "../limits.ts";
import { explainTimeout, isTimeout } from "../locks/explain-timeout.ts";
import { AcquisitionLimit } from "../ownership/acquisition.ts";
import {
  CANDIDATE_SUFFIX,
  type Entering,
  enterQueue,
  type QueueEntry,
} from "../ownership/entry.ts";
import { waitUntilGranted } from "../ownership/wait.ts";
import {
  CAMPAIGN_RULES,
  type CampaignOptions,
  type ElectionValue,
  electionBytes,
} from "./leader.ts";
import { Term, transferMark } from "./term.ts";

type Candidacy = CampaignOptions & { readonly value: ElectionValue };

/** How far a candidacy came. */
interface Progress {
  /** When it came to stand in the server's queue; null if it does not. */
  askedAt: number | null;
}

/**
 * Stands for an election until it is won. The term's work is told to stop when `ending` aborts, too.
 * @throws ConclaveError TIMEOUT or CANCELLED, after which nothing is left in the queue; SessionLostError if there is no timeout to
 *   wait for
 */
export async function campaign(
  context: ClientContext,
  name: string,
  options: Candidacy,
  ending: AbortSignal | null,
): Promise<Term> {
  using limit = new AcquisitionLimit(context, limitsOf(options, CAMPAIGN_RULES), () => {
    return `campaigning for ${JSON.stringify(name)}`;
  });
  const progress: Progress = { askedAt: null };
  const endWait = beginWait("election", [name]);
  for (;;) {
    try {
      const term = await campaignOnce(context, name, options, limit, progress);
      endWait?.(null);
      if (ending !== null) term.endWith(ending);
      return term;
    } catch (error) {
      if (typeof options.session !== "object" && limit.beginsAnew(error)) continue;
      endWait?.(error);
      if (!isTimeout(error) || !limit.signal.aborted) throw error;
      throw await explainTimeout(context, [name], error, progress.askedAt);
    }
  }
}

async function campaignOnce(
  context: ClientContext,
  name: string,
  options: Candidacy,
  limit: AcquisitionLimit,
  progress: Progress,
): Promise<Term> {
  const { value } = options;
  const { session, closeOwn } = context.sessions.choose(options.session);
  try {
    limit.restOn(session);
    const { signal } = limit;
    const kind = { claim: EXCLUSIVE, suffix: CANDIDATE_SUFFIX };
    const isPatient = options.timeout !== undefined;
    const entering = { names: [name], ...kind, value: electionBytes(value), session, isPatient };
    let entry = await enterQueue(context, entering, signal);
    let revision = entry.createRevision;
    progress.askedAt = revision;
    if (!entry.wasGranted) {
      ({ entry, revision } = await standUntilElected(context, entering, entry, signal));
    }
    session.assert();
    return new Term(context, entry, revision, value, closeOwn);
  } catch (error) {
    await closeOwn();
    throw error;
  }
}

/**
 * Waits as a candidate until elected. One who had to step back for a transfer stands again, behind the others.
 * @returns its entry, which may be a later one then, and the revision that proved it
 * @throws as {@link waitUntilGranted} does
 */
async function standUntilElected(
  context: ClientContext,
  entering: Entering,
  first: QueueEntry,
  signal: AbortSignal,
): Promise<{ readonly entry: QueueEntry; readonly revision: number }> {
  let entry = first;
  while (!entry.wasGranted) {
    try {
      const revision = await waitUntilGranted(context, entry, "LEADERSHIP_LOST", signal);
      return { entry, revision };
    } catch (error) {
      if (!(error instanceof LockLostError) || signal.aborted) throw error;
      if (!(await hadToStepBack(context, entry, signal))) throw error;
      entry = await enterQueue(context, entering, signal);
    }
  }
  return { entry, revision: entry.createRevision };
}

async function hadToStepBack(
  { kv }: ClientContext,
  entry: QueueEntry,
  signal: AbortSignal,
): Promise<boolean> {
  const key = transferMark(entry.keys[0]!);
  if ((await kv.get(key, { signal })) === null) return false;
  kv.delete(key).catch(() => {}); // It goes with the lease of who leads now, too.
  return true;
}
