import { assert, type ByteString } from "@conclave/base";
import type { UserDirectory } from "@conclave/state-machine";
import type { Logger } from "../observe/logger.ts";
import { textOf } from "../storage/disk/errors.ts";
import { SMALL_FILE_BYTES_MAX } from "../storage/disk/small-file.ts";
import type { TokenFile } from "../storage/token-file.ts";
import type { SimpleTokens } from "./simple-tokens.ts";

const FORMAT = 1;
/** The newest tokens that fit are saved, about 15,000. A small file must stay below 1 MiB. */
export const SAVED_BYTES_MAX = 1_000_000;
assert(SAVED_BYTES_MAX < SMALL_FILE_BYTES_MAX, "the tokens must fit a small file");
/** The least time between two writes. Each saved token adds 1 ms, which bounds the cost. */
const PAUSE_MS = 1_000;
/** Use prolongs a token, so the file is also rewritten at this interval while it has any. */
const REFRESH_MS = 10_000;

interface Header {
  readonly format: number;
  readonly authRevision: number;
  /** On the wall clock. */
  readonly savedMs: number;
}

type Line = readonly [user: ByteString, tokenHash: string, remainingMs: number];

export interface SavedTokensOptions {
  readonly tokens: SimpleTokens;
  readonly users: Pick<UserDirectory, "revision">;
  readonly file: Pick<TokenFile, "found" | "write">;
  readonly wallMs: () => number;
  readonly logger: Logger;
}

/**
 * Carries simple tokens across a restart. Otherwise all users would need bcrypt at the same time,
 * and sessions would expire while they wait for it.
 *
 * Every revocation changes the auth revision, and so does a recovery. Saved tokens are therefore
 * accepted only if the member finds the same revision once it has caught up with its cluster.
 */
export class SavedTokens {
  readonly #o: SavedTokensOptions;
  #last = { atMs: Number.NEGATIVE_INFINITY, count: 0, addedCount: 0, authRevision: 0 };
  #isWriting = false;
  #isFailing = false;

  constructor(options: SavedTokensOptions) {
    this.#o = options;
  }

  /** Accepts the tokens in the file. Requires: the member has caught up since it started. */
  restore(): void {
    const { file, tokens, users, wallMs } = this.#o;
    if (file.found === null) return;
    const [header = "", ...lines] = file.found.trimEnd().split("\n");
    const { format, authRevision, savedMs }: Header = JSON.parse(header);
    const elapsedMs = wallMs() - savedMs;
    if (format !== FORMAT || authRevision !== users.revision || elapsedMs < 0) return;
    for (const line of lines.reverse()) {
      const [user, tokenHash, remainingMs]: Line = JSON.parse(line);
      tokens.restore({ user, tokenHash, remainingMs: remainingMs - elapsedMs });
    }
  }

  /** Saves the tokens if they have changed. Requires: {@link restore} was called. */
  onTick(nowMs: number): void {
    const { tokens, users } = this.#o;
    const { atMs, count, addedCount, authRevision } = this.#last;
    if (this.#isWriting || nowMs - atMs < PAUSE_MS + count) return;
    const isOutdated = count > 0 && (users.revision !== authRevision || nowMs - atMs >= REFRESH_MS);
    if (isOutdated || tokens.addedCount !== addedCount) void this.#save(nowMs);
  }

  async #save(atMs: number): Promise<void> {
    const { file, tokens, users, wallMs, logger } = this.#o;
    const authRevision = users.revision;
    const header: Header = { format: FORMAT, authRevision, savedMs: wallMs() };
    const lines = this.#lines();
    this.#last = { atMs, count: lines.length, addedCount: tokens.addedCount, authRevision };
    this.#isWriting = true;
    try {
      await file.write(`${JSON.stringify(header)}\n${lines.join("")}`);
      this.#isFailing = false;
    } catch (error) {
      const message = "cannot save the tokens; clients will sign in again if this member restarts";
      if (!this.#isFailing) logger.warn(message, { reason: textOf(error) });
      this.#isFailing = true;
    }
    this.#isWriting = false;
  }

  #lines(): readonly string[] {
    const lines: string[] = [];
    let sizeBytes = 0;
    for (const { user, tokenHash, remainingMs } of this.#o.tokens.newestFirst()) {
      const line = `${JSON.stringify([user, tokenHash, Math.floor(remainingMs)] satisfies Line)}\n`;
      sizeBytes += Buffer.byteLength(line);
      if (sizeBytes > SAVED_BYTES_MAX) break;
      lines.push(line);
    }
    return lines;
  }
}
