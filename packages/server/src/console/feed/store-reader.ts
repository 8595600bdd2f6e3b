import { type ByteString, byteStringOf } from "@conclave/base";
import { KeyValue, Namespace } from "@conclave/client/internal";
import { RangeRequest, type RangeRequestInit, RangeResponse } from "@conclave/wire";
import type { Member } from "../../member/member.ts";

/** Keys as the state machine names them; a null end is an open one. */
export interface ReadRange {
  readonly key: ByteString;
  readonly isSingle: boolean;
  readonly end: ByteString | null;
}

/** As the SDK names several keys. */
export type Keys = Parameters<Namespace["rangeOf"]>[0];

/** What this member's store holds below a namespace, as a client of that namespace sees it. */
export class StoreReader {
  readonly #member: Pick<Member, "state">;
  readonly #namespace: Namespace;

  constructor(member: Pick<Member, "state">, namespace: string) {
    this.#member = member;
    this.#namespace = new Namespace(namespace);
  }

  get(key: string): KeyValue | null {
    return this.list({ key }).items[0] ?? null;
  }

  /** `count` is of all of them, whatever the limit. */
  list(
    keys: Keys,
    options: Omit<RangeRequestInit, "key" | "rangeEnd"> = {},
  ): { readonly items: readonly KeyValue[]; readonly count: number } {
    const request = RangeRequest.create({ ...this.#namespace.rangeOf(keys), ...options });
    const answer = this.#member.state.machine.range(request);
    if (answer.kind === "refused") return { items: [], count: 0 };
    const { kvs } = RangeResponse.decode(RangeResponse.encode({ kvs: answer.kvs }));
    return { items: kvs.map((pair) => new KeyValue(this.#namespace, pair)), count: answer.count };
  }

  /** As rights are asked about them. */
  rangeOf(keys: Keys): ReadRange {
    const { key, rangeEnd } = this.#namespace.rangeOf(keys);
    const end = byteStringOf(rangeEnd);
    return {
      key: byteStringOf(key),
      isSingle: end === "",
      end: end === "" || end === "\0" ? null : end,
    };
  }

  /** A key of the store as the client names it. */
  keyText(key: ByteString): string {
    return Buffer.from(this.#namespace.strip(Buffer.from(key, "latin1"))).toString();
  }

  /** A key of the client as the store has it. */
  keyOf(key: string): Uint8Array {
    return this.#namespace.keyOf(key);
  }
}
