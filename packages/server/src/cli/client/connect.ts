import { setTimeout as sleep } from "node:timers/promises";
import { systemClock } from "@conclave/base";
import { type Client, ConclaveError } from "@conclave/client";
import { connectWithWording, isCertificateFailure } from "@conclave/client/internal";
import type { ProcessHost } from "../../process/process-host.ts";
import type { ClientArguments } from "./arguments.ts";
import { COMMAND_LINE_WORDING } from "./wording.ts";

/** Pause between connection attempts, each of which takes up to a few seconds. */
const PAUSE_MS = 250;

/** No server is reachable. The message has the endpoints, the cause and the remedy. */
class NoServerError extends ConclaveError {
  constructor(problem: string, remedy: string, cause: unknown) {
    super("UNAVAILABLE", "not-applied", `${problem}; ${remedy}`, { cause });
  }
}

/**
 * Connects to the cluster. `--timeout` covers both the wait for the server and the wait for the lock.
 * @returns the client, and the arguments with the remaining time
 */
export async function connectInTime<Arguments extends ClientArguments>(
  args: Arguments,
  host: ProcessHost,
  stop: AbortSignal,
): Promise<{ readonly client: Client; readonly args: Arguments }> {
  const { endpoints, connection, waitMs } = args;
  const startMs = host.nowMs();
  const giveUp = new AbortController();
  const end = () => giveUp.abort();
  stop.addEventListener("abort", end, { once: true });
  const timer = waitMs ? systemClock().setTimer(waitMs, end) : undefined;
  let problem = `no server answers at ${endpoints.join(", ")}`;
  let hasWarned = false;
  try {
    for (;;) {
      try {
        const options = { ...connection, signal: giveUp.signal };
        const client = await connectWithWording(endpoints, options, COMMAND_LINE_WORDING);
        if (!waitMs) return { client, args };
        const leftMs = Math.max(1, waitMs - (host.nowMs() - startMs));
        return { client, args: { ...args, waitMs: leftMs } };
      } catch (error) {
        if (isUnreachable(error)) problem = problemOf(error);
        else if (!giveUp.signal.aborted || isCertificateFailure(error)) throw error;
        if (!waitMs || giveUp.signal.aborted) {
          throw new NoServerError(problem, remedyFor(args, problem), error);
        }
      }
      if (!hasWarned) host.printError(`conclave: ${problem}; waiting for it until --timeout\n`);
      hasWarned = true;
      await sleep(PAUSE_MS, undefined, { signal: giveUp.signal }).catch(() => {});
    }
  } finally {
    timer?.cancel();
    stop.removeEventListener("abort", end);
  }
}

/** A certificate that is still rejected when the connection timeout ends is reported instead. */
const isUnreachable = (error: unknown): error is ConclaveError =>
  error instanceof ConclaveError &&
  ["UNAVAILABLE", "TIMEOUT", "NO_LEADER"].includes(error.code) &&
  !isCertificateFailure(error);

/** Removes the method name from a message, and spells out system error codes. */
const reasonOf = ({ message }: ConclaveError): string =>
  message
    .replace(/^\w+\/\w+: /, "")
    .replaceAll(/connect ECONNREFUSED [^\s;]+/g, "connection refused")
    .replaceAll(/getaddrinfo ENOTFOUND [^\s;]+/g, "no such host");

export const NO_LEADER = "the cluster has no leader";

/** The failures of a server that is running, for which starting it is no remedy. */
const REFUSALS = [
  {
    pattern: /no leader/,
    problem: NO_LEADER,
    remedy: "a majority of its members must be running and reach each other",
  },
  {
    pattern: /client certificate/,
    problem: "no server accepts the connection",
    remedy: "the member's log names the reason for a rejection",
  },
] as const;

function problemOf(error: ConclaveError): string {
  const refusal = REFUSALS.find(({ pattern }) => pattern.test(error.message));
  return `${refusal?.problem ?? "no server answers"}: ${reasonOf(error)}`;
}

function remedyFor({ command, waitMs }: ClientArguments, problem: string): string {
  const remedy =
    REFUSALS.find(({ pattern }) => pattern.test(problem))?.remedy ??
    "start the server, or set its address with --endpoints or ETCDCTL_ENDPOINTS";
  return command.length > 0 && waitMs === null ? `${remedy}; --timeout 60s waits for it` : remedy;
}
