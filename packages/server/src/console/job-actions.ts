import { Status } from "@conclave/base";
import { ConclaveError, compare, op } from "@conclave/client";
import {
  type Client,
  onceKeys,
  pausedText,
  QueueKeys,
  requestRun,
  ShardKeys,
  scheduleKeys,
  setDrained,
} from "@conclave/client/internal";
import type { Action } from "@conclave/console";
import { CallFailed } from "../gateway/errors.ts";
import { type Ask, CHANGED, GONE, invalid } from "./action-call.ts";
import { withClient } from "./user-client.ts";

/** The actions on jobs, queues and shards, which are performed through the SDK. */
export type JobAction = Extract<Action, { readonly in: string }>;

/** Dead letters in one action, which is as many as a page shows. Count. */
const LETTERS_MAX = 50;

type JobActions = {
  readonly [Kind in JobAction["kind"]]: (
    action: Extract<JobAction, { readonly kind: Kind }>,
    client: Client,
  ) => Promise<void>;
};

const JOB_ACTIONS: JobActions = {
  "run-job": async ({ name, createRevision }, client) => {
    const signal = AbortSignal.timeout(RECORD_MS);
    const seen = revision(createRevision);
    const run = { nowMs: Date.now(), signal, seen };
    if ((await requestRun(client, scheduleKeys(name), run)) === null) throw GONE;
  },
  "forget-once": async ({ name, modRevision }, client) => {
    // The lock only has to be free: its next holder finds no record.
    const { record, lock } = onceKeys(name);
    const isUnchanged = compare({ key: record }).modRevision.eq(revision(modRevision));
    const lockEntries = { prefix: `${lock}/` };
    const { succeeded, results } = await client
      .txn()
      .if(isUnchanged, compare(lockEntries).absent())
      .then(op.delete(record))
      .else(op.getAll(lockEntries, { countOnly: true }))
      .commit();
    if (!succeeded) throw results[0].count > 0 ? BUSY : CHANGED;
  },
  "pause-queue": async ({ name, pausedAt }, client) => {
    const seen = pausedAt === 0 ? 0 : revision(pausedAt);
    const key = new QueueKeys(name).of("paused");
    const { succeeded } = await client
      .txn()
      .if(compare({ key }).createRevision.eq(seen))
      .then(seen === 0 ? op.put(key, pausedText(Date.now())) : op.delete(key))
      .commit();
    if (!succeeded) throw CHANGED;
  },
  "drain-worker": async ({ name, worker, isDrained }, client) => {
    if (typeof isDrained !== "boolean") throw invalid("isDrained must be true or false");
    try {
      await setDrained(client, new ShardKeys(name), worker, isDrained);
    } catch (error) {
      if (error instanceof TypeError || error instanceof RangeError) throw invalid(error.message);
      throw error instanceof ConclaveError && error.code === "FAILED_PRECONDITION" ? GONE : error;
    }
  },
  "retry-dead": async ({ name, letters }, client) => {
    const given = lettersOf(letters);
    const retried = await client.queue(name).dead.retry(given);
    if (retried === given.length) return;
    const keys = new QueueKeys(name);
    const pairs = await Promise.all(given.map(({ key }) => client.kv.get(keys.of(key))));
    const staying = pairs.filter((pair) => pair !== null).length;
    throw incomplete("retried", { given: given.length, done: retried, staying });
  },
  "delete-dead": async ({ name, letters }, client) => {
    const given = lettersOf(letters);
    const deleted = await client.queue(name).dead.delete(given);
    if (deleted === given.length) return;
    throw incomplete("deleted", { given: given.length, done: deleted, staying: 0 });
  },
};

export const JOB_ACTION_KINDS: readonly string[] = Object.keys(JOB_ACTIONS);

/** The timeout for recording a requested run. Milliseconds. */
const RECORD_MS = 10_000;

const BUSY = new CallFailed(
  Status.ABORTED,
  "nothing was changed: the job is still running; wait for it to finish",
);

/** The result of an action that has not affected all of its dead letters. */
function incomplete(
  verb: "retried" | "deleted",
  { given, done, staying }: Readonly<Record<"given" | "done" | "staying", number>>,
): CallFailed {
  const gone = given - done - staying;
  const sentences = [
    done === 0 ? "nothing was changed" : `only ${done} of ${given} dead letters could be ${verb}`,
    gone > 0 && `${gone} had already been retried or deleted`,
    staying > 0 &&
      `${staying} must stay, because a later job or dead letter has the same ID. Delete a letter that the later job replaces, or retry it when the ID is free: by default, an hour after that job has finished`,
  ];
  return new CallFailed(Status.ABORTED, sentences.filter(Boolean).join(". "));
}

export function isJobAction(action: Action): action is JobAction {
  return Object.hasOwn(JOB_ACTIONS, action?.kind);
}

/** Validates and performs the action. @throws CallFailed */
export async function performJobAction(action: JobAction, ask: Ask): Promise<void> {
  const { kind, name, in: namespace } = action;
  if (typeof name !== "string" || name === "" || !name.isWellFormed()) {
    throw invalid("the name must be a non-empty string");
  }
  if (typeof namespace !== "string") throw invalid("the namespace must be a string");
  await withClient(ask, namespace, (client) => JOB_ACTIONS[kind](action as never, client));
}

/** @throws CallFailed */
function revision(value: unknown): number {
  if (Number.isSafeInteger(value) && Number(value) >= 1) return Number(value);
  throw invalid("the revision must be a positive integer");
}

/** @throws CallFailed */
function lettersOf(keys: unknown): readonly { readonly key: string }[] {
  const isList = Array.isArray(keys) && keys.length >= 1 && keys.length <= LETTERS_MAX;
  // An action must not move any other key of the queue.
  const areLetters = isList && keys.every((key) => /^dead\/\d{15}\/[^/]+$/.test(String(key)));
  if (!areLetters) throw invalid(`expected 1 to ${LETTERS_MAX} dead letters`);
  return [...new Set(keys.map(String))].map((key) => ({ key }));
}
