import { memoizeLast } from "@conclave/base";

const textOfSecond = memoizeLast((second: number) =>
  new Date(second * 1_000).toISOString().slice(0, -"000Z".length),
);

/** Like `new Date(wallMs).toISOString()`, which would add a tenth to the work of a lock. */
export function isoTimeOf(wallMs: number): string {
  const wholeMs = Math.trunc(wallMs);
  const second = Math.floor(wholeMs / 1_000);
  return `${textOfSecond(second)}${String(wholeMs - second * 1_000).padStart(3, "0")}Z`;
}
