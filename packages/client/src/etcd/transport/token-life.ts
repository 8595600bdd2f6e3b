/** The assumed lifetime of an opaque token: etcd's default for simple tokens, ms. */
const LIFE_DEFAULT_MS = 300_000;
/** A token is refreshed after this fraction of its lifetime, so that no call uses an expired one. */
const REFRESH_AFTER_PART = 0.8;
/** The minimum refresh interval, ms. */
const REFRESH_AFTER_MIN_MS = 500;
/**
 * Each sign-in is a write, so tokens with a shorter TTL are replaced only when they are rejected.
 */
const STATED_TTL_MIN_MS = 10_000;

/**
 * Returns how long to use a new token, ms: a fraction of its lifetime, which a JWT states in `exp` (RFC 7519 4.1.4). If `exp` is in the
 * past, the local clock is wrong and the default applies. A token that expires earlier is replaced when it is rejected.
 * @param nowMs wall-clock time, because `exp` is a date
 * @param ttlMs what the member stated for a simple token. Other members may have the default.
 */
export function refreshAfterMs(token: string, nowMs: number, ttlMs = 0): number {
  const endMs = jwtEndMs(token);
  const opaqueMs = ttlMs >= STATED_TTL_MIN_MS ? Math.min(ttlMs, LIFE_DEFAULT_MS) : LIFE_DEFAULT_MS;
  const lifeMs = endMs === null || endMs <= nowMs ? opaqueMs : endMs - nowMs;
  return Math.max(lifeMs * REFRESH_AFTER_PART, REFRESH_AFTER_MIN_MS);
}

function jwtEndMs(token: string): number | null {
  const [, payload = "", signature] = token.split(".");
  if (signature === undefined) return null;
  try {
    const claims: unknown = JSON.parse(Buffer.from(payload, "base64url").toString());
    const { exp } = claims as { readonly exp?: unknown };
    return typeof exp === "number" ? exp * 1_000 : null;
  } catch {
    return null;
  }
}
