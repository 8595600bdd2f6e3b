/** `npm run chaos` passes its options in `CONCLAVE_CHAOS_OPTIONS`, as in `faults=8&hold=10000`. */
const options = new URLSearchParams(process.env.CONCLAVE_CHAOS_OPTIONS);

export const settings = {
  /** Faults in each run. */
  faults: setting("faults", 6),
  /** The maximum duration of a fault. */
  holdMsMax: setting("hold", 2_500),
  /** Trials of each measurement. */
  trials: setting("trials", 2),
  /** Whether this is the short run of the test suite, whose clients leave CPU time to other tests, and whose faults take turns. */
  isBrief: options.size === 0 || options.get("brief") === "true",
  /** Whether to print the result of each run. */
  isPrinting: options.size > 0,
  /** Whether to print a summary at the end. */
  isReporting: process.env.CONCLAVE_REPORT !== undefined,
  /** A note about the machine for the summary, such as "shared with other work". */
  remark: options.get("remark") ?? "",
};

function setting(name: string, defaultValue: number): number {
  const text = options.get(name) ?? `${defaultValue}`;
  if (!/^\d+$/.test(text))
    throw new Error(`${name} must be a non-negative integer; received "${text}"`);
  return Number(text);
}
