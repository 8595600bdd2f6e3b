import { VirtualClock } from "@conclave/base";
import { type Client, type ConnectOptions, connect } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { afterEach } from "vitest";
import { connectOver } from "../../packages/client/src/connect.ts";
import type { ClosableCaller } from "../../packages/client/src/etcd/transport/transport.ts";
import { systemRuntime } from "../../packages/client/src/host/system-runtime.ts";
import { hasCode } from "../../packages/client/src/support/errors/errors.ts";
import { FaultyCaller } from "../../packages/client/src/testing/faulty-caller.ts";
import type { ServerUnderTest } from "./each-server.ts";

/**
 * For tests in which a session must outlive its TTL in real time: the shortest that survives a stall of 3 s. All other tests use the default
 * TTL or a longer one, and move a manual clock if they need a deadline.
 */
export const SHORTEST_SESSION = { ttl: "5s", margin: "200ms" } as const;

/** False in the suites that run without the shortcuts of locks, where a wait costs more requests. */
export const HAS_SHORTCUTS: boolean = process.env.CONCLAVE_LOCK_SHORTCUTS !== "off";

const TICK_MS = 5;

/** A test may end without looking at a hold that it has made its client lose. */
export function unlessLoss(error: unknown): void {
  if (!hasCode(error, "LOCK_LOST") && !hasCode(error, "LEADERSHIP_LOST")) throw error;
}

/** The clients of one suite. Each uses the namespace of the running test, and is closed after it. */
export function clientsOf(server: ServerUnderTest) {
  const open: Client[] = [];
  let namespace = server.prefix("sdk");
  const clocks: VirtualClock[] = [];
  const tickers: NodeJS.Timeout[] = [];
  const run = (clock: VirtualClock) =>
    tickers.push(setInterval(() => clock.advance(TICK_MS), TICK_MS));
  afterEach(async () => {
    clocks.splice(0).forEach(run); // Closing may wait for a retry.
    const closing = open.splice(0);
    await Promise.all(closing.map((client) => client.close().catch(unlessLoss)));
    // A callback that never ends would keep its client until a later test.
    await Promise.all(closing.map((client) => client.close({ grace: 0 })));
    tickers.splice(0).forEach(clearInterval);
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

    /** Like `connectThrough`, on a manual clock: nothing is renewed or times out until the test advances it. */
    async connectTimelessThrough<Caller extends ClosableCaller>(
      wrap: (channel: ClosableCaller, clock: VirtualClock) => Caller,
      options: ConnectOptions = {},
    ) {
      const clock = new VirtualClock();
      clocks.push(clock);
      const runtime = { ...systemRuntime(), clock };
      const connected = await this.connectThrough((each) => wrap(each, clock), options, runtime);
      return { ...connected, clock };
    },

    /** Like `connectFaulty`, on a manual clock. */
    async connectTimeless(options: ConnectOptions = {}) {
      const wrap = (channel: ClosableCaller) => new FaultyCaller(channel);
      const { client, caller, clock } = await this.connectTimelessThrough(wrap, options);
      return { client, faults: caller, clock };
    },

    /**
     * A client whose clock runs, and can also be advanced. To end a call by its timeout at a known step, give it a timeout of a minute, wait for
     * the step, and advance the clock by that minute.
     */
    async connectSkipping(options: ConnectOptions = {}) {
      const connected = await this.connectTimeless({ session: { ttl: "1h" }, ...options });
      run(connected.clock);
      return connected;
    },
  };
}

/** Resolves after the given number of further renewals of the client's session. */
export async function renewals({ session }: Client, count: number): Promise<void> {
  const timings = session.timings();
  await timings.next(); // Yields the current timing.
  for (let renewed = 0; renewed < count; renewed += 1) await timings.next();
}

/** Resolves when the client has no request in flight, and the server has created its watches. */
export async function idle(client: Client, faults: FaultyCaller): Promise<void> {
  for (;;) {
    const { answers } = faults;
    await using last = client.watch("idle"); // Watches are created in order.
    await last.started();
    if (faults.underWay === 0 && faults.answers === answers) return;
  }
}

/** Resolves when the signal aborts, or immediately if it already has. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
