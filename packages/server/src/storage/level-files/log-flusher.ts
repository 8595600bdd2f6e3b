import { readdir, stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { errorCode } from "../disk/errors.ts";
import { numberOf } from "./find-damage.ts";
import type { ManifestFollower } from "./manifest-follower.ts";

const POLL_MS = 4;

/**
 * Makes LevelDB move the contents of its log into a table. Its only way to request that reports no errors, and returns only after the merge
 * that is in progress. So the outcome is read from the MANIFEST instead.
 */
export class LogFlusher {
  readonly #directory: string;
  readonly #manifest: ManifestFollower;
  readonly #request: () => Promise<void>;
  /** The request in progress. There is at most one, because each occupies a thread that the store's writes also need. */
  #requesting: Promise<void> | null = null;

  constructor(directory: string, manifest: ManifestFollower, request: () => Promise<void>) {
    this.#directory = directory;
    this.#manifest = manifest;
    this.#request = request;
  }

  /** Resolves when the tables contain every write. Requires: nothing is written meanwhile. */
  async flush(): Promise<void> {
    const lastLog = await this.#lastUsedLog();
    let own: Promise<void> | null = null;
    for (;;) {
      const hasEnded = own !== null && this.#requesting !== own;
      if ((await this.#manifest.liveFiles()).logNumber > lastLog) return;
      if (hasEnded) {
        await own;
        throw new Error(`cannot write a table in ${this.#directory}; check its disk's free space`);
      }
      if (own === null && this.#requesting === null) own = this.#startRequest();
      await Promise.race([sleep(POLL_MS), this.#requesting?.catch(() => {})]);
    }
  }

  #startRequest(): Promise<void> {
    this.#requesting = this.#request().finally(() => {
      this.#requesting = null;
    });
    return this.#requesting;
  }

  /** The number of the last log that is not empty; -1 if there is none. LevelDB deletes a log only after its contents are in a table. */
  async #lastUsedLog(): Promise<number> {
    let last = -1;
    for (const name of await readdir(this.#directory)) {
      const number = numberOf(name, "log");
      if (number === null || number < last) continue;
      if ((await sizeOf(`${this.#directory}/${name}`)) > 0) last = number;
    }
    return last;
  }
}

/** 0 if the file is gone. Windows answers EPERM while a file is being deleted. */
async function sizeOf(path: string): Promise<number> {
  try {
    return (await stat(path)).size;
  } catch (error) {
    if (errorCode(error) === "ENOENT" || errorCode(error) === "EPERM") return 0;
    throw error;
  }
}
