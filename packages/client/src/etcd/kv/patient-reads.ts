import { KV } from "@conclave/wire";
import { Patience } from "../transport/patience.ts";
import type { Transport } from "../transport/transport.ts";
import type { Namespace, Target } from "./keys.ts";
import { type RangeOptions, type RangeResult, rangeRequest, rangeResult } from "./op.ts";

type Store = { readonly transport: Transport; readonly namespace: Namespace };

/** Like `kv.getAll`, for one kind of read that the SDK repeats: see {@link Patience}. */
export class PatientReads {
  readonly #store: Store;
  readonly #patience: Patience;

  constructor(store: Store) {
    this.#store = store;
    this.#patience = new Patience(store.transport);
  }

  /** @throws ConclaveError */
  async getAll(target: Target, options: RangeOptions, signal: AbortSignal): Promise<RangeResult> {
    const { transport, namespace } = this.#store;
    const request = rangeRequest(namespace, target, options);
    const response = await this.#patience.run(signal, (limits) =>
      transport.call(KV.Range, request, "read", limits),
    );
    return rangeResult(namespace, response, response.header?.revision ?? 0);
  }
}
