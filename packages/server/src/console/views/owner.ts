import { entryFacts, isDelay, type KeyValue, ownerOf } from "@conclave/client/internal";
import { type Owner, startOf } from "@conclave/console";
import type { Candidate } from "../feed/term-history.ts";
import type { ViewContext } from "../feed/view-context.ts";

/** Characters of an entry's value that are shown. */
const TEXT_MAX = 200;
/** Keys of a lease that are searched for its process. Count. */
const SEARCHED_MAX = 32;

/** The owner as the entry describes it. The SDK's locks name their process, a candidate's value is arbitrary, and other locks are empty. */
export function ownerOfEntry(kv: Pick<KeyValue, "text">): Owner {
  const facts = isDelay(kv) ? null : entryFacts(kv);
  const owner = facts === null ? { host: null, pid: null, label: null } : ownerOf(facts);
  const isNamed = owner.host !== null && owner.pid !== null;
  return { ...owner, text: isNamed || kv.text === "" ? null : startOf(kv.text, TEXT_MAX) };
}

/** The owner of a term that may have ended. As for a current candidate, a process in its value takes precedence. */
export function ownerOfTerm({ value, process }: Candidate): Owner {
  const owner = ownerOfEntry({ text: value });
  return owner.host !== null && owner.pid !== null ? owner : { ...owner, ...process };
}

/** The process that a stored record names, or null. */
export function processIn(facts: Readonly<Record<string, unknown>> | null): Owner | null {
  const { host, pid } = ownerOf(facts ?? {});
  return host === null || pid === null ? null : { host, pid, label: null, text: null };
}

/**
 * A candidate's key holds only its value, so its process is that of its lease. For a client that does not name its process in lease
 * requests, it is taken from another entry on the same lease that the user may read.
 */
export function ownerOfCandidate({ member, feed, mayRead }: ViewContext, kv: KeyValue): Owner {
  const owner = ownerOfEntry(kv);
  if (owner.host !== null && owner.pid !== null) return owner;
  const named = member.processOfLease(kv.leaseId);
  if (named !== null) return { ...owner, ...named };
  let left = SEARCHED_MAX;
  for (const key of member.state.keysOnLease(kv.leaseId)) {
    if (left-- === 0) break;
    const other = feed.entryOf(key);
    if (!other?.text.startsWith("{") || !mayRead({ key, isSingle: true, end: null })) continue;
    const process = processIn(entryFacts(other));
    if (process !== null) return { ...process, text: owner.text };
  }
  return owner;
}

/** When an entry was created, by its client's clock. Milliseconds since 1970; null if unknown. */
export function sinceMsOf(kv: KeyValue): number | null {
  const since = entryFacts(kv)?.since;
  const ms = typeof since === "string" ? Date.parse(since) : Number.NaN;
  return Number.isNaN(ms) ? null : ms;
}
