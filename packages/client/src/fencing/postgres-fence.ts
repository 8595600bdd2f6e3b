import { FENCE_SCOPE, type FenceScope, rejectionOf } from "./fence-scope.ts";
import { fenceRevision, StaleFenceError } from "./fence-token.ts";
import { must } from "./must.ts";
import { STALE_SQLSTATE } from "./postgres-present.ts";

/** How many objects are searched for the database's error. An ORM may attach its whole connection to an error. */
export const SEARCHED_OBJECTS_MAX = 200;

/** A wait for the transaction of an earlier holder is reported after this time. ms */
const WARN_AFTER_MS = 10_000;

/**
 * Presents a holder's fence to PostgreSQL. Call it first in a transaction: it waits for the open transactions of earlier holders,
 * whose later ones are refused unless this transaction rolls back. The database needs {@link POSTGRES_FENCE_MIGRATION}.
 * Also call `conclave_fencing.require` for each table, or a driver that loses its connection may
 * send the remaining writes without the fence.
 *
 * Set PostgreSQL's `idle_in_transaction_session_timeout`, or a holder that is paused inside a
 * transaction makes its successors wait without a limit. After 10 s, this call emits the warning
 * `CONCLAVE_HOLD`, and keeps waiting.
 *
 * | library | `execute` |
 * |---|---|
 * | `pg` | `(query) => db.query(query)` |
 * | Drizzle | `(query) => tx.execute(sql(...query.template))` |
 * | Kysely | `(query) => sql(...query.template).execute(tx)` |
 * | Prisma 8 | `(query) => tx.execute(tx.raw.sql(...query.template).affectedCount().build())` |
 *
 * @param holder an exclusive lock, a timed lock, a term, a shard, or the run or job that a callback has received
 * @param execute runs the statement in the transaction. It gets the statement in two forms: `text` with `values`, and the arguments of a
 *   tagged template
 * @throws StaleFenceError if a later holder has presented its fence; TypeError for a shared lock, a semaphore, or a timed lock whose token
 *   the server has not confirmed; any other error of `execute`
 * @example
 * ```ts
 * import { presentFence } from "conclave/client/fencing";
 *
 * // Stands in for a connection of pg.
 * const db = { query: async (query: string | { text: string; values: string[] }) => console.log(query) };
 * await client.locks.request("invoices", async (lock) => {
 *   await db.query("BEGIN");
 *   await presentFence(lock, (query) => db.query(query)); // throws StaleFenceError
 *   await db.query("INSERT INTO invoices VALUES ('2026-11', 995)");
 *   await db.query("COMMIT");
 * });
 * ```
 */
export async function presentFence(
  holder: { readonly fence: { readonly revision: number } },
  execute: (query: {
    readonly text: string;
    readonly values: string[];
    readonly template: readonly [TemplateStringsArray, ...string[]];
  }) => PromiseLike<unknown>,
): Promise<void> {
  const names = namesOf(holder);
  must(typeof execute === "function", "execute", "a function that runs a query", execute);
  const fence = fenceRevision(holder.fence);
  const timer = setTimeout(warnOfWait, WARN_AFTER_MS, names);
  try {
    const executing = execute(queryOf(names, fence));
    // Query builders send nothing until they are executed or awaited.
    const isAwaitable = typeof executing?.then === "function";
    must(isAwaitable, "the result of execute", "the promise of the query", executing);
    await executing;
  } catch (error) {
    const stale = staleErrorOf(error, names, fence);
    throw stale === null ? error : rejectionOf(holder.fence, stale);
  } finally {
    clearTimeout(timer);
  }
}

/** A `lock_timeout` would not do: it aborts the valid successor instead of the paused holder. */
function warnOfWait(names: readonly string[]): void {
  const message =
    `presentFence for ${JSON.stringify(names.join(", "))} has waited for ${WARN_AFTER_MS / 1_000} s, ` +
    "and keeps waiting; an earlier holder probably has an open transaction. Set " +
    "idle_in_transaction_session_timeout, so that PostgreSQL ends the transactions of paused holders";
  process.emitWarning(message, { code: "CONCLAVE_HOLD" });
}

/** The names under which the database stores the holder's fence. @throws TypeError */
function namesOf(holder: unknown): string[] {
  const scope: FenceScope | undefined = Object(Object(holder).fence)[FENCE_SCOPE];
  const expected = "a lock, a term, a shard or a job that this process has acquired";
  must(scope !== undefined, "holder", expected, holder);
  if (scope.refusal !== null) {
    const name = JSON.stringify(scope.names.join(", "));
    throw new TypeError(`the fence of ${name} cannot be presented: ${scope.refusal}`);
  }
  return scope.names.map((name) => asText(scope.namespace.keyOf(name)));
}

/**
 * PostgreSQL's `text` cannot store NUL or invalid UTF-8, so such a name is written in hexadecimal.
 * So is a name that starts like the result, because two locks must not share a fence.
 */
function asText(name: Uint8Array): string {
  const bytes = Buffer.from(name);
  const text = bytes.toString();
  const isStorable = !bytes.includes(0) && bytes.equals(Buffer.from(text));
  return isStorable && !text.startsWith("\\x") ? text : `\\x${bytes.toString("hex")}`;
}

/** Each name is a parameter of its own, because libraries treat an array in different ways. */
function queryOf(names: readonly string[], fence: number) {
  const values = [...names, String(fence)];
  const [open, close] = names.length === 1 ? ["", ""] : ["ARRAY[", "]"];
  const parts = [
    `SELECT conclave_fencing.present(${open}`,
    ...names.slice(1).map(() => "::text, "),
    `::text${close}, `,
    "::bigint)",
  ];
  const text = parts.reduce((before, part, number) => `${before}$${number}${part}`);
  const strings: TemplateStringsArray = Object.assign([...parts], { raw: parts });
  return { text, values, template: [strings, ...values] as const };
}

/** Libraries keep the database's message, its SQLSTATE or both, in properties of their own choice. */
function staleErrorOf(error: unknown, names: readonly string[], fence: number): Error | null {
  const stale = (name: string, highest: number | null) =>
    Object.assign(new StaleFenceError(name, fence, highest), { cause: error });
  const texts = textsIn(error);
  for (const name of names) {
    const start = `fence ${fence} of ${JSON.stringify(name)} is stale: `;
    const reason = texts.find(({ text }) => text.includes(start))?.text.split(start)[1];
    if (reason === undefined) continue;
    const [, highest] = /^the highest fence is (\d+)/.exec(reason) ?? [];
    return stale(name, highest === undefined ? null : Number(highest));
  }
  const hasCode = texts.some(({ key, text }) => text === STALE_SQLSTATE && /code|state/i.test(key));
  return hasCode ? stale(names.join(", "), null) : null;
}

/** The strings in an error and in the objects that it refers to, nearest first. Calls no getter. */
function textsIn(error: unknown): { readonly key: string; readonly text: string }[] {
  const texts: { key: string; text: string }[] = [];
  const objects = new Set<object>([{ error }]);
  for (const object of objects) {
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(object))) {
      if (typeof value === "string") texts.push({ key, text: value });
      const isSearched = typeof value === "object" && value !== null && !ArrayBuffer.isView(value);
      if (isSearched && objects.size < SEARCHED_OBJECTS_MAX) objects.add(value);
    }
  }
  return texts;
}
