import { setTimeout as sleep } from "node:timers/promises";
import { systemClock } from "@conclave/base";
import { type Client, ConclaveError, connect } from "@conclave/client";
import type { ClientArguments } from "./client-arguments.ts";
import type { ProcessHost } from "./process-host.ts";

/** Between two attempts to connect, each of which tries for some seconds, ms. */
const PAUSE_MS = 250;

/** No server answers; the message says where, why, and what to do. */
class NoServerError extends ConclaveError {
  constructor(problem: string, remedy: string, cause: unknown) {
    super("UNAVAILABLE", "not-applied", `${problem}; ${remedy}`, { cause });
  }
}

/**
 * Connects. A command that may wait for its turn waits for the server as well, both within `--timeout`.
 * @returns the client, and the arguments with the time that is left
 */
export async function connectInTime(
  args: ClientArguments,
  host: ProcessHost,
  stop: AbortSignal,
): Promise<{ readonly client: Client; readonly args: ClientArguments }> {
  const { endpoints, connection, waitMs } = args;
  const startMs = host.nowMs();
  const giveUp = new AbortController();
  const end = () => giveUp.abort();
  stop.addEventListener("abort", end, { once: true });
  const timer = waitMs ? systemClock().setTimer(waitMs, end) : undefined;
  let problem = `no server answers at ${endpoints.join(", ")}`;
  let isTold = false;
  try {
    for (;;) {
      try {
        const client = await connect(endpoints, { ...connection, signal: giveUp.signal });
        if (!waitMs) return { client, args };
        const leftMs = Math.max(1, waitMs - (host.nowMs() - startMs));
        return { client, args: { ...args, waitMs: leftMs } };
      } catch (error) {
        if (!giveUp.signal.aborted) {
          if (!isAway(error)) throw error;
          problem = `no server answers: ${reasonOf(error)}`;
        }
        if (!waitMs || giveUp.signal.aborted) {
          throw new NoServerError(problem, remedyFor(args), error);
        }
      }
      if (!isTold) host.printError(`conclave: ${problem}; waiting for it until --timeout\n`);
      isTold = true;
      await sleep(PAUSE_MS, undefined, { signal: giveUp.signal }).catch(() => {});
    }
  } finally {
    timer?.cancel();
    stop.removeEventListener("abort", end);
  }
}

/** A certificate that is refused will be refused later, too. */
const isAway = (error: unknown): error is ConclaveError =>
  error instanceof ConclaveError &&
  ["UNAVAILABLE", "TIMEOUT"].includes(error.code) &&
  !error.message.includes("certificate");

/** Without the method that was called, and in words. */
const reasonOf = ({ message }: ConclaveError): string =>
  message
    .replace(/^\w+\/\w+: /, "")
    .replaceAll(/connect ECONNREFUSED [^\s;]+/g, "connection refused")
    .replaceAll(/getaddrinfo ENOTFOUND [^\s;]+/g, "there is no such host");

function remedyFor({ command, waitMs }: ClientArguments): string {
  const remedy = "start the server, or give its address by --endpoints or ETCDCTL_ENDPOINTS";
  return command.length > 0 && waitMs === null ? `${remedy}; --timeout 60s waits for it` : remedy;
}
