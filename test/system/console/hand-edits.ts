import { nextBelow, type Prng } from "@conclave/base";

export interface Pair {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly leaseId: bigint;
}

const ODD_FIELDS: readonly unknown[] = [
  ...[undefined, null, true, -1, 1.5, 1e300, 2 ** 40],
  ...["", "żółć %", "\ud800", [], [null], [[{}]], {}, JSON.parse('{"toString":1}')],
];
const ODD_BYTES = [
  ...["", "%", "żółć", "-1", "1e99", "{"].map((text) => Buffer.from(text)),
  Buffer.of(0xff, 0),
];

const anyOf = <Item>(prng: Prng, items: readonly Item[]): Item =>
  items[nextBelow(prng, items.length)] as Item;

/** Changes one JSON field at any depth, or a part of the key or the value between two slashes. */
export function editedByHand(prng: Prng, pair: Pair): Pair {
  const choice = nextBelow(prng, 10);
  if (choice === 0) return { ...pair, value: withOddPart(prng, pair.value) };
  if (choice === 1) return { ...pair, key: withOddPart(prng, pair.key) };
  const [first = "", ...others] = pair.value.toString().split("\n");
  const edited = JSON.stringify(withOddField(prng, parsed(first))) ?? "";
  return { ...pair, value: Buffer.from([edited, ...others].join("\n")) };
}

function withOddPart(prng: Prng, bytes: Buffer): Buffer {
  const parts = bytes.toString("latin1").split("/");
  parts[nextBelow(prng, parts.length)] = anyOf(prng, ODD_BYTES).toString("latin1");
  return Buffer.from(parts.join("/") || "/", "latin1");
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Fields that the SDK stores only in some states. */
const OPTIONAL_FIELDS = ["error", "failing", "id", "label", "result", "since"];

function withOddField(prng: Prng, value: unknown): unknown {
  const isLeaf = typeof value !== "object" || value === null;
  if (isLeaf || nextBelow(prng, 8) === 0) return anyOf(prng, ODD_FIELDS);
  const field = anyOf(prng, [...Object.keys(value), anyOf(prng, OPTIONAL_FIELDS)]);
  return Object.assign(value, { [field]: withOddField(prng, Reflect.get(value, field)) });
}
