import type { Rows } from "@conclave/console";
import type { ViewContext } from "../feed/view-context.ts";

/** Rows in one update, enough for a few screens. Count. */
const ROWS_MAX = 150;
/** Rows in each list of the overview. Count. */
export const SUMMARY_ROWS_MAX = 5;

/** The requested part of a list. */
export function rowsOf<Item, Row>(
  { feed }: { readonly feed: Pick<ViewContext["feed"], "isComplete" | "isTruncated"> },
  items: readonly Item[],
  query: URLSearchParams,
  rowOf: (item: Item) => Row,
): Rows<Row> {
  const asked = Number(query.get("from") ?? 0);
  const from = Number.isSafeInteger(asked) ? Math.min(Math.max(0, asked), items.length) : 0;
  const rows = items.slice(from, from + ROWS_MAX).map(rowOf);
  const state = feed.isTruncated ? "cut" : "complete";
  return { total: items.length, from, rows, state: feed.isComplete ? state : "reading" };
}

/** The search text of a page, in lower case. */
export function searchedIn(query: URLSearchParams): string {
  return (query.get("q") ?? "").trim().toLowerCase();
}
