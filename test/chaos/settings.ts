/** Environment variables select longer runs. `npm run chaos` sets them from its options. */
export const settings = {
  /** Faults in each run. */
  faults: setting("CONCLAVE_CHAOS_FAULTS", 5),
  /** The maximum duration of a fault. */
  holdMsMax: setting("CONCLAVE_CHAOS_HOLD_MS", 2_500),
  /** Trials of each measurement. */
  trials: setting("CONCLAVE_CHAOS_TRIALS", 6),
  /** Whether to print the result of each run. */
  isPrinting: process.env.CONCLAVE_CHAOS_PRINT !== undefined,
  /** Whether to print a summary at the end. */
  isReporting: process.env.CONCLAVE_CHAOS_REPORT !== undefined,
  /** A note about the machine for the summary, such as "shared with other work". */
  remark: process.env.CONCLAVE_CHAOS_REMARK ?? "",
};

function setting(name: string, defaultValue: number): number {
  const text = process.env[name] ?? `${defaultValue}`;
  if (!/^\d+$/.test(text))
    throw new Error(`${name} must be a non-negative integer; received "${text}"`);
  return Number(text);
}
