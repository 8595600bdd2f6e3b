/** `conclave register`: keeps an instance registered while a command runs, or until a signal arrives. */
import { once } from "node:events";
import type { Client, Registration } from "@conclave/client";
import { parseAddress } from "@conclave/client/internal";
import type { ClientArguments } from "./client-arguments.ts";
import { type Check, commandCheck, httpCheck, tcpCheck } from "./client-checks.ts";
import type { RegisterArguments } from "./client-register-options.ts";
import { ForwardedSignals, runSupervised, TERMINATING } from "./client-run.ts";
import { exitCodes } from "./exit.ts";
import type { ProcessHost } from "./process-host.ts";
import { inCommands } from "./texts.ts";
import { UsageError } from "./usage.ts";

/** How long the children of a command that was signalled may outlive it. */
const GRACE_MS = 10_000;
/** A lost lease does not end the command, because the registration recovers. About thirty years. */
const NEVER_MS = 1e12;

/** Holds back the first terminating signal until the instance has drained. A second one is forwarded at once, instead of it. */
class DrainingSignals extends ForwardedSignals {
  drain: () => Promise<void> = async () => {};
  #command: ((signal: NodeJS.Signals) => void) | null = null;
  #count = 0;

  override forwardTo(forward: ((signal: NodeJS.Signals) => void) | null): void {
    this.#command = forward;
    super.forwardTo(forward && ((signal) => void this.#onCommandSignal(signal)));
  }

  async #onCommandSignal(signal: NodeJS.Signals): Promise<void> {
    if (TERMINATING.includes(signal) && ++this.#count === 1) {
      await this.drain();
      if (this.#count > 1) return;
    }
    this.#command?.(signal);
  }
}

/** @returns the exit code. The caller closes the client, which removes the instance at once if it has not drained. */
export async function runRegistered(
  client: Client,
  { words: [service = "", addr = ""], command, waitMs, register }: ClientArguments,
  host: ProcessHost,
  print: (line: string) => Promise<void>,
): Promise<number> {
  const checks = checksOf(register.checks, addr);
  const log = (text: string): void => host.printError(`conclave: ${service} at ${addr} ${text}\n`);
  using signals = new DrainingSignals(host);
  // Until the command runs, a check could only reach its predecessor.
  let hasStarted = command.length === 0;
  let lastProblem = "";
  const health = async (signal: AbortSignal): Promise<boolean> => {
    if (!hasStarted) return false;
    try {
      for (const check of checks) await check(signal);
      lastProblem = "";
      return true;
    } catch (error) {
      const problem = messageOf(signal.aborted ? signal.reason : error);
      const isEnding = signal.aborted && signal.reason.code !== "TIMEOUT";
      if (problem !== lastProblem && !isEnding) log(`is unhealthy: ${problem}`);
      lastProblem = problem;
      return false;
    }
  };
  const registering = client.services.register(
    service,
    { ...register.instance, addr },
    {
      ...register.options,
      ...(checks.length > 0 && { health }),
      ...(waitMs && { timeout: waitMs }),
      onError: (error) => log(`cannot be registered; retrying: ${messageOf(error)}`),
    },
  );
  const signalled = once(signals.signal, "abort");
  const permitted = registering.then(async (registration) => {
    if (registration.state === "unhealthy") await registration.checkAccess();
    return registration;
  });
  const registration = await Promise.race([permitted, signalled.then(() => null)]);
  if (registration === null || signals.first !== null) return signals.exitCode;
  if (command.length === 0) await print(registration.key);
  void logStates(registration, log);
  signals.drain = () => {
    if (registration.state === "registered") log("is draining");
    return registration.close();
  };
  if (command.length === 0) {
    await signalled;
    const again = new Promise((resolve) => host.onStopSignal(resolve));
    await Promise.race([signals.drain(), again]);
    return exitCodes.stopped;
  }
  hasStarted = true;
  const hold = { lost: new AbortController().signal, remaining: () => NEVER_MS };
  const marker = ["CONCLAVE_REGISTER_PID", String(process.pid)] as const;
  const { code } = await runSupervised(command, hold, marker, { host, signals, graceMs: GRACE_MS });
  return code;
}

/** @throws UsageError */
function checksOf(given: RegisterArguments["checks"], addr: string): readonly Check[] {
  const { "check-http": http, "check-tcp": tcp, "check-command": command } = given;
  const address = parseAddress(addr);
  if (address === null) {
    throw new UsageError(
      `ADDRESS must be HOST:PORT or a URL, such as 10.0.0.5:8080; received ${JSON.stringify(addr)}`,
    );
  }
  const checks: Check[] = [];
  if (tcp) checks.push(tcpCheck(address.host, address.port));
  if (http !== undefined) {
    const scheme = address.scheme === "https" ? "https" : "http";
    const url = http.startsWith("/") ? `${scheme}://${address.authority}${http}` : http;
    if (!/^https?:\/\//.test(url) || !URL.canParse(url)) {
      throw new UsageError(
        `--check-http must be a path such as /health, or an HTTP URL; received ${JSON.stringify(http)}`,
      );
    }
    checks.push(httpCheck(new URL(url)));
  }
  if (command !== undefined) checks.push(commandCheck(command));
  return checks;
}

async function logStates(registration: Registration, log: (text: string) => void): Promise<void> {
  for await (const state of registration.changes()) {
    if (state === "registered") log("is registered");
    else if (state === "blocked" || state === "healing")
      log(`is not registered: ${messageOf(registration.error)}`);
  }
}

const messageOf = (error: unknown): string =>
  inCommands(error instanceof Error ? error.message : String(error));
