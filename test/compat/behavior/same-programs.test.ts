// @module-tag compatibility
// @module-tag needs/processes

/**
 * What succeeded with a released SDK succeeds with the current one. All SDKs run the same programs at the same time, through the same fault.
 * The time limits are far longer than the faults, so a busy machine can hide a regression but does not report one.
 */
import { setTimeout as sleep } from "node:timers/promises";
import * as current from "@conclave/client";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import type { Sdk } from "../golden/released-sdk.ts";
import { releasedSdks } from "../golden/releases.ts";
import { type Fault, LARGE, NESTED, PATIENT, type Program, TOLERANT } from "./programs.ts";
import { slowLink } from "./slow-link.ts";

const SDKS = [...releasedSdks(), { version: "current", sdk: current as Sdk }];
const CLIENT_OPTIONS = { timeout: "60s", session: { ttl: "60s" } } as const;
const PROGRAM_TIMEOUT_MS = 90_000;
const PAUSE_MS = 3_000;
const SUCCEEDED = "succeeded";

/** Starts a fault. @returns a function that resolves when it has ended */
type Inject = () => Promise<() => Promise<unknown>>;

/** Injects a fault once every program has either reached it or ended. */
class SharedFault {
  readonly #absent = new Set<object>();
  readonly #begun: Promise<void>;
  readonly ended: Promise<void>;
  #onComplete = (): void => {};
  #isOver = false;
  hasBegun = false;

  constructor(inject: Inject) {
    const injected = new Promise<void>((resolve) => {
      this.#onComplete = resolve;
    }).then(inject);
    this.#begun = injected.then(() => {
      this.hasBegun = true;
    });
    this.ended = injected.then(async (end) => {
      await end();
      this.#isOver = true;
    });
  }

  /** Adds a program, which disposes of the result when it ends. */
  join(): Fault & Disposable {
    const arrive = (): void => {
      if (this.#absent.delete(view) && this.#absent.size === 0) this.#onComplete();
    };
    const view = {
      begin: () => {
        arrive();
        return this.#begun;
      },
      isOver: () => this.#isOver,
      [Symbol.dispose]: arrive,
    };
    this.#absent.add(view);
    return view;
  }
}

let namespaces = 0;

/** Every SDK pings an idle connection, and closes it if that ping coincides with a pause. */
async function keepBusy(client: current.Client, fault: SharedFault): Promise<void> {
  while (!fault.hasBegun) {
    await client.kv.get("idle", { serializable: true }).catch(() => {});
    await sleep(300);
  }
}

/** @returns {@link SUCCEEDED}, or the reason for the failure */
async function outcomeOf(
  program: Program,
  sdk: Sdk,
  endpoints: readonly string[],
  shared: SharedFault,
): Promise<string> {
  using fault = shared.join();
  const client = await sdk.connect(endpoints, { ...CLIENT_OPTIONS, namespace: `${++namespaces}/` });
  void keepBusy(client, shared);
  try {
    return await Promise.race([
      program(client, fault, sdk).then(() => SUCCEEDED, String),
      sleep(PROGRAM_TIMEOUT_MS, "did not finish", { ref: false }),
    ]);
  } finally {
    await client.close({ grace: 0 });
  }
}

async function expectSameSuccess(
  programs: Readonly<Record<string, Program>>,
  endpoints: readonly string[],
  inject: Inject = async () => () => sleep(0),
): Promise<void> {
  const fault = new SharedFault(inject);
  const runs = Object.entries(programs).map(async ([name, program]) => {
    const outcomes = await Promise.all(
      SDKS.map(({ sdk }) => outcomeOf(program, sdk, endpoints, fault)),
    );
    const report = SDKS.map(({ version }, at) => `\n  ${version}: ${outcomes[at]}`).join("");
    expect
      .soft(outcomes.slice(0, -1), `no release runs the program that ${name}:${report}\n`)
      .toContain(SUCCEEDED);
    expect.soft(outcomes.at(-1), `the program that ${name}:${report}\n`).toBe(SUCCEEDED);
  });
  await Promise.all([...runs, fault.ended]);
}

const missing = missingOf([conclaveServer]);

describe.skipIf(missing !== "")(
  `programs of earlier releases succeed${missing}`,
  { timeout: 180_000 },
  () => {
    let cluster: ProcessCluster;
    beforeAll(async () => {
      // An election that the load causes would fail the writes in progress, with every SDK.
      cluster = await ProcessCluster.start({ members: 3, flags: ["--election-timeout=5000"] });
    }, 120_000);
    afterAll(() => cluster?.[Symbol.asyncDispose]());

    test("while a follower pauses", () =>
      expectSameSuccess({ ...TOLERANT, ...PATIENT }, cluster.endpoints, async () => {
        const follower = cluster.othersThan(await cluster.leader())[0]!;
        await follower.signal("SIGSTOP");
        return async () => {
          await sleep(PAUSE_MS);
          await follower.signal("SIGCONT");
          await follower.waitHealthy(60_000);
        };
      }));

    test("over slow links", async () => {
      const links = await Promise.all(cluster.endpoints.map((endpoint) => slowLink(endpoint, 400)));
      onTestFinished(() => {
        for (const link of links) link[Symbol.dispose]();
      });
      await expectSameSuccess(
        { ...TOLERANT, ...PATIENT },
        links.map(({ endpoint }) => endpoint),
      );
    });

    test("with nested lock requests", () => expectSameSuccess(NESTED, cluster.endpoints));

    test("with large inputs", () => expectSameSuccess(LARGE, cluster.endpoints));

    test("when the leader is killed", () =>
      expectSameSuccess(TOLERANT, cluster.endpoints, async () => {
        const leader = await cluster.leader();
        await leader.kill();
        return () => cluster.leader(cluster.othersThan(leader), 60_000);
      }));
  },
);
