import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type * as Sdk from "@conclave/client";
import { builtClient } from "../tools.ts";
import type { Network } from "./network.ts";

/** The first argument of the functions that run in an {@link SdkProcess}. */
export interface Scope<State> {
  readonly sdk: typeof Sdk;
  /** Keeps clients, locks and results between calls. Initially empty. */
  readonly state: State;
  sleep(ms: number): Promise<void>;
  /** Monotonic milliseconds, equal to {@link machineTimeMs} in every process. */
  now(): number;
}

export interface SdkProcessOptions {
  /** The `dist` folder of the SDK. Default: the current build. */
  readonly sdk?: string;
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: { readonly message: string };
}

export const machineTimeMs = (): number => Number(process.hrtime.bigint()) / 1e6;

const PROGRAM = `
const loading = import(process.argv[1]);
const rest = { state: {}, sleep: require("node:timers/promises").setTimeout, now: ${machineTimeMs} };
process.on("message", async ({ id, source, args }) => {
  try {
    process.send({ id, value: await eval(source)({ sdk: await loading, ...rest }, ...args) });
  } catch (error) {
    const { name, message = String(error), stack, code, outcome } = error;
    process.send({ id, error: { name, message, stack, code, outcome } });
  }
});`;

/** A Node process with the built SDK, on a host of a {@link Network}. It ends with the network. */
export class SdkProcess<State extends object = Record<string, unknown>> implements AsyncDisposable {
  /** For signals. */
  readonly child: ChildProcess;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #lastId = 0;

  private constructor(child: ChildProcess) {
    this.child = child;
    child.on("message", (reply: Reply) => this.#waiting.get(reply.id)?.(reply));
    child.on("exit", (code, signal) => {
      const error = { message: `the SDK process exited with ${signal ?? code}` };
      for (const [id, settle] of this.#waiting) settle({ id, error });
    });
  }

  /** Adds the host if it does not exist. */
  static async start<State extends object = Record<string, unknown>>(
    network: Network,
    host: string,
    { sdk = builtClient.path, env }: SdkProcessOptions = {},
  ): Promise<SdkProcess<State>> {
    await network.addHosts(host);
    const node = [process.execPath, "-e", PROGRAM, join(sdk, "index.js")];
    const [file, ...args] = [...network.commandOn(host), ...node];
    const child = spawn(file, args, {
      env: { ...process.env, ...env },
      serialization: "advanced",
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    const started = new SdkProcess<State>(child);
    await started.run(() => {});
    return started;
  }

  /**
   * Runs a function in the process. It is sent as source text, so it cannot use imports, variables of the test or `using`. Arguments and
   * the result are cloned. @throws Error with the `name`, `message`, `code` and `outcome` of the function's error
   */
  run<Args extends readonly unknown[], Result>(
    task: (scope: Scope<State>, ...args: Args) => Result,
    ...args: Args
  ): Promise<Awaited<Result>> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ value, error }) => {
        this.#waiting.delete(id);
        if (error === undefined) resolve(value as Awaited<Result>);
        else reject(Object.assign(new Error(error.message), error));
      });
      this.child.send({ id, source: `(${task})`, args }, (error) => error && reject(error));
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.child.kill("SIGKILL")) await once(this.child, "exit");
  }
}
