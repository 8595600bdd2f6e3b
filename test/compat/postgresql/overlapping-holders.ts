import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { Connection, MUST_RETRY, STALE } from "./database.ts";

const HOLDER_COUNT = 4;

/**
 * Starts one holder after another. Each runs transactions on three connections until it is refused. Checks that no holder is starved,
 * that each transaction has read all writes of earlier holders, and that none has written after a later holder.
 */
export async function checkOverlappingHolders(url: string, level: string): Promise<void> {
  const name = `overlapping_${level.replace(" ", "_")}`;
  const db = await Connection.open(url);
  await db.query(`CREATE TABLE ${name} (id serial, fence bigint, seen bigint)`);
  const commitCounts = new Map<number, number>();
  const insert = `INSERT INTO ${name} (fence, seen) SELECT $1, count(*) FROM ${name} WHERE fence < $1`;
  async function work(connection: Connection, fence: number): Promise<void> {
    while ((commitCounts.get(HOLDER_COUNT) ?? 0) < 10) {
      try {
        await connection.begin(level, name, fence);
        await sleep(3);
        await connection.query(insert, [fence]);
        await connection.query("COMMIT");
        commitCounts.set(fence, (commitCounts.get(fence) ?? 0) + 1);
      } catch (error) {
        const { code } = error as { code: string };
        await connection.query("ROLLBACK");
        if (code === STALE.code) return;
        if (code !== MUST_RETRY.code || level === "READ COMMITTED") throw error;
      }
    }
  }
  const working: Promise<void>[] = [];
  for (let fence = 1; fence <= HOLDER_COUNT; fence += 1) {
    for (let count = 0; count < 3; count += 1)
      working.push(work(await Connection.open(url), fence));
    await expect.poll(() => commitCounts.get(fence) ?? 0, { timeout: 30_000 }).toBeGreaterThan(5);
  }
  await Promise.all(working);
  const fences = await db.rows(`SELECT fence FROM ${name} ORDER BY id`);
  expect(fences).toEqual(fences.toSorted());
  const missed = `SELECT id FROM ${name} own WHERE seen <> (SELECT count(*) FROM ${name} WHERE fence < own.fence)`;
  expect(await db.rows(missed)).toEqual([]);
}
