const setting = process.env.CONCLAVE_SCALE ?? "1";
if (!(Number(setting) > 0)) {
  throw new RangeError(`CONCLAVE_SCALE must be a positive number; received "${setting}"`);
}

/** Multiplies the size of a test, such as a number of keys, steps or clients, by `CONCLAVE_SCALE`. */
export function scaled(size: number): number {
  return Math.ceil(size * Number(setting));
}
