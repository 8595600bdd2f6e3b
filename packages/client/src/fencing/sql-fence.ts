import { rejectionOf } from "./fence-scope.ts";
import { type FenceToken, fenceRevision, StaleFenceError } from "./fence-token.ts";
import { must, mustHave, mustHaveOnly } from "./must.ts";

/** The SQL dialect. It determines the quoting of identifiers, and the placeholders: `$1` for postgres, `?` for mysql and sqlite. */
export type SqlDialect = "postgres" | "mysql" | "sqlite";

const DIALECTS: readonly SqlDialect[] = ["postgres", "mysql", "sqlite"];

/** The table, and the column that stores the highest fence of each row. */
export interface SqlFenceColumn {
  /** Determines how identifiers are quoted and placeholders are written. */
  readonly dialect: SqlDialect;
  /** The unquoted table name, without a schema. */
  readonly table: string;
  /** A nullable BIGINT (INTEGER in sqlite); null before the first fenced write. Default `"fence"`. */
  readonly column?: string | undefined;
}

/** A piece of SQL with the values of its placeholders, in order. */
export interface SqlFragment {
  /** The SQL text, with placeholders. */
  readonly text: string;
  /** One for each placeholder. */
  readonly values: readonly unknown[];
}

/** A {@link SqlFragment} that `pg` accepts as it is. Other drivers take its two parts. */
export interface SqlQuery extends SqlFragment {
  /** One for each placeholder. The array belongs to the caller. */
  readonly values: unknown[];
}

/**
 * Builds statements that reject the writes of previous holders. Created by {@link sqlFence}.
 *
 * @example
 * ```ts
 * import { type SqlFragment, sqlFence } from "conclave/client/fencing";
 *
 * await client.locks.request("order/42", async (lock) => {
 *   const fenced = sqlFence(
 *     { dialect: "postgres", table: "orders", column: "last_fence" },
 *     lock.fence,
 *   );
 *   const set = fenced.assignment(1);
 *   const where: SqlFragment = fenced.condition(2);
 *   const text = `UPDATE orders SET price = price * 2, ${set.text} WHERE id = 42 AND ${where.text}`;
 *   console.log(text, [...set.values, ...where.values]);
 * });
 * ```
 */
export interface SqlFence {
  /**
   * `column = ?`, for the SET clause of your own statement.
   * @param firstPlaceholder number of the placeholder, for postgres. Default 1
   */
  assignment(firstPlaceholder?: number): SqlQuery;
  /** `(column IS NULL OR column <= ?)`, for the WHERE clause. Use it in the same statement as the assignment, so that both are atomic. */
  condition(firstPlaceholder?: number): SqlQuery;
  /** A complete UPDATE of the rows whose columns equal `where`. */
  update(change: {
    readonly set: Readonly<Record<string, unknown>>;
    readonly where: Readonly<Record<string, unknown>>;
  }): SqlQuery;
  /**
   * Checks the number of rows that the statement matched, such as `rowCount` of `pg`.
   * @throws StaleFenceError for 0: the row has a higher fence, or does not exist
   * @throws TypeError for null, which `pg` reports for statements that do not count rows
   */
  assertApplied(rowCount: number | bigint | null): void;
}

/**
 * Protects a database row from previous lock holders: an update stores its fence, and takes effect only if the row has no
 * higher one.
 *
 * With MySQL, count matched rows, as mysql2 does by default. If changed rows are counted, a repeated write with the same values
 * looks rejected.
 *
 * @throws RangeError if `token` is not a valid fence
 * @example
 * ```ts
 * import { sqlFence } from "conclave/client/fencing";
 *
 * // Stands in for a pg.Pool.
 * const pool = { query: async (text: string, values: unknown[]) => ({ rowCount: 1 }) };
 * await client.locks.request("order/42", async (lock) => {
 *   const fenced = sqlFence({ dialect: "postgres", table: "orders" }, lock.fence);
 *   const { text, values } = fenced.update({ set: { state: "paid" }, where: { id: 42 } });
 *   fenced.assertApplied((await pool.query(text, values)).rowCount); // throws StaleFenceError
 * });
 * ```
 */
export function sqlFence(target: SqlFenceColumn, token: FenceToken): SqlFence {
  mustHave(target, "target", "dialect, table and column");
  mustHaveOnly(target, ["dialect", "table", "column"]);
  const { dialect, table, column = "fence" } = target;
  must(DIALECTS.includes(dialect), "target.dialect", DIALECTS.join(", "), dialect);
  must(typeof column === "string", "target.column", "a string", column);
  must(typeof table === "string", "target.table", "a string", table);
  const fence = fenceRevision(token);
  const name = (identifier: string) => quoted(dialect, identifier);
  const placeholder = (number: number) => (dialect === "postgres" ? `$${number}` : "?");
  const assignment = (first = 1) => ({
    text: `${name(column)} = ${placeholder(first)}`,
    values: [fence],
  });
  const condition = (first = 1) => ({
    text: `(${name(column)} IS NULL OR ${name(column)} <= ${placeholder(first)})`,
    values: [fence],
  });
  return {
    assignment,
    condition,
    update(change) {
      mustHaveOnly(change, ["set", "where"]);
      const { set, where } = change;
      const values: unknown[] = [];
      const equal = ([key, value]: [string, unknown]) => {
        values.push(value);
        return `${name(key)} = ${placeholder(values.length)}`;
      };
      const assignments = [...Object.entries(set), [column, fence] as [string, unknown]].map(equal);
      const conditions = Object.entries(where).map(equal);
      if (conditions.length === 0) throw new RangeError("where must have at least one column");
      const guard = condition(values.length + 1);
      const text = `UPDATE ${name(table)} SET ${assignments.join(", ")} WHERE ${[...conditions, guard.text].join(" AND ")}`;
      return { text, values: [...values, ...guard.values] };
    },
    assertApplied(rowCount) {
      // Some drivers count in bigints. Accepting a missing count would hide a stale fence.
      const isCount = typeof rowCount === "number" || typeof rowCount === "bigint";
      must(isCount, "rowCount", "the number of rows that the statement matched", rowCount);
      if (Number(rowCount) === 0)
        throw rejectionOf(token, new StaleFenceError(table, fence, null, noRowMatched(column)));
    },
  };
}

/** A row count cannot distinguish these causes, so the error lists them all. */
function noRowMatched(column: string): string {
  return (
    `the statement matched no row. Either a later holder has stored a higher fence in ${JSON.stringify(column)}, ` +
    "or the row does not exist and must be inserted first. If every holder is rejected, the cluster may have been " +
    "replaced by a new one, whose fences start again: stop the old holders, then set the column to NULL"
  );
}

/** @throws RangeError for an identifier that no database accepts */
function quoted(dialect: SqlDialect, identifier: string): string {
  if (identifier === "" || identifier.includes("\0"))
    throw new RangeError("an SQL identifier must not be empty or contain NUL");
  const mark = dialect === "mysql" ? "`" : '"';
  return mark + identifier.replaceAll(mark, mark + mark) + mark;
}
