import { entryFacts, isDelay, type KeyValue, ownerOf } from "@conclave/client/internal";
import type { Owner } from "@conclave/console";

/** Of a text that names no process. Characters. */
const TEXT_MAX = 200;

/** Who made an entry: the SDK's locks name their process, candidates say what they like, other clients often nothing. */
export function ownerOfEntry(kv: KeyValue): Owner {
  const facts = isDelay(kv) ? null : entryFacts(kv);
  const owner = facts === null ? { host: null, pid: null, label: null } : ownerOf(facts);
  const isNamed = owner.host !== null && owner.pid !== null;
  return { ...owner, text: isNamed || kv.text === "" ? null : kv.text.slice(0, TEXT_MAX) };
}

/** When an entry was made, by the clock of who made it. Milliseconds since 1970; null: it does not say. */
export function sinceMsOf(kv: KeyValue): number | null {
  const since = entryFacts(kv)?.since;
  const ms = typeof since === "string" ? Date.parse(since) : Number.NaN;
  return Number.isNaN(ms) ? null : ms;
}
