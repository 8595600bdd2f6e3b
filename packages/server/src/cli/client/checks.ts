/** The health checks of `conclave register`. Each rejects with the reason why the instance is unhealthy. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { ConnectionOptions } from "node:tls";
import { parseAddress } from "@conclave/client/internal";
import { verifyingName } from "@conclave/rpc";
import { PemFile } from "../../tls/pem.ts";
import { UsageError } from "../usage.ts";
import {
  type CommandProcesses,
  childlessInSession,
  commandToStart,
  includeWholeTree,
  isWindows,
  killProcesses,
  send,
} from "./command-processes.ts";
import { headersOf, httpCheck } from "./http-check.ts";
import { hasProcFiles } from "./process-table.ts";
import type { RegisterArguments } from "./register-options.ts";

export type Check = (signal: AbortSignal) => Promise<void>;

/** How often, and at which interval, the first process of a container lets the processes of a check collect their children. */
const COLLECT_ROUNDS_MAX = 50;
const COLLECT_MS = 10;

/** @throws UsageError */
export function checksOf(
  { checks: given, options }: RegisterArguments,
  addr: string,
): readonly Check[] {
  const { "check-http": http, "check-tcp": tcp, "check-command": command } = given;
  const address = parseAddress(addr);
  if (address === null) {
    throw new UsageError(
      `ADDRESS must be HOST:PORT or a URL, such as 10.0.0.5:8080; received ${JSON.stringify(addr)}`,
    );
  }
  const checks: Check[] = [];
  const tls = tlsOf(given);
  if (tcp) checks.push(tcpCheck(address.host, address.port));
  if (http !== undefined) {
    const scheme = address.scheme === "https" || tls !== null ? "https" : "http";
    const url = http.startsWith("/") ? `${scheme}://${address.authority}${http}` : http;
    if (!/^https?:\/\//.test(url) || !URL.canParse(url)) {
      throw new UsageError(
        `--check-http must be a path such as /health, or an HTTP URL; received ${JSON.stringify(http)}`,
      );
    }
    const headers = headersOf(given["check-header"]);
    checks.push(httpCheck(new URL(url), { ...tls, headers }, options.healthTimeout));
  }
  if (command !== undefined) checks.push(commandCheck(command));
  return checks;
}

/** Null if no option asks for TLS. @throws UsageError */
function tlsOf(given: RegisterArguments["checks"]): ConnectionOptions | null {
  const {
    "check-cacert": path,
    "check-server-name": servername,
    "check-insecure": isInsecure,
  } = given;
  if (path === undefined && servername === undefined && !isInsecure) return null;
  const ca = path === undefined ? null : authoritiesIn(path);
  return {
    rejectUnauthorized: !isInsecure,
    ...(ca && { ca }),
    ...(servername && verifyingName(servername)),
  };
}

/** @throws UsageError */
function authoritiesIn(path: string): string[] {
  try {
    return new PemFile(path, readFileSync(path)).trustAnchors();
  } catch (error) {
    const { message } = error as Error;
    throw new UsageError(`--check-cacert must be a file with PEM certificates: ${message}`);
  }
}

/** Passes if a connection is accepted. */
function tcpCheck(host: string, port: number): Check {
  return async (signal) => {
    const socket = connect({ host, port });
    try {
      await once(socket, "connect", { signal });
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      throw new Error(`cannot connect to port ${port} of ${host}: ${code ?? message}`);
    } finally {
      socket.destroy();
    }
  };
}

/** Passes if a shell command exits with 0. If it runs too long, it is killed with the processes that it started. */
function commandCheck(command: string): Check {
  return async (signal) => {
    const starting = commandToStart({ isDetached: true, marker: "", starter: null });
    // On Windows, a hidden console of its own keeps Ctrl-C from reaching it.
    const apart = isWindows ? { windowsHide: true } : { detached: true };
    const child = spawn(command, { shell: true, stdio: "ignore", ...apart });
    const { pid } = child;
    const kill = (): void => void (pid === undefined || killCheck({ ...starting, pid }));
    signal.addEventListener("abort", kill, { once: true });
    try {
      const [code, name] = await once(child, "exit");
      if (code !== 0)
        throw new Error(`the check command ended with ${name ?? `exit code ${code}`}`);
    } finally {
      signal.removeEventListener("abort", kill);
    }
  };
}

/** The first process of a container inherits all orphans, and Node cannot collect them. There, children are killed before their parents. */
async function killCheck(check: CommandProcesses & { readonly pid: number }): Promise<void> {
  const leader = check.pid;
  const isHeir = process.pid === 1 && hasProcFiles();
  for (let round = 0; isHeir && round < COLLECT_ROUNDS_MAX && send(-leader, 0); round += 1) {
    for (const pid of childlessInSession(leader)) send(pid, "SIGKILL");
    await sleep(COLLECT_MS);
  }
  includeWholeTree(check);
  killProcesses(check);
}
