import { nextChance } from "@conclave/base";
import { type CallOptions, CompactedError, op, type RequestOptions } from "@conclave/client";
import type { SdkCall } from "../checks/outcomes.ts";
import { check } from "../checks/violation.ts";
import { type Application, RETAINED, runApplication } from "./application.ts";
import type { WorkClient } from "./client.ts";
import { outcomeOf, placeOrders, reactToOrders } from "./orders.ts";
import { acquireAgain } from "./recipes.ts";

/** A caller gives up within one of these times: during a request, a retry or an outage. */
const PATIENCE_MS = [10, 100, 1_000, 4_000] as const;
const THINK_MS_MAX = 400;
const SECTION_MS_MAX = 300;
const WATCH_MS_MAX = 2_000;
const ORDER_PAUSE_MS_MAX = 1_500;

const LOCK_OPTIONS: readonly RequestOptions[] = [
  {},
  { session: "own" },
  { releaseInBackground: true },
  { maxHold: SECTION_MS_MAX / 2 },
];

/** Calls that time out or are cancelled at any step, and are not retried. */
export async function workOnOutcomes(client: WorkClient): Promise<void> {
  const main = async (app: Application): Promise<void> => {
    const caller = new Caller(client, app);
    await Promise.all([caller.run(), caller.run(), keepWatching(app)]);
    await acquireAgain(app, ["plain", RETAINED, "chair"]);
  };
  await Promise.all(["a", "b"].map((name) => runApplication(client, name, main)));
}

/** Writes that the SDK repeats by itself, while another application overwrites them. */
export async function workOnOrders(client: WorkClient): Promise<void> {
  const run = (name: string, main: typeof placeOrders): Promise<void> =>
    runApplication(client, name, (app) => {
      const pause = () => app.think(ORDER_PAUSE_MS_MAX);
      return main(app.sdk, { calls: client.history.orders, stop: app.stopping, pause });
    });
  await Promise.all([run("writer", placeOrders), run("reactor", reactToOrders)]);
}

/** W6: neither an outage nor an expired token ends a watch of the SDK. */
async function keepWatching(app: Application): Promise<void> {
  while (!app.isStopping) {
    const cancel = new AbortController();
    const elapsed = app.think(WATCH_MS_MAX).then(() => cancel.abort());
    try {
      await app.sdk.watch("unused", { signal: cancel.signal }).next();
    } catch (error) {
      const hasCause = cancel.signal.aborted || app.isClosing || error instanceof CompactedError;
      check(hasCause, () => `W6: a watch of ${app.processName} ended with ${error}`);
    }
    if (app.isClosing) return;
    await elapsed;
  }
}

type Call<Result> = (id: string, limits: CallOptions, body: () => Promise<void>) => Promise<Result>;

class Caller {
  readonly #client: WorkClient;
  readonly #app: Application;

  constructor(client: WorkClient, app: Application) {
    this.#client = client;
    this.#app = app;
  }

  async run(): Promise<void> {
    const { sdk } = this.#app;
    const steps: readonly (() => Promise<unknown>)[] = [
      () => this.#call("put", "write", (id, limits) => sdk.kv.put("value", id, limits)),
      () =>
        this.#call("txn", "write", (id, limits) =>
          sdk.txn().then(op.put("value", id)).commit(limits),
        ),
      () =>
        this.#call("transact", "write", (id, limits) =>
          sdk.transact((tx) => tx.put("value", id), limits),
        ),
      () => this.#call("counter.add", "write", (id, limits) => sdk.counter(id).add(1, limits)),
      () => this.#call("queue.add", "write", (id, limits) => sdk.queue("mail").add(id, limits)),
      () => this.#call("once", "callbacks", (id, limits, body) => sdk.once(id, body, limits)),
      () => this.#call("acquireFor", "key", (id, limits) => sdk.locks.acquireFor(id, "1h", limits)),
      () => this.#lock(["plain"], this.#pick(LOCK_OPTIONS)),
      () => this.#lock([RETAINED], { retain: "1s" }),
      () => this.#lock(["plain", RETAINED], {}),
      () => this.#lead(),
      () => this.#register(),
    ];
    while (!this.#app.isStopping) {
      await this.#pick(steps)();
      await this.#app.think(THINK_MS_MAX);
    }
  }

  async #lock(names: readonly string[], options: RequestOptions): Promise<void> {
    await this.#call("locks.request", "callback", (_, limits, body) =>
      this.#app.sdk.locks.request(names, { ...options, ...limits }, async ({ kv }) => {
        await body();
        await this.#call("lock.kv.put", "write", (id, inner) => kv.put("value", id, inner));
      }),
    );
  }

  async #lead(): Promise<void> {
    const campaign = this.#app.sdk.election("chair").campaign(this.#drawLimits());
    const term = await campaign.catch((error: unknown) => void outcomeOf(error));
    if (term === undefined) return;
    await this.#call("proclaim", "value", (id, limits) => term.proclaim(id, limits));
    await term.resign().catch((error: unknown) => void outcomeOf(error));
  }

  /** A restarted application registers the addresses of its predecessor. */
  async #register(): Promise<void> {
    const addr = `${this.#app.name}:${8000 + this.#client.below(3)}`;
    await using registration = await this.#call("register", "writes", (meta, limits) =>
      this.#app.sdk.services.register(
        "shop",
        { addr, meta },
        { ...limits, drain: 50, onError() {} },
      ),
    );
    if (registration === null) return;
    await this.#call("update", "writes", (meta, limits) => registration.update({ meta }, limits));
    await this.#app.think(SECTION_MS_MAX);
  }

  /** Makes a call, and records its outcome. @returns null if it failed */
  async #call<Result>(
    method: string,
    effect: SdkCall["effect"],
    make: Call<Result>,
  ): Promise<Result | null> {
    const id = `<${this.#client.drawUnique()}>`;
    const call: SdkCall = { id, method, effect, outcome: "unknown", callbackRuns: 0 };
    this.#client.history.sdkCalls.push(call);
    this.#app.note(`calls ${method} ${id}`);
    try {
      const result = await make(id, this.#drawLimits(), () => {
        call.callbackRuns += 1;
        return this.#app.think(SECTION_MS_MAX);
      });
      call.outcome = "applied";
      this.#app.note(`${id}: applied`);
      return result;
    } catch (error) {
      call.outcome = outcomeOf(error);
      this.#app.note(`${id}: ${call.outcome}: ${error}`);
      return null;
    }
  }

  #drawLimits(): CallOptions {
    const patienceMs = this.#pick(PATIENCE_MS);
    if (nextChance(this.#client.prng, 0.5)) return { timeout: 1 + this.#client.below(patienceMs) };
    const cancel = new AbortController();
    void this.#app.think(patienceMs).then(() => cancel.abort());
    return { signal: cancel.signal };
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#client.below(choices.length)]!;
  }
}
