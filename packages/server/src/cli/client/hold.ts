import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { escaped, systemClock } from "@conclave/base";
import { type Client, ConclaveError, type JobRun, type Lock, type Term } from "@conclave/client";
import { onceKeys } from "@conclave/client/internal";
import { exitCodes } from "../../process/exit.ts";
import type { ProcessHost } from "../../process/process-host.ts";
import type { Connected } from "./context.ts";
import type { HoldArguments } from "./hold-options.ts";
import { notInTimeError } from "./not-in-time.ts";
import { releaseOf } from "./release.ts";
import { type CommandEnd, ForwardedSignals, runCommand, runExitCodes } from "./run.ts";
import { printedKey, printedValue } from "./stored-text.ts";
import type { ArgumentsOf } from "./usage.ts";

/** Acquires the lock. Returns null on timeout. */
async function acquireInTime(
  { locks }: Client,
  { words: [name = ""], waitMs }: HoldArguments,
  signal: AbortSignal,
): Promise<Lock | null> {
  if (waitMs === 0) return locks.try(name, { signal });
  return inTime(waitMs, signal, (limits) => locks.acquire(name, limits));
}

/** Campaigns for leadership. Returns null on timeout. */
async function campaignInTime(
  client: Client,
  { words: [name = "", value = ""], waitMs }: HoldArguments,
  signal: AbortSignal,
): Promise<Term | null> {
  const election = client.election(name, { value });
  if (waitMs === 0 && (await election.leader({ signal })) !== null) return null;
  // Several candidates may find no leader at the same time. Only one wins immediately.
  const timeout = waitMs === 0 ? NO_WAIT_TIMEOUT_MS : waitMs;
  return inTime(timeout, signal, (limits) => election.campaign(limits));
}

/** Time limit for a campaign with `--no-wait`, which takes a few requests. */
const NO_WAIT_TIMEOUT_MS = 2_000;

/** Pause between attempts while the cluster is unavailable. */
const RETRY_PAUSE_MS = 250;
const OUTAGE_CODES: readonly string[] = ["UNAVAILABLE", "NO_LEADER", "TIMEOUT"];

/** Waits for a lock or for leadership. If an outage outlasts the session, the queue position is lost and the request is made again. */
async function inTime<Held>(
  waitMs: number | null,
  signal: AbortSignal,
  ask: (limits: { signal: AbortSignal; timeout?: number }) => Promise<Held>,
): Promise<Held | null> {
  const untilMs = performance.now() + (waitMs ?? Number.POSITIVE_INFINITY);
  for (let isRetry = false; ; isRetry = true) {
    const timeout = Math.ceil(untilMs - performance.now());
    if (timeout <= 0) return null;
    try {
      return await ask(waitMs === null ? { signal } : { signal, timeout });
    } catch (error) {
      const code = error instanceof ConclaveError ? error.code : "";
      const isOutage = code === "SESSION_LOST" || (isRetry && OUTAGE_CODES.includes(code));
      if (!isOutage && code === "TIMEOUT") return null;
      if (!isOutage) throw error;
    }
    await sleep(RETRY_PAUSE_MS);
  }
}

/** `conclave lock` */
export async function runLock({
  client,
  args,
  stop,
  host,
  print,
}: Connected<"lock">): Promise<number> {
  if (args.command.length > 0)
    return runHolding(client, args, host, (signal) => acquireInTime(client, args, signal));
  await using lock = await acquireInTime(client, args, stop);
  if (lock === null) throw await notInTimeError(client, args);
  lock.isLossSeen = true; // The exit code reports it.
  await print(printedKey(lock.key));
  await anyAborted(lock.signal, stop);
  lock.assert();
  return exitCodes.succeeded;
}

/** `conclave elect` */
export async function runElect({
  client,
  args,
  stop,
  host,
  print,
}: Connected<"elect">): Promise<number> {
  const [name = "", value = ""] = args.words;
  const election = client.election(name, { value });
  if (args.isObserver) {
    for await (const leader of election.observe({ signal: stop })) {
      if (leader !== null) await print(printedKey(leader.key), printedValue(leader.value));
    }
    return exitCodes.succeeded;
  }
  if (args.command.length > 0)
    return runHolding(client, args, host, (signal) => campaignInTime(client, args, signal));
  await using term = await campaignInTime(client, args, stop);
  if (term === null) throw await notInTimeError(client, args);
  term.isLossSeen = true; // The exit code reports it.
  await print(printedKey(term.key), printedValue(value));
  await anyAborted(term.signal, stop);
  term.assert();
  return exitCodes.succeeded;
}

/** Resolves when any of the signals has aborted. */
function anyAborted(...signals: readonly AbortSignal[]): Promise<unknown> {
  return new Promise((resolve) => {
    const either = AbortSignal.any([...signals]);
    if (either.aborted) resolve(undefined);
    else either.addEventListener("abort", resolve, { once: true });
  });
}

async function runHolding(
  client: Client,
  args: HoldArguments,
  host: ProcessHost,
  take: (signal: AbortSignal) => Promise<Lock | Term | null>,
): Promise<number> {
  using signals = new ForwardedSignals(host);
  try {
    await using hold = await take(signals.signal);
    if (hold === null) throw await notInTimeError(client, args);
    hold.isLossSeen = true; // The exit code reports it.
    if (signals.first !== null) return signals.exitCode;
    const options = { host, signals, graceMs: args.graceMs, release: releaseOf(args, hold.key) };
    const end = await runCommand(args.command, hold, options);
    return codeOf(end, host);
  } catch (error) {
    if (signals.first !== null) return signals.exitCode; // Exit code 0 would imply that the command has run.
    throw error;
  }
}

function codeOf({ code, loss }: CommandEnd, host: ProcessHost): number {
  if (loss === null) return code;
  host.printError(`conclave: ${loss.reason.message}; ${loss.outcome}\n`);
  return runExitCodes.lost;
}

/** The stored record of a successful run. */
interface PastRun {
  readonly host: string;
  readonly at: string;
}

/** Makes {@link Client.once} fail, so that no record is stored for a command that did not succeed. */
class CommandFailure extends Error {
  readonly end: CommandEnd;

  constructor(end: CommandEnd) {
    super(end.loss === null ? `exit code ${end.code}` : end.loss.reason.message);
    this.end = end;
  }
}

const TIMED_OUT = Symbol("timed out");

/** `conclave run-once NAME -- COMMAND` */
export async function runOnce(
  client: Client,
  args: ArgumentsOf<"run-once">,
  host: ProcessHost,
): Promise<number> {
  const [name = ""] = args.words;
  using signals = new ForwardedSignals(host);
  // Aborts only the wait. A running command receives the signals itself.
  const giveUp = new AbortController();
  const stopWaiting = () => giveUp.abort(signals.signal.reason);
  signals.signal.addEventListener("abort", stopWaiting, { once: true });
  const waiting =
    args.waitMs === null
      ? undefined
      : systemClock().setTimer(Math.max(args.waitMs, NO_WAIT_TIMEOUT_MS), () =>
          giveUp.abort(TIMED_OUT),
        );
  let hasRun = false;
  const run = async (current: JobRun): Promise<PastRun> => {
    waiting?.cancel();
    signals.signal.removeEventListener("abort", stopWaiting);
    hasRun = true;
    const environment = { CONCLAVE_ATTEMPT: String(current.attempt) };
    const end = await runCommand(args.command, current.lock, {
      host,
      signals,
      graceMs: args.graceMs,
      environment,
      release: releaseOf(args, current.lock.key),
    });
    // A command that was told to stop can exit with 0 before it has finished.
    if (end.loss === null && end.code === 0 && !signals.isTerminating)
      return { host: hostname(), at: host.now().toISOString() };
    const failure = new CommandFailure(end);
    // The command was interrupted and did not fail by itself. A waiter takes over; this process does not restart it.
    if (end.loss !== null || signals.first !== null) giveUp.abort(failure);
    throw failure;
  };
  try {
    if (args.isForced) await client.forgetOnce(name);
    const past = await client.once(name, run, { signal: giveUp.signal });
    if (!hasRun) {
      const remedy = "use --force to run it again";
      const fact = escaped(`"${name}" already succeeded at ${past.at} on ${past.host}`);
      host.printError(`conclave: ${fact}; ${remedy}\n`);
    }
    return exitCodes.succeeded;
  } catch (error) {
    // Exit code 0 would imply that the command is done.
    if (error instanceof CommandFailure) return codeOf(error.end, host) || signals.exitCode;
    if (signals.first !== null) return signals.exitCode;
    if (giveUp.signal.reason === TIMED_OUT)
      throw await notInTimeError(client, args, onceKeys(name).lock);
    throw error;
  } finally {
    waiting?.cancel();
  }
}

/** `conclave run-once --forget NAME` */
export async function forgetRun(
  client: Client,
  { words: [name = ""] }: HoldArguments,
  print: (line: string) => Promise<void>,
): Promise<number> {
  const wasKnown = await client.forgetOnce(name);
  await print(wasKnown ? `Record of "${name}" deleted; it can run again` : `"${name}" has not run`);
  return exitCodes.succeeded;
}
