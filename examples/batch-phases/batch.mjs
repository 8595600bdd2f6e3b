/** What the workers and the program that starts them agree on. */
export const WORKERS = ["ada", "grace", "linus"];
export const PHASES = ["sum", "share"];
/** The input: each region's sales. */
export const SALES = { north: 40, east: 10, south: 60, west: 30, center: 50, online: 10 };

/** The latch that opens when every worker has finished a phase. */
export const latchOf = (client, phase) =>
  client.latch(`finished/${phase}`, { count: WORKERS.length });

/** Adds the items of the first phase, and then marks the input as complete. */
export async function addInput(client) {
  for (const [region, sales] of Object.entries(SALES)) {
    await client.kv.put(`todo/sum/${region}`, JSON.stringify({ region, sales }));
  }
  await client.kv.put("input-complete", "");
}
