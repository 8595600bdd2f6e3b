import { flagForSetting } from "./command-line.ts";
import { type ServerConfig, type ServerOptions, serverDefaults } from "./options.ts";
import { isEncrypted } from "./values.ts";

/** A setting, whether it has no effect, and why. */
type Finding = readonly [setting: keyof ServerOptions, isUnused: boolean, reason: string];

/**
 * One warning for each valid setting that has no effect, because of other settings. A default value
 * is not reported, because generated files list every setting.
 */
export function unusedSettingsOf(
  options: ServerOptions,
  config: ServerConfig,
  labels: ReadonlyMap<string, string>,
): readonly string[] {
  const warnings = findingsOf(options, config).map(
    ([setting, , reason]) => `${flagForSetting(setting, labels)} is ignored: ${reason}`,
  );
  return [...warnings, ...uncheckedUrls(config, labels), ...unencryptedPeerUrls(config, labels)];
}

/** For an embedded member. @throws TypeError for an option that other options leave unused */
export function refuseUnusedOptions(options: ServerOptions, config: ServerConfig): void {
  const [unused] = findingsOf(options, config);
  if (unused !== undefined) throw new TypeError(`${unused[0]} has no effect: ${unused[2]}`);
}

function findingsOf(options: ServerOptions, config: ServerConfig): readonly Finding[] {
  const all = [...generalFindings(options, config), ...tlsFindings(options, config)];
  return all.filter(([, isUnused]) => isUnused);
}

function generalFindings(options: ServerOptions, config: ServerConfig): readonly Finding[] {
  const isChanged = (setting: keyof typeof serverDefaults & keyof ServerOptions): boolean =>
    Boolean(options[setting]) && options[setting] !== serverDefaults[setting];
  return [
    [
      "snapshotKeep",
      isChanged("snapshotKeep") && config.backupSchedule === null,
      "no backups are made; set --snapshot-dir and --snapshot-schedule",
    ],
    [
      "autoCompactionMode",
      options.autoCompactionMode === "revision" && !options.autoCompactionRetention,
      "--auto-compaction-retention is not set",
    ],
    [
      "authTokenTtlSeconds",
      isChanged("authTokenTtlSeconds") && config.tokens.kind === "jwt",
      "signed tokens take the option ttl of --auth-token",
    ],
    [
      "logRotationConfig",
      isChanged("logRotationConfig") && config.logRotation === null,
      "--enable-log-rotation is not set",
    ],
    [
      "corsOrigins",
      config.corsOrigins.length > 0 && !config.enableGrpcGateway,
      "--enable-grpc-gateway is off",
    ],
  ];
}

function tlsFindings(options: ServerOptions, config: ServerConfig): readonly Finding[] {
  const { clientTls, peerTls, peerClientTls } = config;
  const hasNoTls = (clientTls ?? peerTls ?? peerClientTls) === null;
  const noTls = "this member does not use TLS";
  const hasOwn = "a certificate is configured";
  return [
    ["autoTls", options.autoTls === true && clientTls?.own !== null, hasOwn],
    ["peerAutoTls", options.peerAutoTls === true && peerTls?.own !== null, hasOwn],
    ["tlsMinVersion", options.tlsMinVersion === "TLS1.3" && hasNoTls, noTls],
    ["tlsMaxVersion", options.tlsMaxVersion !== undefined && hasNoTls, noTls],
    ["cipherSuites", (options.cipherSuites ?? []).length > 0 && hasNoTls, noTls],
  ];
}

/** A CA protects only the URLs that use TLS. */
function uncheckedUrls(config: ServerConfig, labels: ReadonlyMap<string, string>): string[] {
  const clientUrls = [...config.listenClientUrls, ...config.listenClientHttpUrls];
  const sides = [
    ["trustedCaFile", config.clientTls, clientUrls],
    ["peerTrustedCaFile", config.peerTls, config.listenPeerUrls],
  ] as const;
  return sides.flatMap(([setting, tls, urls]) => {
    const open = urls.filter((url) => !isEncrypted(url)).map(({ text }) => text);
    if (!tls?.trustedCaFile || open.length === 0) return [];
    const label = flagForSetting(setting, labels);
    return `${label} has no effect on ${open.join(", ")}: without TLS, no certificate is required`;
  });
}

/** Not an error: in a move to TLS, each member has the setting before it has an https URL. */
function unencryptedPeerUrls(
  { peerTls, listenPeerUrls }: ServerConfig,
  labels: ReadonlyMap<string, string>,
): readonly string[] {
  const open = listenPeerUrls.filter((url) => !isEncrypted(url)).map(({ text }) => text);
  // With a CA, `uncheckedUrls` names them.
  if (peerTls === null || peerTls.trustedCaFile !== null || open.length === 0) return [];
  const label = flagForSetting(peerTls.own === null ? "peerAutoTls" : "peerCertFile", labels);
  return [
    `${label} has no effect on ${open.join(", ")}: that traffic is not encrypted; use https in the peer URLs`,
  ];
}
