import { EXCLUSIVE } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { LockLostError } from "../errors.ts";
import { limitsOf } from "../limits.ts";
import { Acquisition, waitToAcquire } from "../locks/acquisition.ts";
import {
  CANDIDATE_SUFFIX,
  type Entering,
  enterQueue,
  type QueueEntry,
} from "../ownership/entry.ts";
import { waitUntilGranted } from "../ownership/wait.ts";
import { retry } from "../retry.ts";
import {
  CAMPAIGN_RULES,
  type CampaignOptions,
  type ElectionValue,
  electionBytes,
} from "./leader.ts";
import { priorityMark } from "./priority.ts";
import { Term, transferMark } from "./term.ts";

type Candidacy = CampaignOptions & { readonly value: ElectionValue; readonly priority: number };

/**
 * Campaigns until elected.
 * @param onQueued called whenever the candidate has entered the server's queue
 * @throws ConclaveError TIMEOUT or CANCELLED, after which nothing is left in the queue; SessionLostError
 */
export async function campaign(
  context: ClientContext,
  name: string,
  options: Candidacy,
  onQueued?: () => void,
): Promise<Term> {
  const what = () => `campaigning for ${JSON.stringify(name)}`;
  const { priority: _, ...given } = options;
  using acquisition = new Acquisition(context, limitsOf(given, CAMPAIGN_RULES), what);
  const wait = { kind: "election", names: [name], session: options.session } as const;
  return await waitToAcquire(context, acquisition, wait, () =>
    campaignOnce(context, name, options, acquisition, onQueued),
  );
}

async function campaignOnce(
  context: ClientContext,
  name: string,
  options: Candidacy,
  acquisition: Acquisition,
  onQueued: (() => void) | undefined,
): Promise<Term> {
  const { value } = options;
  const { session, closeOwn } = context.sessions.choose(options.session);
  try {
    acquisition.bindTo(session);
    const { signal } = acquisition;
    const mark = priorityMark(options.priority);
    const kind = { claim: EXCLUSIVE, mark, suffix: CANDIDATE_SUFFIX };
    const entering = { names: [name], ...kind, value: electionBytes(value), session };
    const first = await enterQueue(context, entering, signal);
    acquisition.queuedAt = first.createRevision;
    onQueued?.();
    const { entry, revision } = await waitUntilElected(context, entering, first, signal);
    session.assert();
    return new Term(context, entry, revision, value, closeOwn);
  } catch (error) {
    await closeOwn();
    throw error;
  }
}

/**
 * Waits until elected. A candidate that had to step back for a transfer queues again, behind the others.
 * @returns its last entry, and the revision that proved the grant
 * @throws as {@link waitUntilGranted} does
 */
async function waitUntilElected(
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
  { kv, runtime }: ClientContext,
  entry: QueueEntry,
  signal: AbortSignal,
): Promise<boolean> {
  const key = transferMark(entry.keys[0]!);
  if ((await retry(runtime, { signal }, () => kv.get(key, { signal }))) === null) return false;
  kv.delete(key).catch(() => {}); // If this fails, the key expires with its lease.
  return true;
}
