/** `conclave register`: keeps an instance registered while a command runs, or until a signal arrives. */

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { isError } from "@conclave/base";
import { type Client, ConclaveError, type Registration } from "@conclave/client";
import { checkRegistration, isCertificateFailure } from "@conclave/client/internal";
import { exitCodes } from "../../process/exit.ts";
import type { ProcessHost } from "../../process/process-host.ts";
import { type Check, checksOf } from "./checks.ts";
import { connectInTime } from "./connect.ts";
import { ForwardedSignals, runSupervised, TERMINATING } from "./run.ts";
import { printedKey } from "./stored-text.ts";
import type { ArgumentsOf } from "./usage.ts";

/** Without `--grace`, how long the children of a command that was signalled may outlive it. */
const GRACE_MS = 10_000;
/** A lost lease does not end the command, because the registration recovers. About thirty years. */
const NEVER_MS = 1e12;
/** The pause between two attempts to register with `--no-wait`, and between two probes. */
const RETRY_MS = 1_000;
/** How long a signal waits for the removal after the drain. In an outage, the command still needs time to stop before it is killed. */
const REMOVAL_WAIT_MS = 2_000;
/** The timeout of the request that finds out why a session was lost. */
const PROBE_MS = 100;
/** How often the parent process is checked under npm. */
const PARENT_CHECK_MS = 250;

/** A failed check, which has been logged already. */
class CheckError extends Error {}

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

/** The connection and the registration. Disposing of it removes the instance at once, unless it has drained. */
class RegisteredInstance implements AsyncDisposable {
  /** Until the command runs, a check could only reach its predecessor. */
  hasStarted: boolean;
  readonly #args: ArgumentsOf<"register">;
  readonly #host: ProcessHost;
  readonly #checks: readonly Check[];
  readonly #leave = new AbortController();
  #client: Client | null = null;
  #registration: Registration | null = null;
  #lastProblem = "";

  /** @throws UsageError, TypeError, RangeError */
  constructor(args: ArgumentsOf<"register">, host: ProcessHost) {
    const {
      words: [service = "", addr = ""],
      command,
      register,
    } = args;
    this.#args = args;
    this.#host = host;
    this.#checks = checksOf(register, addr);
    checkRegistration(service, { ...register.instance, addr }, register.options);
    this.hasStarted = command.length === 0 || register.isStartedFirst;
  }

  /** Connects and registers within `--timeout`. @returns the key */
  async open(): Promise<string> {
    const { signal } = this.#leave;
    const { client, args } = await connectInTime(this.#args, this.#host, signal);
    this.#client = client;
    const {
      words: [service = "", addr = ""],
      register,
      waitMs,
    } = args;
    const deadlineMs = this.#host.nowMs() + (waitMs ?? 0);
    const registration = await client.services.register(
      service,
      { ...register.instance, addr },
      {
        ...register.options,
        ...(this.#checks.length > 0 && { health: (limit) => this.#check(limit) }),
        ...(waitMs && { timeout: waitMs }),
        signal,
        onError: (error) => {
          // Other timeouts are outages, which are not reported.
          const isCheck =
            error instanceof CheckError || (error as ConclaveError).code === "TIMEOUT";
          if (!isCheck) this.#log(`cannot be registered; retrying: ${messageOf(error)}`);
        },
      },
    );
    // An unhealthy instance has not written its key yet. With `--no-wait`, a missing permission no longer prevents anything.
    if (registration.state === "unhealthy" && !register.isStartedFirst) {
      await registration.checkAccess(deadlineMs - this.#host.nowMs(), signal);
    }
    this.#registration = registration;
    return registration.key;
  }

  /** Repeats {@link open} after any error. @returns the key, or null if the instance is closed first */
  async openEventually(): Promise<string | null> {
    const { signal } = this.#leave;
    let logged = "";
    while (!signal.aborted) {
      try {
        return await this.open();
      } catch (error) {
        const kind = error instanceof ConclaveError ? error.code : messageOf(error);
        if (kind !== logged && !signal.aborted)
          this.#log(`is not registered yet: ${messageOf(error)}`);
        logged = kind;
        await this.#client?.close();
      }
      await sleep(RETRY_MS, undefined, { signal }).catch(() => {});
    }
    return null;
  }

  /** Logs the current state and each change, until the registration ends. */
  async logStates(): Promise<void> {
    const registration = this.#registration;
    if (registration === null) return;
    for await (const state of registration.changes()) {
      if (state === "registered") this.#log("is registered");
      else if (state === "blocked" || state === "healing")
        this.#log(`is not registered: ${messageOf(registration.error)}`);
      if (state === "healing" && this.#args.connection.tls !== undefined)
        void this.#logCertificateFailure();
    }
  }

  /** An expired session does not know why its renewals failed, and each attempt to register takes several seconds to fail. */
  async #logCertificateFailure(): Promise<void> {
    while (this.#registration?.state === "healing") {
      const outcome = await this.#client?.admin
        .status({ timeout: PROBE_MS })
        .catch((error) => error);
      if (isCertificateFailure(outcome)) return this.#log(`cannot connect: ${messageOf(outcome)}`);
      await sleep(RETRY_MS, undefined, { ref: false });
    }
  }

  get isLeaving(): boolean {
    return this.#leave.signal.aborted;
  }

  async drain(): Promise<void> {
    if (this.#registration?.state === "registered") this.#log("is draining");
    this.#leave.abort();
    await this.#registration?.drain();
    const timeout = sleep(REMOVAL_WAIT_MS, undefined, { ref: false });
    await Promise.race([this.#registration?.close(), timeout]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closing = this.#client?.close();
    this.#leave.abort();
    await closing;
  }

  async #check(signal: AbortSignal): Promise<true> {
    if (!this.hasStarted) throw new CheckError("the command has not started yet");
    try {
      for (const check of this.#checks) await check(signal);
      this.#lastProblem = "";
      return true;
    } catch (error) {
      const problem = messageOf(signal.aborted ? signal.reason : error);
      const isEnding = signal.aborted && signal.reason.code !== "TIMEOUT";
      const isTolerated =
        this.#registration?.state === "registered" &&
        this.#args.register.options.healthFailures !== 1;
      const line = `${isTolerated ? "failed a check" : "is unhealthy"}: ${problem}`;
      if (line !== this.#lastProblem && !isEnding) this.#log(line);
      this.#lastProblem = line;
      throw new CheckError(problem);
    }
  }

  #log(text: string): void {
    const [service, addr] = this.#args.words;
    this.#host.printError(`conclave: ${service} at ${addr} ${text}\n`);
  }
}

/** @returns the exit code */
export async function runRegistered(
  args: ArgumentsOf<"register">,
  host: ProcessHost,
  print: (line: Uint8Array) => Promise<void>,
): Promise<number> {
  const { command, register } = args;
  using signals = new DrainingSignals(host);
  await using instance = new RegisteredInstance(args, host);
  process.removeAllListeners("warning"); // Node's own listener adds advice for programmers.
  process.on("warning", (warning) => host.printError(`conclave: warning: ${messageOf(warning)}\n`));
  endWithNpm(host, instance);
  const signalled = once(signals.signal, "abort").then(() => null);
  const opening = register.isStartedFirst ? instance.openEventually() : instance.open();
  signals.drain = () => instance.drain();
  if (!register.isStartedFirst || command.length === 0) {
    const key = await Promise.race([opening, signalled]);
    if (key === null || signals.first !== null) return signals.exitCode;
    if (command.length === 0) await print(printedKey(key));
  }
  void opening.then(() => instance.logStates());
  if (command.length === 0) {
    await signalled;
    const again = new Promise((resolve) => host.onStopSignal(resolve));
    await Promise.race([instance.drain(), again]);
    return exitCodes.succeeded;
  }
  instance.hasStarted = true;
  const hold = { lost: new AbortController().signal, remaining: () => NEVER_MS };
  const marker = ["CONCLAVE_REGISTER_PID", String(process.pid)] as const;
  const { code } = await runSupervised(command, hold, marker, {
    host,
    signals,
    graceMs: register.graceMs ?? GRACE_MS,
    isGraceAfterSignal: register.graceMs !== null,
    isReloadable: true,
  });
  return code;
}

/** npm and npx forward SIGTERM only to the shell between them and this process, which exits. That exit is taken as the signal. */
function endWithNpm({ environment }: ProcessHost, instance: RegisteredInstance): void {
  if (!/^['"]?conclave(-node)?['"]?( [^&]*)?$/.test(environment.npm_lifecycle_script ?? "")) return;
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    // A signal to the process group reaches this process too, and a second one would end the drain. It may still be queued.
    setImmediate(() => instance.isLeaving || process.kill(process.pid, "SIGTERM"));
  }, PARENT_CHECK_MS).unref();
}

const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));
