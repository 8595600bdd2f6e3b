import { type Client, ConclaveError, type KeyValue } from "@conclave/client";
import { Namespace } from "@conclave/client/internal";
import { NO_AUTHENTICATION } from "@conclave/wire";

/** Keys that are read at once. Count. */
const PAGE_KEYS = 1_000;

/** Reads the keys with a prefix page by page, and keeps only what `select` returns. */
export async function collect<T>(
  client: Client,
  prefix: string,
  select: (pair: KeyValue) => T | null,
): Promise<T[]> {
  const found: T[] = [];
  const end = prefix === "" ? {} : { to: new Namespace("").rangeOf({ prefix }).rangeEnd };
  try {
    let page = await client.kv.getAll({ prefix }, { limit: PAGE_KEYS });
    const { revision } = page;
    for (;;) {
      found.push(...page.items.map(select).filter((selected) => selected !== null));
      if (!page.more) return found;
      const from = Buffer.concat([page.items.at(-1)!.key, Buffer.of(0)]);
      page = await client.kv.getAll({ from, ...end }, { limit: PAGE_KEYS, revision });
    }
  } catch (error) {
    if (prefix !== "" || !(error instanceof ConclaveError) || error.code !== "PERMISSION_DENIED")
      throw error;
    if (error.message.includes(NO_AUTHENTICATION)) throw error;
    const message = `${error.message}; a complete list requires read access to all keys: give a name or --namespace`;
    throw new ConclaveError(error.code, error.outcome, message, { cause: error });
  }
}
