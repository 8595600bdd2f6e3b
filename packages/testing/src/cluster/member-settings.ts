import { withoutUndefined } from "@conclave/base";
import type { RaftConfig } from "@conclave/raft";
import { SERVER_LIMITS } from "@conclave/rpc";
import {
  type InternalLimits,
  resolveServerConfig,
  type ServerConfig,
} from "@conclave/server/simulation";
import type { DiskSpeed } from "./disk.ts";
import type { SimulatedUser } from "./users.ts";

/** Small, so that pairs are also read back from the store. */
const VALUE_CACHE_BYTES_MAX = 16 * 1024;

/** How the members of a cluster are set up. */
export interface MemberSettings {
  readonly disk: DiskSpeed;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly preVote: boolean;
  /** Overrides of the default Raft configuration. */
  readonly raft?: Partial<RaftConfig> | undefined;
  readonly watchProgressIntervalMs?: number | undefined;
  /**
   * The buffer limit of one client stream, beyond which its watchers become cursors. Default: the
   * server's. Bytes.
   */
  readonly streamHighWaterBytes?: number | undefined;
  /**
   * Applied entries between two cuts of the log, and how many stay in memory behind the cut.
   * Counts.
   */
  readonly snapshotCount: number;
  readonly keptEntriesMax: number;
  /** @internal Default: so low that members often need snapshots. */
  readonly logLimits?:
    | Partial<NonNullable<NonNullable<InternalLimits["member"]>["logLimits"]>>
    | undefined;
  /**
   * Whether a member with a damaged log recovers it from its peers, as a real one does, instead of
   * refusing to start. Default false.
   */
  readonly repairs?: boolean | undefined;
  /**
   * Whether membership changes that would leave too few healthy members are rejected. Default true,
   * as in the server.
   */
  readonly strictReconfigCheck?: boolean | undefined;
  /** Enables authentication from the first request. Default: no users. */
  readonly users?: readonly SimulatedUser[] | undefined;
  /** How long an unused token stays valid. Default: the server's. */
  readonly tokenTtlSeconds?: number | undefined;
}

export function configOf(name: string, settings: MemberSettings): ServerConfig {
  const config = resolveServerConfig({
    name,
    dataDirectory: { inMemory: true },
    heartbeatIntervalMs: settings.heartbeatIntervalMs,
    electionTimeoutMs: settings.electionTimeoutMs,
    preVote: settings.preVote,
    strictReconfigCheck: settings.strictReconfigCheck,
    authTokenTtlSeconds: settings.tokenTtlSeconds,
  });
  // These two may be outside the range of their flags.
  const { snapshotCount, watchProgressIntervalMs = 2_000 } = settings;
  return { ...config, snapshotCount, watchProgressNotifyIntervalMs: watchProgressIntervalMs };
}

export function internalLimitsOf(settings: MemberSettings): InternalLimits {
  const { raft = {}, keptEntriesMax, streamHighWaterBytes } = settings;
  const { streamWindowBytes, connectionWindowBytes } = SERVER_LIMITS;
  const logLimits = {
    cutBytes: 64 * 1024,
    spanBytes: 1024,
    keptEntriesMax,
    neededBytesMax: 8 * 1024,
    neededEntriesMax: 2 * keptEntriesMax,
    ...settings.logLimits,
  };
  return {
    member: { raft: withoutUndefined(raft), logLimits, valueCacheBytesMax: VALUE_CACHE_BYTES_MAX },
    // With the windows of a client, flow control holds up even a small snapshot.
    peers: { streamWindowBytes, connectionWindowBytes },
    clients: streamHighWaterBytes === undefined ? {} : { streamHighWaterBytes },
  };
}
