import { join } from "node:path";
import { writePackedJson } from "../packed-json.ts";
import { loadSdk } from "../released-sdk.ts";
import { keysStoredFor, RECIPES, type StoredKey } from "../sdk-keys.ts";

/** The keys and values that the recorded SDK stores for each recipe. */
export async function recordSdkKeys(_serverPath: string, target: string): Promise<void> {
  const sdk = loadSdk(join(target, "sdk.cjs.gz"));
  const stored: Record<string, readonly StoredKey[]> = {};
  for (const recipe of Object.keys(RECIPES)) stored[recipe] = await keysStoredFor(recipe, sdk);
  writePackedJson(join(target, "sdk-keys.json.gz"), stored);
}
