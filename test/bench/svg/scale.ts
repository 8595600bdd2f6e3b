/** Maps values to positions on an axis, and lists the tick values. */
export interface Scale {
  at(value: number): number;
  readonly ticks: readonly number[];
}

/** From 0 to the largest value. */
export function linearScale(values: readonly number[], from: number, to: number): Scale {
  const largest = Math.max(...values, 0) || 1;
  const step = roundStep(largest / 5);
  const end = Math.ceil(largest / step) * step;
  const ticks = Array.from({ length: Math.round(end / step) + 1 }, (_, index) => index * step);
  return { at: (value) => from + (value / end) * (to - from), ticks };
}

/** Spans whole powers of ten around the values, which must be positive. */
export function logScale(values: readonly number[], from: number, to: number): Scale {
  if (values.some((value) => value <= 0)) throw new RangeError("logScale values must be positive");
  const low = Math.floor(Math.log10(Math.min(...values)));
  const high = Math.max(low + 1, Math.ceil(Math.log10(Math.max(...values))));
  const ticks = Array.from({ length: high - low + 1 }, (_, index) => 10 ** (low + index));
  const share = (value: number) => (Math.log10(value) - low) / (high - low);
  return { at: (value) => from + share(value) * (to - from), ticks };
}

/** The smallest value of 1, 2 or 5 times a power of ten that is at least `step`. */
function roundStep(step: number): number {
  const power = 10 ** Math.floor(Math.log10(step));
  return ([1, 2, 5, 10].find((digit) => digit * power >= step) ?? 10) * power;
}
