/** The TTL of the SDK's sessions, unless a program sets another. Milliseconds. */
const DEFAULT_TTL_MS = 10_000;
/**
 * A session is renewed after a third of its TTL and given up after 70% of it, so it survives a little
 * more than a third of its TTL without a leader. That must cover the timeout and the election.
 */
const ELECTION_TIMEOUTS_PER_TTL = 4;

/** The warning for an election timeout with which a hung leader ends default sessions, or null. */
export function electionTimeoutWarningOf(electionTimeoutMs: number): string | null {
  const ttlMs = ELECTION_TIMEOUTS_PER_TTL * electionTimeoutMs;
  if (ttlMs <= DEFAULT_TTL_MS) return null;
  return (
    `with an election timeout of ${electionTimeoutMs} ms, clients with the default session TTL of ${DEFAULT_TTL_MS / 1_000} s can lose their locks when the leader hangs; ` +
    `set --election-timeout to at most ${DEFAULT_TTL_MS / ELECTION_TIMEOUTS_PER_TTL}, or give the clients a session.ttl of at least ${Math.ceil(ttlMs / 1_000)} s`
  );
}
