import { isAnyArrayBuffer } from "node:util/types";
import type { LeaseProcess } from "@conclave/wire";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Bytes, bytesFrom, withoutBom } from "../../etcd/kv/keys.ts";
import type { Session } from "../../etcd/session/session.ts";
import { Fence } from "../../ownership/fence.ts";
import { jsonText, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type Duration } from "../../support/arguments/limits.ts";
import { printed } from "../../support/observe/printed.ts";
import { priorityOfKey } from "./priority.ts";

/**
 * A leader or a candidate, as observers see it.
 *
 * @example
 * ```ts
 * const election = client.election("billing", { value: { host: "host-a", port: 8080 }, priority: 10 });
 * await using term = await election.campaign();
 * for await (const leader of election.observe()) {
 *   if (leader === null) continue; // there is no leader
 *   console.log(leader.text, leader.json(), `${leader.value.length} bytes`);
 *   console.log(leader.priority); // 10
 *   console.log(`fence ${leader.fence}, key ${leader.key}`, leader.key === term.key);
 *   break;
 * }
 * ```
 */
export class Leader {
  /** The value that it campaigned with, or last proclaimed. */
  readonly value: Uint8Array;
  /** The fence of its term. */
  readonly fence: Fence;
  /** The key of its queue entry. */
  readonly key: string;
  /** The value as text. */
  readonly text: string;
  /**
   * The host name of its process. Only {@link Election.leader} looks it up, and only a Conclave
   * server knows it, for candidates of this SDK. Otherwise it is null.
   */
  readonly host: string | null;
  /** The ID of its process, if the {@link host} is known. */
  readonly pid: number | null;

  /** @internal */
  constructor(kv: KeyValue, process: LeaseProcess | null = null) {
    this.host = process?.host ?? null;
    this.pid = process?.pid ?? null;
    this.value = kv.value;
    this.fence = new Fence(kv.createRevision);
    this.key = kv.keyText;
    this.text = kv.text;
  }

  /** The `priority` that it campaigned with; 0 if none. */
  get priority(): number {
    return priorityOfKey(this.key);
  }

  /** The value parsed as JSON. @throws SyntaxError if it is not JSON */
  json(): unknown {
    return JSON.parse(withoutBom(this.text));
  }
}

printed(Leader.prototype, ({ key, fence, text }) => ({ key, fence, text }));

/** A candidate's value. Text and bytes are stored as they are, as `etcdctl elect` does; anything else is stored as JSON. */
export type ElectionValue =
  | string
  | Uint8Array
  | number
  | boolean
  | null
  | { readonly [name: string]: unknown }
  | readonly unknown[];

/** @throws TypeError */
export function electionBytes(value: ElectionValue): Uint8Array {
  const isRaw = typeof value === "string" || ArrayBuffer.isView(value) || isAnyArrayBuffer(value);
  if (isRaw) return bytesFrom(value as Bytes);
  return bytesFrom(jsonText(value, "value"));
}

/**
 * The options of {@link Election.campaign}. All are optional.
 *
 * @example
 * ```ts
 * const giveUp = new AbortController();
 * const election = client.election("billing", { value: "host-a" });
 * await using term = await election.campaign({
 *   value: "host-a, since noon", // overrides the election's value
 *   signal: giveUp.signal, // withdraws the candidacy
 *   timeout: "1m",
 *   session: "own", // a dedicated lease
 * });
 * console.log(`${election.name}: ${new TextDecoder().decode(term.value)}`);
 * ```
 */
export interface CampaignOptions {
  /** Overrides the election's value. */
  readonly value?: ElectionValue | undefined;
  /** Withdraws the candidacy. It does not end a term. */
  readonly signal?: AbortSignal | undefined;
  /** The maximum time to wait for the leadership, as for locks. Default: no limit. */
  readonly timeout?: Duration | undefined;
  /** The session that holds the candidacy, as for locks. Default `"shared"`. */
  readonly session?: "shared" | "own" | Session | undefined;
}

export const CAMPAIGN_RULES: Rules<CampaignOptions> = {
  ...CALL_RULES,
  value: 0,
  session: 0,
};

/** Options of {@link Election.resume}. */
export type ResumeOptions = Omit<CampaignOptions, "value">;
