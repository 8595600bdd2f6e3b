/**
 * Whether this is the full suite, which repeats some files of `npm run test:ci` with every seed, release, package manager and runtime.
 * A file that reads this needs the tag `repeat/full`.
 */
export const isFullSuite: boolean = process.env.CONCLAVE_FULL === "1";
