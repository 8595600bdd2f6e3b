/** What happens to a setting that is given, but does not take effect. */
import { editDistance } from "@conclave/base";
import { flags, flagsByName } from "./flags.ts";
import { isOff } from "./typed-values.ts";
import { ConfigError } from "./values.ts";

/** One setting as it was spelled, by a flag, a variable or a line of a configuration file. */
export interface Assignment {
  /** Flag name without dashes. */
  readonly name: string;
  readonly value: string;
  /** For messages: `--data-dir` or `ETCD_DATA_DIR`. */
  readonly label: string;
}

export interface IgnoredSetting extends Assignment {
  /** Completes "LABEL is ignored: ". */
  readonly reason: string;
  /** Whether `name` is only what the label resembles. */
  readonly isGuessed?: boolean;
}

/** Without one of these, a member could start empty, or in another cluster. */
const SELECTS_DATA: readonly string[] = [
  "name",
  "data-dir",
  "wal-dir",
  "initial-cluster",
  "initial-cluster-state",
  "discovery-srv",
  "force-new-cluster",
];
/** Without one of these, backups would be missing, which shows only when one is needed. */
const MAKES_BACKUPS: readonly string[] = [
  "snapshot-dir",
  "snapshot-schedule",
  "snapshot-increments",
  "snapshot-copy-to",
];
/** These decide who may use a member, and whether that is recorded. */
const RESTRICTS_ACCESS: readonly string[] = [
  "initial-users",
  "trust-network",
  "auth-token",
  "auth-jwks",
  "audit-log",
  "host-whitelist",
];
/** Without one of these, connections could be unencrypted, or their other end unverified. */
const CONFIGURES_TLS: readonly string[] = [
  "cert-file",
  "key-file",
  "trusted-ca-file",
  "auto-tls",
  "client-cert-auth",
  "client-cert-identity",
  "client-cert-allowed-cn",
  "client-cert-allowed-hostname",
  "client-crl-file",
  "peer-cert-file",
  "peer-key-file",
  "peer-trusted-ca-file",
  "peer-auto-tls",
  "peer-client-cert-file",
  "peer-client-key-file",
  "peer-client-cert-auth",
  "peer-cert-allowed-cn",
  "peer-cert-allowed-hostname",
  "peer-crl-file",
  "tls-min-version",
  "tls-max-version",
  "cipher-suites",
];
const CRITICAL_FLAGS = new Set([
  ...SELECTS_DATA,
  ...MAKES_BACKUPS,
  ...RESTRICTS_ACCESS,
  ...CONFIGURES_TLS,
]);

/**
 * The settings that protect or select data, in the order of the help. A member does not start if one
 * would be ignored.
 */
export const CRITICAL_SETTINGS: readonly string[] = [
  "config-file",
  ...flags.map(({ name }) => name).filter((name) => CRITICAL_FLAGS.has(name)),
];

export const isCritical = ({ name }: Assignment): boolean => CRITICAL_SETTINGS.includes(name);

/** Images and service units preset these, so that a flag or a file is the way to change them. */
const PRESET_VARIABLES: readonly string[] = ["ETCD_NAME", "ETCD_DATA_DIR"];

/** The names that these flags had in etcd 3.2, and their current ones. */
const RENAMED_FLAGS: ReadonlyMap<string, string> = new Map([
  ["ca-file", "trusted-ca-file"],
  ["peer-ca-file", "peer-trusted-ca-file"],
]);

/** A shorter name tolerates one typing error instead of two. */
const LONG_NAME_MIN = 8;

const lettersOf = (name: string): string => name.toLowerCase().replaceAll(/[-_]/g, "");

/** The critical setting that one of the names most resembles. An earlier name wins a tie. */
function criticalSettingNear(...names: readonly string[]): string | undefined {
  const [nearest] = names
    .flatMap((name) =>
      CRITICAL_SETTINGS.map((setting) => ({
        setting,
        distance: editDistance(lettersOf(name), lettersOf(setting)),
      })),
    )
    .filter(({ setting, distance }) => distance <= (setting.length < LONG_NAME_MIN ? 1 : 2))
    .sort((a, b) => a.distance - b.distance);
  return nearest?.setting;
}

/** A configuration file may have the name of a variable, such as `ETCD_DATA_DIR`, as a key. */
const withoutVariablePrefix = (name: string): string => name.replace(/^etcd[-_]/i, "");

const currentNameOf = (name: string): string => RENAMED_FLAGS.get(name) ?? name;

/** For a name that no setting has. @param aliases other readings of its name */
export function unknownSetting(given: Assignment, ...aliases: readonly string[]): IgnoredSetting {
  const readings = [given.name, ...aliases].map(withoutVariablePrefix).map(currentNameOf);
  const name = criticalSettingNear(...readings) ?? given.name;
  return { ...given, name, reason: "no setting has that name", isGuessed: true };
}

/**
 * @param actual the value that takes effect instead, if any is given
 * @returns the error, or null if a warning is enough
 */
export function refusalOfIgnored(
  { name, value, label, reason, isGuessed = false }: IgnoredSetting,
  actual: string | undefined,
): ConfigError | null {
  if (!CRITICAL_SETTINGS.includes(name)) return null;
  if (actual === undefined ? isDefault(name, value) : actual === value) return null;
  // The data directory is usually preset, so its value does not show that the operator chose it.
  const isReplaced = PRESET_VARIABLES.includes(label) || (isGuessed && name !== "data-dir");
  if (actual !== undefined && isReplaced) return null;
  const problem = isGuessed
    ? `resembles --${name}, which protects or selects data; correct its name or place, or remove it`
    : "protects or selects data; give it once, in the place that takes effect, or remove it";
  return new ConfigError(label, `would be ignored (${reason}), but it ${problem}`);
}

function isDefault(name: string, value: string): boolean {
  // Its default depends on the name of the program.
  if (name === "trust-network") return value === "";
  const defaultText = flagsByName.get(name)?.defaultText;
  return value === "" || value === defaultText || (defaultText === "false" && isOff(value));
}
