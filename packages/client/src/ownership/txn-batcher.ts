import { KV, type TxnRequestInit, type TxnResponse } from "@conclave/wire";
import { ConclaveError } from "../errors.ts";
import { isKind, isUncertain } from "../retry.ts";
import type { Transport } from "../transport/transport.ts";

/**
 * Transactions in one request. Well below etcd's limit of 128 operations, and small enough that a busy client prepares one
 * request while the server applies another.
 */
export const BATCH_MAX = 16;

const RESOLVED = Promise.resolve();

interface Part {
  readonly request: TxnRequestInit;
  readonly prefix: string | null;
  readonly resolve: (response: TxnResponse) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Sends the writing transactions that concurrent tasks start at the same time as the nested transactions of one request. Nothing
 * waits for a timer: the request is sent by a microtask. The parts take effect at one revision, in order, and their conditions
 * see the store as it was before the first. etcd 3.4 does not check permissions in nested transactions, so only Conclave gets batches.
 */
export class TxnBatcher {
  readonly #transport: Pick<Transport, "call" | "isConclave">;
  #parts: Part[] = [];
  #signal: AbortSignal | undefined;

  constructor(transport: Pick<Transport, "call" | "isConclave">) {
    this.#transport = transport;
  }

  /**
   * Sends `request`, which is not repeated if its outcome is unknown. Requests leave in the order of the calls.
   * @param prefix the keys that it reads, if any. Parts whose prefixes overlap get different revisions
   * @returns its response, with the header of the whole request
   * @throws ConclaveError
   */
  send(request: TxnRequestInit, prefix: string | null, signal: AbortSignal): Promise<TxnResponse> {
    if (signal !== this.#signal || this.#parts.length === BATCH_MAX || this.#overlaps(prefix)) {
      this.#flush();
    }
    this.#signal = signal;
    // A promise, because queueMicrotask creates an async resource and costs several times as much.
    if (this.#parts.length === 0) void RESOLVED.then(this.#flush);
    return new Promise((resolve, reject) => {
      this.#parts.push({ request, prefix, resolve, reject });
    });
  }

  #overlaps(prefix: string | null): boolean {
    if (prefix === null) return false;
    for (const { prefix: other } of this.#parts) {
      if (other === null) continue;
      if (other.length === prefix.length ? other === prefix : isNested(other, prefix)) return true;
    }
    return false;
  }

  readonly #flush = (): void => {
    const parts = this.#parts;
    if (parts.length === 0) return;
    this.#parts = [];
    if (parts.length > 1 && this.#transport.isConclave)
      void this.#sendTogether(parts, this.#signal);
    else for (const part of parts) this.#sendAlone(part, this.#signal);
  };

  #sendAlone({ request, resolve, reject }: Part, signal: AbortSignal | undefined): void {
    this.#transport
      .call(KV.Txn, request, "once", { signal, isMovable: true })
      .then(resolve, reject);
  }

  async #sendTogether(parts: readonly Part[], signal: AbortSignal | undefined): Promise<void> {
    try {
      const success = parts.map(({ request }) => ({ requestTxn: request }));
      const whole = await this.#transport.call(KV.Txn, { success }, "once", {
        signal,
        isMovable: true,
      });
      const responses = parts.map((_, at) => nestedResponse(whole, at));
      for (let at = 0; at < parts.length; at += 1) parts[at]!.resolve(responses[at]!);
    } catch (error) {
      // One part, such as a name without permission, can cause the refusal of all.
      const isRefusal = !isUncertain(error) && !isKind(error, "outage", "stopped");
      for (const part of parts) {
        if (isRefusal) this.#sendAlone(part, signal);
        else part.reject(error);
      }
    }
  }
}

const isNested = (a: string, b: string): boolean =>
  a.length > b.length ? a.startsWith(b) : b.startsWith(a);

function nestedResponse({ header, responses }: TxnResponse, at: number): TxnResponse {
  const nested = responses[at]?.responseTxn;
  if (nested == null) throw incompleteResponse();
  return { header, succeeded: nested.succeeded, responses: nested.responses };
}

export function incompleteResponse(): ConclaveError {
  return new ConclaveError("PROTOCOL", "unknown", "the response to a transaction is incomplete");
}
