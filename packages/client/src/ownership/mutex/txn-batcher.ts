import { assert } from "@conclave/base";
import { DEFAULT_TXN_OPS_MAX, KV, type TxnRequestInit, type TxnResponse } from "@conclave/wire";
import type { Transport } from "../../etcd/transport/transport.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { isKind, isUncertain } from "../../support/runtime/retry.ts";

/**
 * Transactions in one request. Well below etcd's limit of 128 operations, and small enough that a busy client prepares one
 * request while the server applies another.
 */
export const BATCH_MAX = 16;
assert(BATCH_MAX < DEFAULT_TXN_OPS_MAX, "a batch must fit one transaction");

export interface BatchTransport extends Pick<Transport, "call" | "atTurnEnd"> {
  readonly server: { readonly isConclave: boolean };
}

interface Part {
  readonly request: TxnRequestInit;
  readonly prefix: string | null;
  readonly resolve: (response: TxnResponse) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Sends the writing transactions that tasks start in one turn of the event loop as the nested
 * transactions of one request. That delays nothing, because the socket is written only at the end
 * of the turn. The parts take effect at one revision, in order, and their conditions see the store
 * as it was before the first. etcd 3.4 does not check permissions in nested transactions, so only
 * Conclave gets batches.
 */
export class TxnBatcher {
  readonly #transport: BatchTransport;
  readonly #hasPriority: boolean;
  #parts: Part[] = [];
  #signal: AbortSignal | undefined;

  /** @param hasPriority whether its requests pass those that wait in a burst */
  constructor(transport: BatchTransport, { hasPriority = false } = {}) {
    this.#transport = transport;
    this.#hasPriority = hasPriority;
  }

  /**
   * Sends `request`, which is not repeated if its outcome is unknown. Requests leave in the order of the calls.
   * @param prefix the keys that it reads, if any. Parts whose prefixes overlap get different revisions
   * @returns its response, with the header of the whole request
   * @throws ConclaveError
   */
  send(request: TxnRequestInit, prefix: string | null, signal: AbortSignal): Promise<TxnResponse> {
    const overlaps = prefix !== null && this.#parts.some((it) => isNested(it.prefix, prefix));
    if (overlaps || signal !== this.#signal || this.#parts.length === BATCH_MAX) this.flush();
    this.#signal = signal;
    if (this.#parts.length === 0) this.#transport.atTurnEnd(this.flush);
    return new Promise((resolve, reject) => {
      this.#parts.push({ request, prefix, resolve, reject });
    });
  }

  /** Sends `request` at once, by itself. @throws ConclaveError */
  sendAlone(
    request: TxnRequestInit,
    signal: AbortSignal | undefined,
    extendedTimeoutMs?: number,
  ): Promise<TxnResponse> {
    const limits = {
      signal,
      timeoutMs: extendedTimeoutMs,
      isRepeated: extendedTimeoutMs !== undefined,
      isReroutable: true,
      hasPriority: this.#hasPriority,
    };
    return this.#transport.call(KV.Txn, request, "once", limits);
  }

  /** Sends the parts that it has collected, without waiting for the end of the turn. */
  readonly flush = (): void => {
    if (this.#parts.length === 0) return;
    const [parts, signal] = [this.#parts, this.#signal];
    this.#parts = [];
    if (parts.length > 1 && this.#transport.server.isConclave)
      void this.#sendTogether(parts, signal);
    else for (const it of parts) this.sendAlone(it.request, signal).then(it.resolve, it.reject);
  };

  async #sendTogether(parts: readonly Part[], signal: AbortSignal | undefined): Promise<void> {
    try {
      const success = parts.map(({ request }) => ({ requestTxn: request }));
      const { header, responses } = await this.sendAlone({ success }, signal);
      if (parts.some((_, at) => responses[at]?.responseTxn == null)) throw incompleteResponse();
      for (const [at, { resolve }] of parts.entries()) {
        const nested = responses[at]!.responseTxn!;
        resolve({ header, succeeded: nested.succeeded, responses: nested.responses });
      }
    } catch (error) {
      // One part, such as a name without permission, can cause the refusal of all.
      const isRefusal = !isUncertain(error) && !isKind(error, "outage", "stopped");
      for (const { request, resolve, reject } of parts) {
        if (isRefusal) this.sendAlone(request, signal).then(resolve, reject);
        else reject(error);
      }
    }
  }
}

const isNested = (a: string | null, b: string): boolean =>
  a !== null && (a.length === b.length ? a === b : a.startsWith(b) || b.startsWith(a));

export function incompleteResponse(): ConclaveError {
  return new ConclaveError("PROTOCOL", "unknown", "the response to a transaction is incomplete");
}
