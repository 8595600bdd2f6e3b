// @module-tag compatibility
// @module-tag needs/node
// @module-tag repeat/full

import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { recordedKeys } from "./releases.ts";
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

const recorded = recordedKeys();
const recipes = new Set(recorded.flatMap(({ keys }) => Object.keys(keys)));

test.each([...recipes])(
  "the current SDK stores what the releases stored for %s",
  async (recipe) => {
    const stored = await keysStoredFor(recipe, { connect });
    for (const { version, keys } of recorded) {
      const missing = (keys[recipe] ?? []).filter(
        (key) => !stored.some((each) => isSubset(key, each)),
      );
      const message = `${REMEDY}\nStored now: ${JSON.stringify(stored)}\nMissing of ${version}`;
      expect.soft(missing, message).toEqual([]);
    }
  },
);
