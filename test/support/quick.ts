/**
 * Whether this is the quick suite, which uses one shared Conclave member and no third-party programs. Use it to leave out tests or seeds, not
 * to shrink a test: `npm run test:all` does not repeat a title that passed in the quick suite.
 */
export const isQuick: boolean = process.env.CONCLAVE_QUICK === "1";
