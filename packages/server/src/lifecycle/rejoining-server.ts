import { readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isError } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import type { JoinServices } from "../bootstrap/join-cluster.ts";
import type { ServerOptions, StorageLocation } from "../config/options.ts";
import { MemberRemoved } from "../member/membership/own-membership.ts";
import { MemberRejected } from "../member/peers/introduction.ts";
import type { Logger } from "../observe/logger.ts";
import { isIgnoredEntry, MEMBER } from "../storage/data-directory.ts";
import type { RunningServer } from "./running-server.ts";

/** Pause after a failed attempt to rejoin. */
const RETRY_MS = 1_000;

export type Joining = Pick<JoinServices, "signal" | "refused">;

export interface RejoinableServer extends RunningServer {
  /** This member's ID if it has no data of its own (see `Peers.isBlank`); otherwise null. */
  readonly refusedBlank: MemberId | null;
}

type Start = (
  options: ServerOptions,
  logger: Logger,
  joining?: Joining,
) => Promise<RejoinableServer>;

/**
 * A member that may have lost its data. Its peers reject it, because it has forgotten its votes and acknowledgements. It then gives up its old
 * id: the remaining majority replaces it with a new member, and it restarts as that member on the
 * same addresses.
 */
export class RejoiningServer implements RunningServer {
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  readonly metricsUrls: readonly string[];
  readonly clientHttpUrls: readonly string[];
  readonly #options: ServerOptions;
  readonly #storage: StorageLocation;
  readonly #logger: Logger;
  readonly #start: Start;
  readonly #ready = Promise.withResolvers<void>();
  readonly #failed = Promise.withResolvers<Error>();
  readonly #closing = new AbortController();
  #server: RejoinableServer;
  /** Resolves when the latest restart has completed or was abandoned. */
  #restarted: Promise<void> = Promise.resolve();

  private constructor(
    server: RejoinableServer,
    options: ServerOptions,
    storage: StorageLocation,
    logger: Logger,
    start: Start,
  ) {
    const { clientUrls, peerUrls, metricsUrls, clientHttpUrls } = server;
    this.clientUrls = clientUrls;
    this.peerUrls = peerUrls;
    this.metricsUrls = metricsUrls;
    this.clientHttpUrls = clientHttpUrls;
    // Reuse the ports from the first start, because the other members connect to them.
    this.#options = {
      ...options,
      listenClientUrls: clientUrls,
      listenPeerUrls: peerUrls,
      listenMetricsUrls: metricsUrls,
      listenClientHttpUrls: clientHttpUrls,
    };
    this.#storage = storage;
    this.#logger = logger;
    this.#start = start;
    this.#server = server;
    this.#follow(server);
  }

  static async start(
    options: ServerOptions,
    storage: StorageLocation,
    logger: Logger,
    start: Start,
  ): Promise<RejoiningServer> {
    const server = await start(options, logger);
    return new RejoiningServer(server, options, storage, logger, start);
  }

  get ready(): Promise<void> {
    return this.#ready.promise;
  }

  get failed(): Promise<Error> {
    return this.#failed.promise;
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("the member is stopping"));
    await this.#restarted;
    await this.#server.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #follow(server: RejoinableServer): void {
    void server.ready.then(() => this.#ready.resolve());
    void server.failed.then((error) => {
      const refused = isForLostData(error) ? server.refusedBlank : null;
      if (refused !== null && !this.#closing.signal.aborted) {
        this.#restarted = this.#rejoin(refused);
        return;
      }
      if (isForLostDirectory(error)) this.#logger.fatal(FATAL_MESSAGE, { error });
      this.#failed.resolve(error);
    });
  }

  async #rejoin(refused: MemberId): Promise<void> {
    this.#logger.warn(
      "this member lost its data; asking the other members to replace it with a new member",
    );
    try {
      await this.#server.close();
      if (this.#storage.kind === "directory") await removeBlank(this.#storage);
    } catch (error) {
      this.#failed.resolve(error as Error);
      return;
    }
    await this.#restart(refused);
  }

  async #restart(refused: MemberId): Promise<void> {
    const { signal } = this.#closing;
    // The members that rejected it may lose their data too, and then wait for it as a founder. So
    // every second attempt is an ordinary start. That is safe only while the founders include them,
    // and DNS may omit a member that is down.
    const { discoverySrv = "", initialClusterState: own } = this.#options;
    const states = ["existing", discoverySrv === "" ? own : "existing"] as const;
    const warning = retryWarning(states.includes(own));
    for (let attempt = 0; !signal.aborted; attempt += 1) {
      const initialClusterState = states[attempt % states.length];
      try {
        const options = { ...this.#options, initialClusterState };
        this.#server = await this.#start(options, this.#logger, { signal, refused });
        this.#follow(this.#server);
        return;
      } catch (error) {
        if (signal.aborted) return;
        const problem = isError(error) ? error.message : String(error);
        this.#logger.warn(warning, {
          problem,
        });
        await sleep(RETRY_MS, undefined, { signal }).catch(() => {});
      }
    }
  }
}

/** @param triesOrdinaryStart if so, a restart would change nothing */
function retryWarning(triesOrdinaryStart: boolean): string {
  const text = "this member cannot rejoin its cluster yet; trying again";
  return triesOrdinaryStart
    ? text
    : `${text}. If the cluster never formed, or all members have lost their data, restart this member to form a new cluster`;
}

/** The last log message of a member that has failed. */
export const FATAL_MESSAGE = "fatal error; stopping this member";

/** Whether the peers reject this member because they know it with a different data directory. */
export function isForLostDirectory(error: Error): boolean {
  return error instanceof MemberRejected && error.hasLostDirectory;
}

/** Like {@link isForLostDirectory}, but also true if the peers have already replaced the member. */
function isForLostData(error: Error): boolean {
  return isForLostDirectory(error) || error instanceof MemberRemoved;
}

/** Requires: the directory holds no vote, and no entry that the other members lack. */
async function removeBlank({
  path,
  walPath,
}: StorageLocation & { kind: "directory" }): Promise<void> {
  // A start refuses a directory that is half removed, but ignores a hidden one.
  const discarded = join(path, ".discarded");
  await rm(discarded, { recursive: true, force: true });
  await rename(join(path, MEMBER), discarded);
  await rm(discarded, { recursive: true });
  if (walPath === null) return;
  // The directory itself may be the mount point of a volume.
  const names = (await readdir(walPath)).filter((name) => !isIgnoredEntry(name));
  for (const name of names) await rm(join(walPath, name), { recursive: true });
}
