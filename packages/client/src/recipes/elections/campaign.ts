import { EXCLUSIVE } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { Acquisition, acquisitionLimitsOf } from "../../ownership/acquisition/acquisition.ts";
import { createIfFree } from "../../ownership/acquisition/try-lock.ts";
import { CANDIDATE_SUFFIX, type EntryOptions } from "../../ownership/mutex/entry.ts";
import { Entry } from "../../ownership/mutex/mutex.ts";
import { shortcutOf } from "../../ownership/waiting/shortcuts.ts";
import { limitsOf } from "../../support/arguments/limits.ts";
import { LockLostError } from "../../support/errors/errors.ts";
import { retry } from "../../support/runtime/retry.ts";
import {
  CAMPAIGN_RULES,
  type CampaignOptions,
  type ElectionValue,
  electionBytes,
} from "./leader.ts";
import { pastLongerNames } from "./longer-names.ts";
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
  const { priority: _, ...given } = options;
  const limits = acquisitionLimitsOf(limitsOf(given, CAMPAIGN_RULES));
  const { session } = options;
  const acquisition = new Acquisition(
    context,
    "campaigning for",
    { names: [name], session },
    limits,
  );
  const enter = async (entryOptions: EntryOptions): Promise<Entry> => {
    const entry = await (acquisition.isImmediate
      ? acquisition.orTimeout(enterIfFree(acquisition, entryOptions))
      : acquisition.enter(entryOptions));
    onQueued?.();
    return entry;
  };
  return await acquisition.wait("election", () => campaignOnce(name, options, acquisition, enter));
}

/** @returns null if the election has a leader */
async function enterIfFree(acquisition: Acquisition, options: EntryOptions): Promise<Entry | null> {
  const leaseId = await acquisition.open(options.session, false);
  const entry = new Entry(acquisition.context, { ...options, waitsOutOutages: false }, leaseId);
  acquisition.entry = entry;
  let isCreated = false;
  try {
    isCreated = await createIfFree(entry, acquisition.signal);
    return isCreated ? entry : null;
  } finally {
    if (!isCreated) entry.discard();
  }
}

async function campaignOnce(
  name: string,
  options: Candidacy,
  acquisition: Acquisition,
  enter: (options: EntryOptions) => Promise<Entry>,
): Promise<Term> {
  const [{ context }, { value }] = [acquisition, options];
  const { session, closeOwn } = context.sessions.choose(options.session);
  try {
    acquisition.bindTo(session);
    const { signal } = acquisition;
    const mark = priorityMark(options.priority);
    const kind = { code: "LEADERSHIP_LOST", claim: EXCLUSIVE, suffix: CANDIDATE_SUFFIX } as const;
    const entryOptions = { ...kind, names: [name], mark, value: electionBytes(value), session };
    // A candidate that had to step back for a transfer queues again, behind the others.
    for (;;) {
      const entry = await enter(entryOptions);
      acquisition.onWaitingForOthers();
      try {
        const waiting = {
          shortcut: pastLongerNames(entry, shortcutOf(entry)),
          lastAttempt: acquisition.lastAttemptOf(entry),
        };
        const grant = await entry.untilGranted(signal, waiting);
        return new Term(grant, value, closeOwn);
      } catch (error) {
        if (!(error instanceof LockLostError) || signal.aborted) throw error;
        if (!(await hadToStepBack(entry, signal))) throw error;
      }
    }
  } catch (error) {
    await acquisition.untilRevoked(closeOwn());
    throw error;
  }
}

async function hadToStepBack(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const { kv, runtime } = entry.context;
  const key = transferMark(entry.keys[0]!);
  if ((await retry(runtime, { signal }, () => kv.get(key, { signal }))) === null) return false;
  kv.delete(key).catch(() => {}); // If this fails, the key expires with its lease.
  return true;
}
