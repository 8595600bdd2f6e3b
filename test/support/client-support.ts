import { VirtualClock } from "@conclave/base";
import { type Client, type ConnectOptions, connect } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { afterEach } from "vitest";
import { connectOver } from "../../packages/client/src/client.ts";
import { systemRuntime } from "../../packages/client/src/runtime.ts";
import { FaultyCaller } from "../../packages/client/src/testing/faulty-caller.ts";
import type { ClosableCaller } from "../../packages/client/src/transport/transport.ts";
import type { ServerUnderTest } from "./each-server.ts";

/** The clients of one suite. Each uses the namespace of the running test, and is closed after it. */
export function clientsOf(server: ServerUnderTest) {
  const open: Client[] = [];
  let namespace = server.prefix("sdk");
  afterEach(async () => {
    await Promise.all(open.splice(0).map((client) => client.close()));
    namespace = server.prefix("sdk");
  });
  return {
    /** The namespace of the running test. */
    get namespace() {
      return namespace;
    },

    connect(options: ConnectOptions = {}): Promise<Client> {
      return this.connectTo(server.deployment.endpoints, options);
    },

    /** A client that connects to only some members. */
    async connectTo(endpoints: readonly string[], options: ConnectOptions = {}): Promise<Client> {
      const client = await connect(endpoints, { namespace, ...options });
      open.push(client);
      return client;
    },

    /** A client whose caller the test wraps around a channel to all members. */
    async connectThrough<Caller extends ClosableCaller>(
      wrap: (channel: ClosableCaller) => Caller,
      options: ConnectOptions = {},
      runtime = systemRuntime(),
    ) {
      const caller = wrap(createChannel({ endpoints: server.deployment.endpoints }));
      const client = await connectOver(() => caller, { namespace, ...options }, runtime);
      open.push(client);
      return { client, caller };
    },

    /** A client whose calls the test can drop. */
    async connectFaulty(options: ConnectOptions = {}) {
      const wrap = (channel: ClosableCaller) => new FaultyCaller(channel);
      const { client, caller } = await this.connectThrough(wrap, options);
      return { client, faults: caller };
    },

    /** A client on a manual clock: nothing is renewed or times out until the test advances it. */
    async connectTimeless() {
      const clock = new VirtualClock();
      const wrap = (channel: ClosableCaller) => new FaultyCaller(channel);
      const runtime = { ...systemRuntime(), clock };
      const { client, caller } = await this.connectThrough(wrap, {}, runtime);
      return { client, faults: caller, clock };
    },
  };
}

/** Resolves after the given number of further renewals of the client's session. */
export async function renewals({ session }: Client, count: number): Promise<void> {
  const timings = session.timings();
  await timings.next(); // Yields the current timing.
  for (let renewed = 0; renewed < count; renewed += 1) await timings.next();
}

/** Resolves when the signal aborts, or immediately if it already has. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
