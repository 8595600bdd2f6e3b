/** Creates the keys of an entry, although responses may be lost and callers may give up. */

import type { ClientContext } from "../../etcd/context.ts";
import { assertHadSpace } from "../../etcd/session/full-store.ts";
import { orAborted } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { isOutage, isUncertain, retry, retryAfter } from "../../support/runtime/retry.ts";
import { discardEntry, type KeyOwner } from "./cleanup.ts";
import type { Created } from "./entry-requests.ts";

/** The requests that create one entry. */
export interface Creation extends KeyOwner {
  wasUncertain: boolean;
  /** The last request; null before the first. */
  inFlight: Promise<unknown> | null;
}

interface EntryCreation extends Creation {
  readonly context: ClientContext;
  readonly keys: readonly string[];
  readonly waitsOutOutages: boolean;
}

/**
 * Sends a request that creates an entry. If the caller's signal aborts, the caller stops waiting
 * but the request is not cancelled: its response tells the cleanup that the key cannot appear
 * later, so the key need not be watched.
 */
export function sendCreation<Result>(
  creation: Creation,
  commit: (options: { readonly signal: AbortSignal }) => Promise<Result>,
  signal: AbortSignal,
): Promise<Result> {
  signal.throwIfAborted();
  const request = commit({ signal: creation.session.internalSignal });
  creation.inFlight = request;
  return orAborted(request, signal);
}

/**
 * Finds out from the key whether a failed creation was applied, and repeats it if not.
 * @param first the error of the first request
 */
export function recoverCreation(
  entry: EntryCreation,
  first: unknown,
  send: () => Promise<Created>,
  signal: AbortSignal,
): Promise<Created> {
  const { transport } = entry.context;
  const runtime = { ...entry.context.runtime, clock: transport.activeClock };
  const find = (error: unknown) => findCreated(entry, error, signal);
  const retryIf = (error: unknown) => mayRepeat(entry, error);
  // A caller that does not wait out outages still gets the time of one call.
  const deadlineMs = runtime.clock.nowMs() + transport.timeoutMs;
  const plan = entry.waitsOutOutages ? { signal, retryIf } : { signal, retryIf, deadlineMs };
  return find(first).catch((error) => retryAfter(error, runtime, plan, () => send().catch(find)));
}

/** @throws `error` unless the request that failed with it has created the entry */
async function findCreated(
  entry: EntryCreation,
  error: unknown,
  signal: AbortSignal,
): Promise<Created> {
  if (!mayRepeat(entry, error) || signal.aborted) throw error;
  if (isUncertain(error)) entry.wasUncertain = true;
  const { runtime, kv } = entry.context;
  const plan = { signal, retryIf: (each: unknown) => waitsOut(entry, each) };
  const read = () => kv.getAll({ key: entry.keys[0]! }, { signal, keysOnly: true });
  const [found] = (await retry(runtime, plan, read)).items;
  // What the request read was lost with its response, so there is no view.
  if (found) return { createRevision: found.createRevision, view: null, others: [] };
  assertHadSpace(error);
  throw error;
}

function mayRepeat(entry: EntryCreation, error: unknown): boolean {
  return isUncertain(error) || waitsOut(entry, error);
}

function waitsOut(entry: EntryCreation, error: unknown): boolean {
  return entry.waitsOutOutages && isOutage(error);
}

/**
 * Deletes the keys of an entry whose creation failed or was given up.
 * @returns the error to throw
 */
export function abandon(
  context: ClientContext,
  creation: Creation,
  keys: readonly string[],
  signal: AbortSignal,
  error: unknown,
): unknown {
  const { session, wasUncertain, inFlight } = creation;
  // No key can exist on a lease that is gone.
  if (hasCode(error, "LEASE_NOT_FOUND")) {
    session.onLeaseNotFound();
    return session.internalSignal.reason;
  }
  if (inFlight !== null) {
    // The response to the last request says nothing about an earlier one that was lost.
    const options = { again: true, inFlight: wasUncertain ? null : inFlight };
    for (const key of keys) discardEntry(context, creation, key, options);
  }
  return errorToThrow(signal, error);
}

/** A step that was interrupted reports why, and not the failure that the interruption caused. */
export function errorToThrow(signal: AbortSignal, error: unknown): unknown {
  return signal.aborted ? signal.reason : error;
}
