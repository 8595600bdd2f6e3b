/**
 * Whether this is a quick run, which uses one shared Conclave member and no third-party programs.
 * Do not use it inside `describeEachServer`, whose option `isLong` serves that purpose: the
 * contract suite does not repeat what that function runs in the quick suite.
 */
export const isQuick: boolean = process.env.CONCLAVE_QUICK === "1";

/** Whether this is the contract suite, which adds the other servers to those of the quick suite. */
export const isBesideQuick: boolean = process.env.CONCLAVE_BESIDE_QUICK === "1";
