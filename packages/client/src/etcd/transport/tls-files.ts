/** Certificates that are given as files, and read again for every connection. */

import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type Dial, onDemand, socketDial, type TlsClientOptions } from "@conclave/rpc";
import { ErrorReporter } from "../../lifecycle/supervisor.ts";
import { must } from "../../support/arguments/arguments.ts";
import { messageOf } from "../../support/errors/errors.ts";
import type { Wording } from "../../support/errors/wording.ts";
import { checkedTls } from "./check-tls.ts";

/**
 * The trusted certificate authorities and the client certificate for `https:` endpoints.
 *
 * @example
 * ```ts
 * import type { TlsOptions } from "conclave/client";
 *
 * const tls: TlsOptions = { caFile: "ca.crt", certFile: "app.crt", keyFile: "app.key" };
 * console.log(tls.certFile); // app.crt
 * ```
 */
export interface TlsOptions extends TlsClientOptions {
  /** The path of a file that replaces `ca`. It is read for every new connection, so it can be renewed without a restart. */
  readonly caFile?: string | undefined;
  /** Like {@link caFile}, for `cert`. */
  readonly certFile?: string | undefined;
  /** Like {@link caFile}, for `key`. */
  readonly keyFile?: string | undefined;
}

const NAMES = ["ca", "cert", "key"] as const;

/** Reads the files into `ca`, `cert` and `key`, and checks the result. @throws TypeError naming the invalid option */
export function loadedTls(given: TlsOptions, wording?: Wording): TlsOptions {
  return checkedTls(withContents(given), wording);
}

function withContents(given: TlsOptions): TlsOptions {
  let tls = given;
  for (const name of NAMES) {
    const path = given[`${name}File`];
    if (path === undefined) continue;
    must(typeof path === "string", `tls.${name}File`, "the path of a PEM file", path);
    try {
      tls = { ...tls, [name]: readFileSync(path) };
    } catch (cause) {
      throw new TypeError(`tls.${name}File cannot be read: ${(cause as Error).message}`, { cause });
    }
  }
  return tls;
}

/** Without a context, Node parses the certificates again for every connection attempt. */
function withContext(tls: TlsOptions): TlsOptions {
  // Bun and Deno have TLS implementations of their own.
  if (process.versions.bun !== undefined || process.versions.deno !== undefined) return tls;
  // A context would keep the default CAs of this moment, which the program can still change.
  if (tls.ca == null) return tls;
  const defaults = { minVersion: "TLSv1.2", allowPartialTrustChain: true } as const;
  const prepared = {
    secureContext: onDemand.tls.createSecureContext({ ...defaults, ...tls }),
    ...tls,
  };
  return prepared;
}

/** Whether a file is named that has not been read yet. */
export const hasUnreadFile = (tls: TlsOptions): boolean =>
  NAMES.some((name) => typeof tls[`${name}File`] === "string" && tls[name] === undefined);

/**
 * Connects with the current contents of the files. While they cannot be used, for example in the middle of a renewal, the previous
 * contents are; without any, the attempt fails.
 */
export function tlsDial(
  given: TlsOptions | undefined,
  options?: Parameters<typeof socketDial>[1],
): Dial {
  if (!NAMES.some((name) => given?.[`${name}File`])) return socketDial(given, options);
  const reporter = new ErrorReporter("reloading the TLS files", "CONCLAVE_TLS");
  let dial = hasUnreadFile(given!) ? null : socketDial(given, options);
  let parsed: TlsOptions | null = null;
  return (target, result) => {
    try {
      const contents = withContents(given!);
      if (dial === null || !isDeepStrictEqual(contents, parsed)) {
        dial = socketDial(withContext(checkedTls(contents)), options);
        parsed = contents;
      }
    } catch (error) {
      if (dial === null) {
        const failing = setImmediate(() => result.onFailed(messageOf(error), false, true));
        return () => clearImmediate(failing);
      }
      reporter.report(error);
    }
    return dial(target, result);
  };
}
