/**
 * Whether tests run with the setting `full`: with every seed, release, package manager and runtime.
 * A file that reads this needs the tag `repeat/full`.
 */
export const isFullSuite: boolean = process.env.CONCLAVE_FULL === "1";
