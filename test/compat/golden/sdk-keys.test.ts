import { connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { recordedSdks } from "./releases.ts";
import { keysStoredFor, type StoredKey } from "./sdk-keys.ts";

const REMEDY =
  "The released SDK, the console and programs in other languages read these keys. " +
  "Keep writing them; new keys and new JSON fields may be added.";

/** A job ends its page at random, so a lane's only job leaves the tail at page 0 or 1. */
function withFirstPage(stored: StoredKey): StoredKey {
  const hasEndedPage = /^conclave\.queue\/.*\/tail\//.test(stored.key) && stored.lines[0] === "1";
  return hasEndedPage ? { ...stored, lines: ["0"] } : stored;
}

function isSubset(recorded: StoredKey, stored: StoredKey): boolean {
  try {
    expect(withFirstPage(stored)).toMatchObject(withFirstPage(recorded));
    return true;
  } catch {
    return false;
  }
}

describe.each(recordedSdks())("the current SDK stores what $commit stored", ({ keys }) => {
  test.each(Object.entries(keys))("for %s", async (recipe, recorded) => {
    const stored = await keysStoredFor(recipe, { connect });
    const missing = recorded.filter((key) => !stored.some((each) => isSubset(key, each)));
    expect(missing, `${REMEDY}\nStored now: ${JSON.stringify(stored)}\nMissing`).toEqual([]);
  });
});
