import type { Clock } from "@conclave/base";
import { systemRuntime } from "../../host/system-runtime.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { AuthCaller } from "../transport/auth-caller.ts";
import { openChannel } from "../transport/h2.ts";
import { Transport } from "../transport/transport.ts";
import type { ThreadConnectionOptions } from "./shared-cells.ts";

/** Streams have no timeout, and the renewer reopens them. The only call is the restore probe. */
const NO_RETRIES = { timeoutMs: 5_000, retry: { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 } };

/** A client's connection in the standby thread. Only the main thread authenticates. */
export class ThreadConnection {
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly #caller: AuthCaller;

  constructor({ endpoints, tls, token }: ThreadConnectionOptions, clock: Clock) {
    const tokens = { token, replace: async () => {}, close: () => {} };
    this.runtime = { ...systemRuntime(), clock };
    this.#caller = new AuthCaller(openChannel(endpoints, tls), tokens, clock);
    this.transport = new Transport(this.#caller, this.runtime, NO_RETRIES);
  }

  close(): void {
    this.#caller.close();
  }
}
