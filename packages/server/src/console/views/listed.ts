import type { NamespacedRows } from "@conclave/console";
import { isPart, type Listed, type Listing } from "../feed/name-feed.ts";
import { StoreReader } from "../feed/store-reader.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { rowsOf, searchedIn } from "./rows.ts";

/** The rows that match the parameters `in` and `q`. */
export function readListed<Row>(
  context: ViewContext,
  query: URLSearchParams,
  shown: Listing<Row>,
): NamespacedRows<Row> {
  const feed = context.lists.of(shown, query.get("in") ?? "");
  const searched = searchedIn(query);
  const isAll = context.mayRead(feed.range);
  const { all } = feed;
  const found =
    isAll && searched === ""
      ? all
      : all.filter(
          (listed) => listed.searched.includes(searched) && (isAll || isReadable(context, listed)),
        );
  return rowsOf({ feed }, found, query, ({ row, namespace }) => ({ ...row, namespace }));
}

/** Reads one row from the store. The row is null if it does not exist, or the user may not read it. */
export function readNamed<Row>(context: ViewContext, query: URLSearchParams, shown: Listing<Row>) {
  const store = new StoreReader(context.member, query.get("in") ?? "");
  const part = partOfName(query.get("name") ?? "");
  const isShown =
    isPart(part) && shown.keysOf(part).every((keys) => context.mayRead(store.rangeOf(keys)));
  const row = isShown ? (shown.read(store, part)?.row ?? null) : null;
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

function isReadable({ mayRead }: ViewContext, { ranges }: Listed<unknown>): boolean {
  return ranges.every((range) => mayRead(range));
}

/** The items that the user may read, in all namespaces. */
export function readableIn<Row>(context: ViewContext, shown: Listing<Row>): readonly Listed<Row>[] {
  const { all, range } = context.lists.of(shown, "");
  return context.mayRead(range) ? all : all.filter((listed) => isReadable(context, listed));
}

/** The number of failing items that the user may read, in all namespaces. */
export function failuresIn<Row>(context: ViewContext, shown: Listing<Row>): number {
  let count = 0;
  for (const listed of context.lists.of(shown, "").all) {
    if (!listed.isFailing) break; // Failing items come first.
    if (isReadable(context, listed)) count += 1;
  }
  return count;
}
