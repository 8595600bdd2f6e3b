import { escaped } from "@conclave/base";
import { type Client, ConclaveError } from "@conclave/client";
import { onceKeys, redlockNameOf } from "@conclave/client/internal";
import { INTERNAL_PREFIX } from "@conclave/console";
import { commandAbout, namespaceOf } from "./advice.ts";
import { connectInTime } from "./connect.ts";
import type { Connected } from "./context.ts";

/** Maximum number of matches shown. */
const MATCHES_MAX = 5;

/** For a name that nobody holds: finds it in other namespaces or as a run-once job, and suggests the commands that show it. */
export async function foundElsewhere(
  context: Connected<"why" | "unlock">,
  name: string,
): Promise<readonly string[]> {
  const held = await heldNames(context);
  const matches = [onceKeys(name).lock, redlockNameOf(name), name].flatMap((wanted) =>
    held
      .filter((other) => other.endsWith(wanted))
      .map((other) => ({ wanted, namespace: other.slice(0, -wanted.length) }))
      .filter(({ namespace }) => /^$|\W$/.test(namespace) && !INTERNAL_PREFIX.test(namespace)),
  );
  const lines = new Map<string, string>();
  for (const { wanted, namespace } of matches) {
    const found = escaped(namespace + wanted);
    const command = commandAbout(context.args, ["why"], wanted, namespace);
    lines.getOrInsert(found, `"${found}" is held: ${command}`);
  }
  return [...lines.values()].slice(0, MATCHES_MAX);
}

/** The names that are held, with their namespaces. A user with access to only some keys cannot search the others. */
async function heldNames({ client, args, host, stop }: Connected<"why" | "unlock">) {
  const namespace = namespaceOf(args);
  const inside = (await namesIn(client)).map((name) => namespace + name);
  if (namespace === "") return inside;
  const connection = { ...args.connection, namespace: "" };
  try {
    await using whole = (await connectInTime({ ...args, connection }, host, stop)).client;
    return [...inside, ...(await namesIn(whole))];
  } catch (error) {
    // The other namespaces only provide a hint, and may be too large to read.
    if (error instanceof ConclaveError && !stop.aborted) return inside;
    throw error;
  }
}

async function namesIn({ locks }: Client): Promise<readonly string[]> {
  try {
    return (await locks.query("")).held.map(({ name }) => name);
  } catch (error) {
    if (error instanceof ConclaveError && error.code === "PERMISSION_DENIED") return [];
    throw error;
  }
}
