import type { MirrorBatch } from "../../etcd/mirror/mirror-state.ts";
import type { Endpoint } from "./endpoint.ts";

/** The instances of a service, sorted by address. Changes are applied on the next read, in one pass over the list. */
export class EndpointList {
  readonly #changed = new Map<string, Endpoint | null>();
  #inOrder: readonly Endpoint[] = Object.freeze([]);

  apply({ puts, deletes }: Pick<MirrorBatch<Endpoint>, "puts" | "deletes">): void {
    for (const key of deletes) this.#changed.set(key, null);
    for (const [key, endpoint] of puts) this.#changed.set(key, endpoint);
  }

  /** Returns a frozen snapshot. */
  inOrder(): readonly Endpoint[] {
    if (this.#changed.size === 0) return this.#inOrder;
    const kept = this.#inOrder.filter(({ key }) => !this.#changed.has(key));
    const written = [...this.#changed.values()].filter((endpoint) => endpoint !== null);
    this.#changed.clear();
    // Sorting two sorted runs takes one comparison per element.
    this.#inOrder = Object.freeze([...kept, ...written.sort(byAddress)].sort(byAddress));
    return this.#inOrder;
  }
}

function byAddress({ addr: a }: Endpoint, { addr: b }: Endpoint): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
