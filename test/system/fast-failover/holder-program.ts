/**
 * Holds the lock "job", and prints its failover reason whenever it changes. Each line of its input names an
 * action, which it confirms. Arguments: the endpoints and the options of `connect`, as JSON; "thread" to run in a worker thread.
 */
import { spawn } from "node:child_process";
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread, Worker } from "node:worker_threads";
import { type Client, connect } from "@conclave/client";

const [endpoints = "", options = "", place] = process.argv.slice(2);

/** The socket of fast failover, which overrides `destroy`. */
function boundSocket(): Socket | undefined {
  const handles = (process as unknown as { _getActiveHandles(): object[] })._getActiveHandles();
  return handles.find(
    (each): each is Socket => each instanceof Socket && Object.hasOwn(each, "destroy"),
  );
}

let worker: Worker | undefined;
let client: Client;
const ACTIONS: Readonly<Record<string, () => unknown>> = {
  destroy: () => boundSocket()!.destroy(new Error("a bug")),
  end: () => boundSocket()!.end(),
  reset: () => boundSocket()!.resetAndDestroy(),
  collect: () => globalThis.gc!(),
  terminate: () => worker!.terminate(),
  spawn: () => console.log(`child ${spawn("sleep", ["120"], { stdio: "ignore" }).pid}`),
  // Bindings share a connection and are confirmed in order, so the session's proves the registration's.
  register: async () => {
    await client.services.register("api", { addr: "10.0.0.1:80" });
    const session = client.session.fork({ fastFailover: true });
    await session.open();
    while (session.failover.mode !== "fast") await sleep(5);
  },
  exit: () => process.exit(),
  throw: () => Promise.reject(new Error("a crash")),
};

async function hold(): Promise<void> {
  client = await connect(JSON.parse(endpoints), JSON.parse(options));
  await client.locks.acquire("job");
  let printed = "";
  let lastSocket: Socket | undefined;
  setInterval(() => {
    const { reason } = client.session.failover;
    // A new binding may be made between two checks, so a new socket is reported too.
    const socket = boundSocket() ?? lastSocket;
    if (reason !== printed || socket !== lastSocket) console.log(reason);
    printed = reason;
    lastSocket = socket;
  }, 5);
}

if (isMainThread && place === "thread") {
  worker = new Worker(new URL(import.meta.url), { argv: [endpoints, options] });
} else await hold();

if (isMainThread) {
  for await (const action of createInterface({ input: process.stdin })) {
    await ACTIONS[action]!();
    console.log(`did ${action}`);
  }
}
