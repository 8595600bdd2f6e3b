import { memoizeLast } from "@conclave/base";

const LoadedDate = Date;
const toISOString = Date.prototype?.toISOString;
const wasDateMocked = ![Date, toISOString].every((each) => `${each}`.includes("[native code]"));

/** An application's tests may replace `Date`, before or after this module is loaded. */
const isDateMocked = (): boolean =>
  wasDateMocked || Date !== LoadedDate || Date.prototype.toISOString !== toISOString;

const textOfSecond = memoizeLast((second: number) =>
  new Date(second * 1_000).toISOString().slice(0, -"000Z".length),
);

/** Like `new Date(wallMs).toISOString()`, which takes almost a tenth of the work of a lock. */
export function isoTimeOf(wallMs: number): string {
  if (typeof wallMs !== "number" || isDateMocked()) return new Date(wallMs).toISOString();
  const wholeMs = Math.trunc(wallMs);
  const second = Math.floor(wholeMs / 1_000);
  return `${textOfSecond(second)}${String(wholeMs - second * 1_000).padStart(3, "0")}Z`;
}
