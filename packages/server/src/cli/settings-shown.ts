import { flags } from "../config/flags.ts";
import type { ServerOptions } from "../config/options.ts";
import { ConfigError } from "../config/values.ts";

/** The settings that differ from their defaults, as flags without dashes: `heartbeat-interval=50`. No secrets. */
export function settingsShown(options: ServerOptions): readonly string[] {
  return flags.flatMap(({ name, setting, defaultText, read }) => {
    const value = options[setting];
    if (value === undefined) return [];
    const text = JSON.stringify(value);
    if (text === JSON.stringify(defaultOf(() => read(defaultText)[setting]))) return [];
    const shown = Array.isArray(value) ? value.join() : String(value);
    // A flag that takes a duration has one as its default; the option counts milliseconds.
    const unit = setting.endsWith("Ms") && /[a-z]$/.test(defaultText) ? "ms" : "";
    return [`${name}=${withoutSecrets(name, shown)}${unit}`];
  });
}

/** Some defaults are descriptions, which do not parse. */
function defaultOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

/** Masks passwords, and the credentials and queries of URLs. */
function withoutSecrets(name: string, text: string): string {
  if (/password|-user$/.test(name)) return "***";
  if (name === "snapshot-copy-to") return text.replace(/^(:?[^:,/]+),.*/s, "$1,***");
  return text
    .replace(/(?<=:\/\/)[^/@\s,]*(?=@)/g, "***")
    .replace(/(?<=:\/\/[^\s,?]*\?)[^\s,]*/g, "***");
}
