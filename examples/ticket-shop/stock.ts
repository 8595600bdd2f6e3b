import { z } from "zod";
import { client } from "./conclave.ts";
import { Refusal } from "./refusal.ts";

const stock = client.key("stock/:kiosk", z.int().min(0));

/** Moves posters between two kiosks. After a conflict, the callback runs again. */
export async function transfer(from: string, to: string, count: number): Promise<{ left: number }> {
  if (from === to) throw new Refusal("the kiosks must be different");
  return await client.transact(async (tx) => {
    const [source, target] = await tx.get([stock(from), stock(to)]);
    if (source === null || target === null) throw new Refusal("a kiosk does not exist");
    if (source < count) throw new Refusal(`${from} has only ${source} posters`);
    tx.put(stock(from), source - count);
    tx.put(stock(to), target + count);
    return { left: source - count };
  });
}
