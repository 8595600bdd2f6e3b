import { CommandKind, CommandReader } from "@conclave/state-machine";
import { DeleteRangeRequest, PutRequest, type RequestOp, TxnRequest } from "@conclave/wire";
import { clientFields, type Requester } from "../../observe/client-fields.ts";
import type { LogFields, Logger } from "../../observe/logger.ts";
import type { SlowestPart } from "./entry-times.ts";
import type { ProposalBatch } from "./proposer.ts";

/** Maximum log lines per second. */
const LINES_MAX = 3;
/** Logged keys are truncated to this length. Bytes. */
const KEY_LENGTH_MAX = 256;

/** The description of a read in the log. */
export interface ReadDescription extends Requester {
  readonly method: string;
  readonly key?: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** Size of the response, if known. */
  readonly bytes?: number;
}

/**
 * Logs slow requests with etcd's message, which existing alerts match. Logs keys but never values. The time is measured once per batch of
 * commands or reads.
 */
export class SlowRequests {
  readonly #logger: Logger;
  readonly #reader = new CommandReader();
  #second = 0;
  #lines = 0;
  #suppressed = 0;
  /** Requests that take longer are logged. Milliseconds. */
  readonly slowMs: number;
  /** Batches of commands that took longer. Count. */
  slowBatches = 0;

  constructor(logger: Logger, slowMs: number) {
    this.#logger = logger;
    this.slowMs = slowMs;
  }

  /** The commands of a batch were answered. */
  onAnswered(
    { entryData, first, peers, sinceMs }: ProposalBatch,
    nowMs: number,
    findSlowestPart: () => SlowestPart,
  ): void {
    const tookMs = nowMs - sinceMs;
    if (tookMs <= this.slowMs) return;
    this.slowBatches += 1;
    let slowest: SlowestPart | null = null;
    this.#reader.reset(entryData);
    while (this.#reader.next()) {
      const { kind, sequence, user } = this.#reader;
      if (kind in DESCRIPTIONS && this.#hasLine(nowMs)) {
        const body = this.#reader.body();
        slowest ??= findSlowestPart();
        const client = clientFields({ peer: peers[sequence - first], user });
        this.#log(tookMs, slowest, { ...DESCRIPTIONS[kind]!(body), bytes: body.length, ...client });
      }
    }
  }

  /** Logs a read if it was slow. Internal reads have no description and are not logged. */
  onRead(
    description: ReadDescription | undefined,
    tookMs: number,
    slowest: SlowestPart,
    nowMs: number,
  ): void {
    if (description === undefined || tookMs <= this.slowMs || !this.#hasLine(nowMs)) return;
    const { method, key, rangeEnd, bytes } = description;
    this.#log(tookMs, slowest, {
      method,
      ...rangeFields(key, rangeEnd),
      bytes,
      ...clientFields(description),
    });
  }

  /** Logs the number of suppressed messages. */
  onTick(nowMs: number): void {
    if (this.#suppressed === 0 || secondOf(nowMs) === this.#second) return;
    this.#logger.warn("apply request took too long: similar messages suppressed", {
      count: this.#suppressed,
    });
    this.#suppressed = 0;
  }

  #hasLine(nowMs: number): boolean {
    const second = secondOf(nowMs);
    if (second !== this.#second) this.#lines = 0;
    this.#second = second;
    if (this.#lines < LINES_MAX) {
      this.#lines += 1;
      return true;
    }
    this.#suppressed += 1;
    return false;
  }

  #log(tookMs: number, { part, ms }: SlowestPart, fields: LogFields): void {
    const time = { tookMs: Math.round(tookMs), slowestPart: part, partMs: Math.round(ms) };
    this.#logger.warn("apply request took too long", { ...time, ...fields });
  }
}

function secondOf(ms: number): number {
  return Math.floor(ms / 1_000);
}

/** Log fields for client requests, by command kind. */
const DESCRIPTIONS: Readonly<Record<number, (body: Uint8Array) => LogFields>> = {
  [CommandKind.PUT]: (body) => ({ method: "Put", ...rangeFields(PutRequest.decode(body).key) }),
  [CommandKind.DELETE_RANGE]: (body) => {
    const { key, rangeEnd } = DeleteRangeRequest.decode(body);
    return { method: "DeleteRange", ...rangeFields(key, rangeEnd) };
  },
  [CommandKind.TXN]: describeTxn,
  [CommandKind.RESERVE_TXN]: describeTxn,
  [CommandKind.COMPACT]: () => ({ method: "Compact" }),
  [CommandKind.LEASE_GRANT]: () => ({ method: "LeaseGrant" }),
  [CommandKind.LEASE_REVOKE]: () => ({ method: "LeaseRevoke" }),
};

function describeTxn(body: Uint8Array): LogFields {
  const { compare, success, failure } = TxnRequest.decode(body);
  const operations = [...success, ...failure];
  const [first] = compare;
  const keys = first ? rangeFields(first.key, first.rangeEnd) : keysOf(operations[0]);
  return { method: "Txn", ...keys, operations: operations.length };
}

/** The keys of an operation; none for a nested transaction. */
function keysOf(operation: RequestOp | undefined): LogFields {
  const { requestPut, requestRange, requestDeleteRange } = operation ?? {};
  const range = requestRange ?? requestDeleteRange;
  return range ? rangeFields(range.key, range.rangeEnd) : rangeFields(requestPut?.key);
}

function rangeFields(key?: Uint8Array, rangeEnd?: Uint8Array): LogFields {
  return { key: textOf(key), rangeEnd: textOf(rangeEnd) };
}

function textOf(key: Uint8Array | undefined): string | undefined {
  if (key === undefined || key.length === 0) return undefined;
  return Buffer.from(key.subarray(0, KEY_LENGTH_MAX)).toString();
}
