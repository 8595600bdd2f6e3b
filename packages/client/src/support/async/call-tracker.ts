/** Makes a graceful `close` wait for a call of the program. */
export interface CallTracker {
  trackCall<Result>(call: Promise<Result>): Promise<Result>;
}

/** For the SDK's own calls, which no shutdown waits for. */
export const UNTRACKED: CallTracker = { trackCall: (call) => call };
