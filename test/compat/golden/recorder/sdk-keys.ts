import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startServer } from "@conclave/server";
import { loadSdk } from "../released-sdk.ts";
import { keysStoredFor, RECIPES, type StoredKey } from "../sdk-keys.ts";

/** The keys and values that the recorded SDK stores for each recipe. */
export async function recordSdkKeys(_serverPath: string, target: string): Promise<void> {
  const { connect } = loadSdk(join(target, "sdk.cjs.gz"));
  await using server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    logLevel: "fatal",
  });
  const stored: Record<string, readonly StoredKey[]> = {};
  for (const recipe of Object.keys(RECIPES)) {
    const open = () => connect(server.clientUrls, { namespace: `${recipe}/` });
    stored[recipe] = await keysStoredFor(recipe, open);
  }
  await writeFile(join(target, "sdk-keys.json"), `${JSON.stringify(stored, null, 1)}\n`);
}
