import { readFile } from "node:fs/promises";
import { parse } from "yaml";
import {
  type Assignment,
  isSetting,
  type ReadSettings,
  readAssignments,
} from "../config/command-line.ts";
import { flagsByName } from "../config/flags.ts";
import { ConfigError } from "../config/values.ts";

/** Parts of etcd's file, and the flags that their lines stand for. What is not listed has the part's prefix before it. */
const SECTIONS: Readonly<
  Record<string, { readonly prefix: string; readonly flags: Readonly<Record<string, string>> }>
> = {
  "client-transport-security": {
    prefix: "",
    flags: {
      "allowed-cn": "client-cert-allowed-cn",
      "allowed-hostname": "client-cert-allowed-hostname",
      "skip-client-san-verification": "peer-skip-client-san-verification",
    },
  },
  "peer-transport-security": {
    prefix: "peer-",
    flags: {
      "allowed-cn": "peer-cert-allowed-cn",
      "allowed-hostname": "peer-cert-allowed-hostname",
    },
  },
  "socket-options": { prefix: "socket-", flags: {} },
  "discovery-config": { prefix: "discovery-", flags: {} },
};
/** Lines whose flag has another name. */
const RENAMED: Readonly<Record<string, string>> = {
  "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries",
};

/** Backups at a very short interval would rotate the real ones away. */
const BACKUP_INTERVALS = ["snapshot-schedule", "snapshot-increments"];
const MILLISECOND_NS = 1_000_000;
const SECOND_NS = 1_000_000_000;

/**
 * A configuration file of etcd, YAML or JSON, as the settings that it stands for.
 * @throws ConfigError if it cannot be read
 */
export async function readConfigFile(path: string): Promise<ReadSettings> {
  const assignments: Assignment[] = [];
  const warnings: string[] = [];
  const problems: ConfigError[] = [];
  const add = (name: string, value: unknown, place: string): void => {
    const label = `${place} in ${path}`;
    const text = textOf(name, value);
    if (text === null) return;
    if (typeof value === "number" && text.endsWith("ns") && value > 0) {
      const hint = `is ${value} nanoseconds, because a number without a unit has that unit in this file; add the unit, for example ${value}s`;
      if (BACKUP_INTERVALS.includes(name) && value < SECOND_NS) {
        problems.push(new ConfigError(label, hint));
        return;
      }
      // etcd starts with such a line.
      if (value < MILLISECOND_NS) warnings.push(`${label} ${hint}`);
    }
    // etcd reads past them, so files have them; but a name that was mistyped should be heard of.
    if (isSetting(name)) assignments.push({ name, value: text, label });
    else warnings.push(`${label} is ignored: no setting has that name`);
  };
  for (const [key, value] of Object.entries(await settingsIn(path))) {
    const section = SECTIONS[key];
    if (section === undefined) add(RENAMED[key] ?? key, value, key);
    else addSection(section, value, (name, part, own) => add(name, own, `${key}.${part}`));
  }
  return readAssignments(assignments, { warnings, problems });
}

/** Sections of a section count as if they were none: only `discovery-config` has them. */
function addSection(
  section: (typeof SECTIONS)[string],
  value: unknown,
  add: (name: string, part: string, value: unknown) => void,
): void {
  if (value === null || typeof value !== "object") return;
  for (const [part, own] of Object.entries(value)) {
    if (own !== null && typeof own === "object" && !Array.isArray(own))
      addSection(section, own, add);
    else add(section.flags[part] ?? `${section.prefix}${part}`, part, own);
  }
}

async function settingsIn(path: string): Promise<object> {
  const refuse = (problem: string): never => {
    throw new ConfigError(path, problem);
  };
  const bytes = await readFile(path).catch((error: Error) =>
    refuse(`cannot be read: ${error.message}`),
  );
  const text =
    decoded(bytes) ?? refuse("cannot be read: it is not UTF-8; save it in that encoding");
  let settings: unknown;
  try {
    settings = parse(text, { uniqueKeys: false }); // as for etcd, the last line of a name counts
  } catch (error) {
    return refuse(`cannot be read: ${String((error as Error).message).split("\n")[0]}`);
  }
  if (typeof settings !== "object" || Array.isArray(settings)) {
    return refuse("must contain lines of the form name: value");
  }
  return settings ?? {};
}

/** As YAML has it, UTF-16 is told by the mark at its beginning. Null: in another encoding. */
function decoded(bytes: Uint8Array): string | null {
  const encoding =
    bytes[0] === 0xff && bytes[1] === 0xfe
      ? "utf-16le"
      : bytes[0] === 0xfe && bytes[1] === 0xff
        ? "utf-16be"
        : "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    // Web pages have spaces that do not break, and examples are copied from there.
    return text.includes("\0") ? null : text.replaceAll("\u00a0", " ");
  } catch {
    return null;
  }
}

/** What a flag would get. Null: the line sets nothing. */
function textOf(name: string, value: unknown): string | null {
  if (value === null || value === "") return null;
  const flag = flagsByName.get(name.replace(/^experimental-/, ""));
  // etcd's file has durations in nanoseconds, its flags as 5s.
  if (typeof value === "number" && flag?.isDuration) return `${value}ns`;
  // etcd's YAML is of version 1.1.
  if (typeof value === "string" && flag?.isSwitch) {
    return value.replace(/^(yes|on)$/i, "true").replace(/^(no|off)$/i, "false");
  }
  if (typeof value !== "object") return String(value);
  return Array.isArray(value) ? value.join() || null : JSON.stringify(value);
}
