import { checkSetting } from "./values.ts";

/**
 * Normalizes origins to the form that browsers send: lower case, without the default port or a trailing slash.
 * @throws ConfigError for a value that no browser sends
 */
export function parseOrigins(texts: readonly string[]): readonly string[] {
  return texts.map(parseOrigin);
}

function parseOrigin(text: string): string {
  if (text === "*" || text === "null") return text;
  const given = JSON.stringify(text);
  const hasScheme = /^[a-z][a-z0-9+.-]*:\/\//i.test(text);
  checkSetting(hasScheme, "corsOrigins", `must begin with a scheme, such as https://: ${given}`);
  const hasStar = text.includes("*");
  checkSetting(
    !hasStar,
    "corsOrigins",
    `does not accept patterns: list each origin, or * alone: ${given}`,
  );
  const isOrigin = URL.canParse(text) && /^[^/]+\/\/[^/?#@]+\/?$/.test(text);
  checkSetting(isOrigin, "corsOrigins", `must contain only a scheme, a host and a port: ${given}`);
  const { protocol, host } = new URL(text);
  return `${protocol}//${host}`;
}
