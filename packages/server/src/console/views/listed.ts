import type { Rows } from "@conclave/console";
import { isPart, type Listing } from "../feed/name-feed.ts";
import type { Keys } from "../feed/store-reader.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { rowsOf, searchedIn } from "./rows.ts";

/** A listing, and the keys that a user must be able to read to see one of its names. */
export interface ProtectedListing<Row> extends Listing<Row> {
  readonly keysOf: (part: string) => readonly Keys[];
}

/** The rows that match the parameter `q`. */
export function readListed<Row>(
  context: ViewContext,
  query: URLSearchParams,
  shown: ProtectedListing<Row>,
): Rows<Row> {
  const feed = context.lists.of(shown, query.get("in") ?? "");
  const searched = searchedIn(query);
  const isAll = context.mayRead(feed.store.rangeOf(shown.keys));
  const { all } = feed;
  const found =
    isAll && searched === ""
      ? all
      : all.filter(
          (listed) =>
            listed.searched.includes(searched) &&
            (isAll || mayReadAll(context, feed.store, shown.keysOf(listed.part))),
        );
  return rowsOf({ feed }, found, query, ({ row }) => row);
}

/** Reads one row from the store. The row is null if it does not exist, or the user may not read it. */
export function readNamed<Row>(
  context: ViewContext,
  query: URLSearchParams,
  shown: ProtectedListing<Row>,
) {
  const { store } = context.lists.of(shown, query.get("in") ?? "");
  const part = partOfName(query.get("name") ?? "");
  const isReadable = isPart(part) && mayReadAll(context, store, shown.keysOf(part));
  const row = isReadable ? (shown.read(store, part)?.row ?? null) : null;
  return { store, row };
}

/** Encodes a name as in keys. Returns an empty string for invalid Unicode. */
function partOfName(name: string): string {
  try {
    return encodeURIComponent(name);
  } catch {
    return "";
  }
}

function mayReadAll(
  { mayRead }: ViewContext,
  store: { rangeOf(keys: Keys): Parameters<ViewContext["mayRead"]>[0] },
  keys: readonly Keys[],
): boolean {
  return keys.every((each) => mayRead(store.rangeOf(each)));
}

/** The number of failing items, or 0 unless the user may read the whole list. */
export function failuresIn<Row>(context: ViewContext, shown: ProtectedListing<Row>): number {
  const feed = context.lists.of(shown, "");
  return context.mayRead(feed.store.rangeOf(shown.keys)) ? feed.failures : 0;
}
