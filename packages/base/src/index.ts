export { assert, enableVerification, InvariantViolation, unreachable, verify } from "./assert.ts";
export {
  type ByteString,
  byteStringOf,
  bytesOf,
  keyAfter,
  NO_BYTES,
  prefixEnd,
  utf8ByteString,
  ZERO_BYTE,
} from "./byte-string.ts";
export type { Clock, Timer } from "./clock.ts";
export { crc32c } from "./crc32c.ts";
export { decodeText } from "./decode-text.ts";
export { escaped, escapedLines } from "./escaped.ts";
export { Fifo } from "./fifo.ts";
export { codeName, Status, type StatusCode } from "./grpc-status.ts";
export { Heap } from "./heap.ts";
export { exponentialBounds, Histogram } from "./histogram.ts";
export { isError } from "./is-error.ts";
export { lenientClock } from "./lenient-clock.ts";
export { memoizeLast } from "./memoize-last.ts";
export { editDistance, nearestOf } from "./nearest.ts";
export { nextBelow, nextChance, nextUint64, type Prng, seededPrng } from "./prng.ts";
export { whyUnsupported } from "./supported-runtime.ts";
export { suspendedMs, systemClock } from "./system-clock.ts";
export { TransientMap } from "./transient-map.ts";
export { VirtualClock } from "./virtual-clock.ts";
export { withoutUndefined } from "./without-undefined.ts";
