import { type ByteString, bytesOf, type Clock, Status } from "@conclave/base";
import type { Resource, Rights, UsageSegment } from "@conclave/state-machine";
import { type EtcdError, LIMIT_EXCEEDED, UserResources } from "@conclave/wire";
import { clientFields, type Requester } from "../../observe/client-fields.ts";
import type { Logger } from "../../observe/logger.ts";
import { StorageBudget } from "./storage-budget.ts";
import { TokenBucket } from "./token-bucket.ts";

export interface AccountOptions {
  readonly clock: Clock;
  /** Must suppress repeated lines. */
  readonly logger: Logger;
  readonly leaseCountOf: (user: ByteString) => number;
  readonly watchCountOf: (user: ByteString) => number;
}

/** The limits of one user, and its usage as this member sees it. */
export class Account {
  readonly name: string;
  /** 0: unlimited. */
  limits: UserResources = UserResources.create();
  rights: Rights;
  /** The keys that the user may write. */
  segments: readonly UsageSegment[] = [];
  /** For the current values. */
  readonly live = new StorageBudget();
  /** For the current values and their history. */
  readonly total = new StorageBudget();
  /** Keys that allowed writes are about to free. */
  readonly creditedKeys = new Set<ByteString>();
  /** Grants that were allowed and are not applied yet. Count. */
  pendingLeases = 0;
  readonly requests = new TokenBucket();
  readonly deletions = new TokenBucket();
  /** Requests that each limit refused since the start. */
  readonly refusals: Record<Resource, number> = { ...UserResources.create() };
  readonly #user: ByteString;
  readonly #o: AccountOptions;
  #second = 0;
  #requestsThisSecond = 0;
  #requestsLastSecond = 0;

  constructor(user: ByteString, rights: Rights, options: AccountOptions) {
    this.name = bytesOf(user).toString();
    this.rights = rights;
    this.#user = user;
    this.#o = options;
  }

  get liveBytes(): number {
    return this.segments.reduce((sum, { liveBytes }) => sum + liveBytes, 0);
  }

  get historyBytes(): number {
    return this.segments.reduce((sum, { historyBytes }) => sum + historyBytes, 0);
  }

  /** False while existing keys are being counted: the stored bytes are too low until then. */
  get isCounted(): boolean {
    return this.segments.every(({ countedUpTo, end }) => countedUpTo === end);
  }

  usage(): UserResources {
    this.#advance(this.#o.clock.nowMs());
    return {
      storedBytes: this.liveBytes,
      leases: this.#o.leaseCountOf(this.#user),
      watches: this.#o.watchCountOf(this.#user),
      requestsPerSecond: this.#requestsLastSecond,
    };
  }

  countRequest(nowMs: number): void {
    this.#advance(nowMs);
    this.#requestsThisSecond += 1;
  }

  #advance(nowMs: number): void {
    const second = Math.floor(nowMs / 1_000);
    if (second === this.#second) return;
    this.#requestsLastSecond = second === this.#second + 1 ? this.#requestsThisSecond : 0;
    this.#requestsThisSecond = 0;
    this.#second = second;
  }

  /** Counts and logs a refusal. @param detail continues the sentence that begins with the user's name */
  refuse(resource: Resource, detail: string, { peer }: Requester): EtcdError {
    const event = LIMIT_EXCEEDED[resource];
    this.refusals[resource] += 1;
    this.#o.logger.warn(`${event}; refusing requests of this user: see conclave user limit`, {
      ...clientFields({ peer, user: this.#user }),
      limit: this.limits[resource],
    });
    // Released SDKs repeat a request after RESOURCE_EXHAUSTED, which helps only against a rate limit.
    const isRate = resource === "requestsPerSecond";
    const code = isRate ? Status.RESOURCE_EXHAUSTED : Status.FAILED_PRECONDITION;
    return { code, message: `${event}: user ${JSON.stringify(this.name)} ${detail}` };
  }
}
