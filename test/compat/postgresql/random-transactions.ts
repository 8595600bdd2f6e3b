import assert from "node:assert/strict";
import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { Connection, LEVELS, MUST_RETRY, STALE } from "./database.ts";

const TRANSACTION_COUNT = 1_500;
/** New names are used after this many holders. */
const FENCES_PER_NAME = 6;

interface Holder {
  readonly names: readonly string[];
  readonly fence: number;
}

/**
 * Runs transactions of quickly changing holders, with random isolation levels, early snapshots,
 * savepoints, rollbacks and nested transactions, and compares them with what the clients know.
 */
export async function checkRandomTransactions(
  url: string,
  seed: number,
  workerCount: number,
): Promise<void> {
  const prng = seededPrng(seed);
  const table = `random_${seed}`;
  const db = await Connection.open(url);
  await db.query(
    `CREATE TABLE ${table} (name text, fence bigint); CREATE INDEX ON ${table} (name)`,
  );
  const started: Holder[] = [];
  /** The fences that were accepted during each open transaction. */
  const overlaps = new Map<Holder, number[]>();
  const accepted: (Holder & { seenCount: number; committedCount: number })[] = [];
  const committed: Holder[] = [];
  let latestFence = 2;

  /** The fence of each of `others`, once for each name that it shares with the holder. */
  const fencesOf = (others: Iterable<Holder>, { names }: Holder) =>
    [...others].flatMap((other) =>
      other.names.filter((name) => names.includes(name)).map(() => other.fence),
    );

  function nextHolder(): Holder {
    if (nextChance(prng, 0.15)) latestFence += 1;
    const fence = latestFence - Number(nextChance(prng, 0.3));
    const suffixes = [["x"], ["x"], ["y"], ["y", "x"]][nextBelow(prng, 4)]!;
    const prefix = `${table}/${Math.floor(fence / FENCES_PER_NAME)}`;
    return { names: suffixes.map((suffix) => prefix + suffix), fence };
  }

  async function transact(holder: Holder, own: Connection, spare?: Connection): Promise<void> {
    const { names, fence } = holder;
    const level = LEVELS[nextBelow(prng, LEVELS.length)]!;
    let mayConflict = level !== "READ COMMITTED";
    started.push(holder);
    try {
      await own.query(`BEGIN ISOLATION LEVEL ${level}`);
      if (nextChance(prng, 0.3)) await own.query("SELECT pg_sleep(0.005)");
      if (nextChance(prng, 0.2)) {
        await own.query("SAVEPOINT s");
        await own.present(names, fence);
        await own.query("ROLLBACK TO s");
      }
      await own.present(names, fence);
      mayConflict = level === "SERIALIZABLE";
      overlaps.set(holder, []);
      for (const [other, fences] of overlaps) fences.push(...fencesOf([holder], other));
      const others = `SELECT FROM ${table} WHERE name = ANY($1) AND fence <> $2`;
      const seenCount = (await own.query(others, [names, fence])).rows.length;
      accepted.push({ ...holder, seenCount, committedCount: committed.length });
      if (spare && nextChance(prng, 0.3)) await transact({ ...holder }, spare);
      await own.query(`INSERT INTO ${table} SELECT unnest($1::text[]), $2`, [names, fence]);
      // Checked only now, because a failed statement releases the locks before the client knows.
      assert.deepEqual(new Set(overlaps.get(holder)), new Set([fence]), "holders overlap");
      overlaps.delete(holder);
      if (nextChance(prng, 0.3)) return void (await own.query("ROLLBACK"));
      // The next holder's response may arrive before this one's.
      const at = committed.push({ names: [], fence }) - 1;
      await own.query("COMMIT");
      committed[at] = holder;
    } catch (error) {
      overlaps.delete(holder);
      const { code } = error as { code: string };
      const isStale = fencesOf(started, holder).some((other) => other > fence);
      if (!(code === STALE.code ? isStale : code === MUST_RETRY.code && mayConflict)) throw error;
      await own.query("ROLLBACK");
    }
  }

  async function work(): Promise<void> {
    const [own, spare] = [await Connection.open(url), await Connection.open(url)];
    while (started.length < TRANSACTION_COUNT) await transact(nextHolder(), own, spare);
  }
  await Promise.all(Array.from({ length: workerCount }, work));

  for (const each of accepted) {
    const earlier = fencesOf(committed.slice(0, each.committedCount), each);
    assert(Math.max(...earlier) <= each.fence, "a stale holder was accepted");
    const expectedCount = earlier.filter((fence) => fence < each.fence).length;
    assert.equal(each.seenCount, expectedCount, "writes of earlier holders were missed");
  }
  const stored = "SELECT name, fence FROM conclave_fencing.fences WHERE name ^@ $1 ORDER BY 1";
  assert.deepEqual(
    await db.rows(stored, [`${table}/`]),
    await db.rows(`SELECT name, max(fence) FROM ${table} GROUP BY 1 ORDER BY 1`),
  );
  assert.deepEqual(await db.rows("SELECT pid FROM pg_locks WHERE locktype = 'advisory'"), []);
  assert(committed.length > TRANSACTION_COUNT / 10, "few transactions reached their commit");
}
