/** The cost of reading a pair, in key visits. */
export const PAIR_WORK = 8;
/** Response bytes that can be copied in the time of one key visit. */
export const BYTES_PER_WORK = 256;

/** The cost of reading and sending a pair of this size, in key visits. */
export function pairWorkOf(bytes: number): number {
  return PAIR_WORK + bytes / BYTES_PER_WORK;
}
