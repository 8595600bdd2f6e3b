/** The recipe of docs/guides/batch-transactions.md. A test keeps the two the same. */
import type { Transaction } from "@conclave/client";

export type Transfer = { from: number; to: number; cents: number };

const BATCH_MAX = 60; // two keys each, and a commit has room for 127
const WAITING_MAX = 10_000;

/** Returns whether each transfer was accepted. */
export async function applyAll(tx: Transaction, transfers: Transfer[]): Promise<boolean[]> {
  const ids = [...new Set(transfers.flatMap(({ from, to }) => [from, to]))];
  const stored = await tx.get(ids.map((id) => `account/${id}`));
  const balances = new Map(ids.map((id, at) => [id, Number(stored[at])]));
  return transfers.map(({ from, to, cents }) => {
    const [source, target] = [balances.get(from)! - cents, balances.get(to)! + cents];
    if (![from, to, cents, source, target].every(Number.isSafeInteger)) return false;
    if (from === to || cents <= 0 || source < 0) return false;
    balances.set(from, source).set(to, target);
    tx.put(`account/${from}`, `${source}`);
    tx.put(`account/${to}`, `${target}`);
    return true;
  });
}

/** Commits one batch at a time. Transfers that arrive in the meantime form the next one. */
export function batched(commit: (transfers: Transfer[]) => Promise<boolean[]>) {
  const waiting: { transfer: Transfer; resolve(result: Promise<boolean>): void }[] = [];
  let isRunning = false;
  async function drain() {
    isRunning = true;
    while (waiting.length > 0) {
      // Lets the callers of the last batch join this one.
      await new Promise((resolve) => process.nextTick(resolve));
      const batch = waiting.splice(0, BATCH_MAX);
      const results = Promise.resolve(batch.map(({ transfer }) => transfer)).then(commit);
      for (const [at, { resolve }] of batch.entries()) resolve(results.then((all) => all[at]!));
      await results.catch(() => {}); // each caller gets the error
    }
    isRunning = false;
  }
  return (from: number, to: number, cents: number) =>
    new Promise<boolean>((resolve) => {
      if (waiting.length >= WAITING_MAX) throw new Error("too many transfers are waiting");
      waiting.push({ transfer: { from, to, cents }, resolve });
      if (!isRunning) void drain();
    });
}
