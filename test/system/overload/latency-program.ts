/**
 * Measures the latency of lease keep-alives and puts. It runs in its own process, so that the load generator does not affect it. For each line
 * of input, it prints the measurements since the previous line as JSON. Argument: the endpoint.
 */
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { createChannel } from "@conclave/rpc";
import {
  KV,
  Lease,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  PutRequest,
} from "@conclave/wire";

const EVERY_MS = 50;
const TTL_SECONDS = 10;

const [endpoint = ""] = process.argv.slice(2);
const channel = createChannel({ endpoints: [endpoint] });

interface Measurements {
  keepAliveMs: number[];
  putMs: number[];
  refusals: Record<string, number>;
}

const nothing = (): Measurements => ({ keepAliveMs: [], putMs: [], refusals: {} });
let measured = nothing();
/** When the pending request was sent, or null if there is none. */
let putAskedMs: number | null = null;
let keepAliveAskedMs: number | null = null;

function call(path: string, request: Uint8Array): Promise<Uint8Array | null> {
  return new Promise((resolve) => {
    channel.unary(path, request, { timeoutMs: 30_000, waitForReady: true }, (status, response) => {
      if (response === null)
        measured.refusals[status.message] = (measured.refusals[status.message] ?? 0) + 1;
      resolve(response);
    });
  });
}

async function putRepeatedly(): Promise<void> {
  const request = PutRequest.encode({ key: Buffer.from("probe"), value: Buffer.from("beat") });
  for (;;) {
    putAskedMs = performance.now();
    if ((await call(KV.Put.path, request)) !== null)
      measured.putMs.push(performance.now() - putAskedMs);
    putAskedMs = null;
    await sleep(EVERY_MS);
  }
}

async function keepAlive(): Promise<void> {
  const granted = await call(
    Lease.LeaseGrant.path,
    LeaseGrantRequest.encode({ TTL: TTL_SECONDS, ID: 0n }),
  );
  if (granted === null) throw new Error("the lease grant failed");
  const request = LeaseKeepAliveRequest.encode({ ID: LeaseGrantResponse.decode(granted).ID });
  let onAnswer: () => void = () => {};
  const stream = channel.stream(
    Lease.LeaseKeepAlive.path,
    {},
    {
      onMessage: (message) => {
        if (LeaseKeepAliveResponse.decode(message).TTL <= 0) measured.refusals["lease expired"] = 1;
        onAnswer();
      },
      onEnd: ({ message }) => {
        measured.refusals[`keep-alives ended: ${message}`] = 1;
        onAnswer();
      },
    },
  );
  for (;;) {
    keepAliveAskedMs = performance.now();
    stream.send(request);
    await new Promise<void>((resolve) => {
      onAnswer = resolve;
    });
    measured.keepAliveMs.push(performance.now() - keepAliveAskedMs);
    keepAliveAskedMs = null;
    await sleep(EVERY_MS);
  }
}

void putRepeatedly();
void keepAlive();
createInterface({ input: process.stdin }).on("line", () => {
  // A pending request has taken at least this long.
  if (putAskedMs !== null) measured.putMs.push(performance.now() - putAskedMs);
  if (keepAliveAskedMs !== null) measured.keepAliveMs.push(performance.now() - keepAliveAskedMs);
  process.stdout.write(`${JSON.stringify(measured)}\n`);
  measured = nothing();
});
