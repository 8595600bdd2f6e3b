import type { Clock } from "@conclave/base";
import { systemRuntime } from "../../host/system-runtime.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { AuthCaller } from "../transport/auth-caller.ts";
import { openChannel } from "../transport/h2.ts";
import { Transport } from "../transport/transport.ts";
import type { ThreadConnectionOptions } from "./shared-cells.ts";

/** Streams have no timeout, and the renewer reopens them. The only call is the restore probe. */
const NO_RETRIES = { timeoutMs: 5_000, retry: { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 } };

/** A client's connection in a thread that renews its leases. Only the main thread authenticates. */
export class ThreadConnection {
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly #caller: AuthCaller;
  readonly #tokens: { token: string };

  /** @param onRefused receives the current token if a server has rejected it */
  constructor(
    { endpoints, tls, token }: ThreadConnectionOptions,
    clock: Clock,
    onRefused: (token: string) => void,
  ) {
    const tokens = {
      token,
      replace: async (refused: string) => {
        if (refused === tokens.token) onRefused(refused);
      },
      close: () => {},
    };
    this.#tokens = tokens;
    this.runtime = { ...systemRuntime(), clock };
    this.#caller = new AuthCaller(openChannel(endpoints, tls), tokens, clock);
    this.transport = new Transport(this.#caller, this.runtime, NO_RETRIES);
  }

  setToken(token: string): void {
    this.#tokens.token = token;
    this.#caller.reopenStreams();
  }

  close(): void {
    this.#caller.close();
  }
}
