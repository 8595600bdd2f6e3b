import { type ByteString, byteStringOf } from "@conclave/base";
import { KeyValue, Namespace } from "@conclave/client/internal";
import { type RangeRequestInit, RangeResponse } from "@conclave/wire";
import type { MemberView } from "../../reporting/member-view.ts";

/** A key range in the state machine's form. A null end is unbounded. */
export interface ReadRange {
  readonly key: ByteString;
  readonly isSingle: boolean;
  readonly end: ByteString | null;
}

/** A key range in the SDK's form. */
export type Keys = Parameters<Namespace["rangeOf"]>[0];

/** Reads this member's store as a client with the given namespace sees it. */
export class StoreReader {
  readonly #member: MemberView;
  readonly #namespace: Namespace;

  constructor(member: MemberView, namespace: string) {
    this.#member = member;
    this.#namespace = new Namespace(namespace);
  }

  get(key: string): KeyValue | null {
    return this.list({ key }).items[0] ?? null;
  }

  /** `count` ignores the limit. */
  list(
    keys: Keys,
    options: Omit<RangeRequestInit, "key" | "rangeEnd"> = {},
  ): { readonly items: readonly KeyValue[]; readonly count: number } {
    const answer = this.#member.range({ ...this.#namespace.rangeOf(keys), ...options });
    if (answer.kind === "refused") return { items: [], count: 0 };
    const { kvs } = RangeResponse.decode(RangeResponse.encode({ kvs: answer.kvs }));
    return { items: kvs.map((pair) => new KeyValue(this.#namespace, pair)), count: answer.count };
  }

  /** The range in the form that permission checks take. */
  rangeOf(keys: Keys): ReadRange {
    const { key, rangeEnd } = this.#namespace.rangeOf(keys);
    const end = byteStringOf(rangeEnd);
    return {
      key: byteStringOf(key),
      isSingle: end === "",
      end: end === "" || end === "\0" ? null : end,
    };
  }

  /** Removes the namespace from a stored key. */
  keyText(key: ByteString): string {
    return Buffer.from(this.#namespace.strip(Buffer.from(key, "latin1"))).toString();
  }

  /** Adds the namespace to a key. */
  keyOf(key: string): Uint8Array {
    return this.#namespace.keyOf(key);
  }
}
