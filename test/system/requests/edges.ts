/** The values that every input gets. */
import { isFullSuite } from "../../support/full.ts";

/** `--max-request-bytes`. With the default, the requests would add up to gigabytes. */
export const REQUEST_BYTES_MAX: number = 96 * 1024;

const around = (middle: bigint): bigint[] => [middle - 1n, middle, middle + 1n];
const POWERS = [31n, 32n, 53n, 63n].map((power) => 2n ** power);

const NEGATIVE_POWERS = isFullSuite ? POWERS.map((power) => -power) : [];

export const NUMBERS: readonly bigint[] = [0n, ...POWERS, ...NEGATIVE_POWERS].flatMap(around);

export const lengthsAround = (bytes: number): number[] => around(BigInt(bytes)).map(Number);

/** 8 KiB is the only large size that fits into the head of an HTTP/1 request. */
export const LENGTHS: readonly number[] = [
  0,
  1,
  8 * 1024,
  ...[32 * 1024, 64 * 1024, REQUEST_BYTES_MAX].flatMap(lengthsAround),
];

/** For inputs without a type. None is an address, so none makes a member connect anywhere. */
export const TEXTS: readonly string[] = [
  ...NUMBERS.map(String),
  ...LENGTHS.map((length) => "a".repeat(length)),
];

/** For the head of a request. No protocol takes one of 64 KiB, so CI leaves those to `--with full`. */
export const HEAD_TEXTS: readonly string[] = TEXTS.filter(
  ({ length }) => isFullSuite || length < 64 * 1024,
);

/** The name of an existing key, user and role. It sorts after the generated names. */
export const EXISTING = "k";
/** The ID of an existing lease. */
export const LEASE = 7n;

/** Describes a value in the message of a failure. */
export function shown(value: unknown): string {
  const text = typeof value === "object" ? JSON.stringify(value) : String(value);
  return text.length > 40 ? `${text.slice(0, 20)}… (${text.length})` : text;
}

export async function forEachConcurrently<Item>(
  items: Iterable<Item>,
  work: (item: Item) => Promise<void>,
  concurrentMax = 24,
): Promise<void> {
  const queue = [...items].reverse();
  const worker = async (): Promise<void> => {
    while (queue.length > 0) await work(queue.pop()!);
  };
  await Promise.all(Array.from({ length: concurrentMax }, worker));
}
