import type { ClientContext } from "../context.ts";
import { isTimeout, LOOK_MS, withFinding } from "../locks/explain-timeout.ts";
import { queuePrefix } from "../ownership/entry.ts";
import type { PartyTerms } from "./party.ts";
import type { Rounds } from "./rounds.ts";
import { arrivalsAmong } from "./rounds.ts";

/** Parties that are named, the oldest first. Count. */
const NAMED_MAX = 20;

/** An error as it is; if it is a timeout, with who has arrived after the `rounds` that had ended. */
export async function namingAbsent(
  { kv }: ClientContext,
  { name, parties }: PartyTerms,
  { upTo }: Rounds,
  error: unknown,
): Promise<unknown> {
  if (!isTimeout(error)) return error;
  return withFinding(error, async () => {
    const { items, more } = await kv.getAll(
      { prefix: queuePrefix(name) },
      {
        minCreateRevision: upTo + 1,
        sort: { by: "create" },
        limit: NAMED_MAX,
        timeout: LOOK_MS,
      },
    );
    const present = arrivalsAmong(name, items);
    const named = present.map(({ who }) => who ?? "one that does not say who it is").join(", ");
    const count = `${more ? "more than " : ""}${present.length} of ${parties}`;
    return `${count} parties are here: ${named}`;
  });
}
