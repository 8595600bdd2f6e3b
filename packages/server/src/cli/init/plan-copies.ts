import { readFile } from "node:fs/promises";
import { decodeText } from "@conclave/base";
import { isRemote, REMOTE_RULE } from "../../config/resolve.ts";
import { UsageError } from "../usage.ts";
import type { CopyPlan } from "./member-files.ts";

const FLAG = "--copy-backups-to";

/** Checks the options for copies of backups. Errors do not quote the remote, which may contain a secret. @throws UsageError */
export async function planCopies(
  remote: string | undefined,
  configPath: string | undefined,
): Promise<CopyPlan | null> {
  if (remote === undefined) {
    if (configPath !== undefined) throw new UsageError(`--rclone-config requires ${FLAG}`);
    return null;
  }
  if (!isRemote(remote)) throw new UsageError(`${FLAG} ${REMOTE_RULE}`);
  // The value is written without quotes to a file that systemd and shells read, and that is not secret.
  if (/[^\w:,=./@+-]/.test(remote)) {
    throw new UsageError(
      `${FLAG} may contain only letters, digits and _:,=./@+-; put other settings in --rclone-config`,
    );
  }
  if (/,\w*(key|pass|secret|token|sas_url)\w*=/.test(remote)) {
    throw new UsageError(`${FLAG} must not contain credentials; put them in --rclone-config`);
  }
  const [name] = /^[^:,/]+/.exec(remote) ?? [];
  if (configPath === undefined) {
    if (name === undefined) return { remote, config: null };
    throw new UsageError(
      `the remote ${name} requires --rclone-config, because the members do not have your rclone configuration`,
    );
  }
  const text = await readFile(configPath)
    .then((bytes) => decodeText(bytes, configPath))
    .catch((error: Error) => {
      throw new UsageError(`--rclone-config cannot be read: ${error.message}`);
    });
  const config = text.replaceAll("\r\n", "\n");
  if (name !== undefined && !config.split("\n").some((line) => line.trim() === `[${name}]`)) {
    throw new UsageError(
      `${configPath} has no section [${name}]; it must define that remote, have LF or CRLF line ends, and not be encrypted`,
    );
  }
  return { remote, config };
}
