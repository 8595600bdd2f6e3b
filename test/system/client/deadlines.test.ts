// @module-tag network
// @module-tag needs/processes

import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { type Client, ConclaveError, connect } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { afterAll, beforeAll, expect, test } from "vitest";
import { connectOver } from "../../../packages/client/src/connect.ts";
import { FaultyCaller } from "../../../packages/client/src/testing/faulty-caller.ts";
import { handlesOpen } from "../../support/cut-sweep.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { blockCalls, type Call, calls } from "../../support/limited-calls.ts";

const PASS = undefined;
const FAULTS = [PASS, PASS, PASS, "refuse", "drop-answer", "hang", "hang-after"] as const;
const STREAM_FAULTS = [PASS, PASS, "hang", "break"] as const;
/** The maximum delay before a loss is reported. */
const LOSS_DELAY_MAX_MS = 30;

const ROUNDS = 24;
const TIMEOUT_MS = 200;

// The simulation checks that the calls end in time: client/deadlines.test.ts.
describeEachServer(
  "timeouts with hung and lost calls",
  (server) => {
    let observer: Client;
    const namespace = "deadlines/";
    beforeAll(async () => {
      observer = await connect(server.deployment.endpoints, { namespace });
      await blockCalls(observer);
    });
    afterAll(() => observer.close());

    test.each(calls)(
      "%s ends, successfully or with an SDK error, and leaves nothing behind",
      async (_title, call) => {
        const before = handlesOpen();
        const seed = testSeed();
        const rounds = Array.from({ length: ROUNDS }, (_, round) =>
          problemOf(call, round, seededPrng(seed + round)),
        );
        const failures = (await Promise.all(rounds)).filter((failure) => failure !== null);
        expect(failures).toEqual([]);
        await eventually(() => {
          const after = handlesOpen();
          for (const kind in before) expect(after[kind]).toBeLessThanOrEqual(before[kind]!);
        });
      },
    );

    /** On a busy machine, the first request may take longer than the timeout under test. */
    async function connectFaulty() {
      const channel = createChannel({ endpoints: server.deployment.endpoints });
      const faulty = new FaultyCaller(channel);
      const options = { namespace, timeout: TIMEOUT_MS, session: { ttl: "60s" } } as const;
      return { client: await connectOver(() => faulty, options), faulty };
    }

    async function problemOf(call: Call, round: number, prng: Prng): Promise<string | null> {
      const { client, faulty } = await eventually(connectFaulty);
      faulty.faultOf = () => FAULTS[nextBelow(prng, FAULTS.length)];
      faulty.streamFaultOf = () => STREAM_FAULTS[nextBelow(prng, STREAM_FAULTS.length)];
      faulty.delayMsOf = () => nextBelow(prng, LOSS_DELAY_MAX_MS);
      const isGivenUp = nextBelow(prng, 3) === 0;
      const limitMs = isGivenUp ? nextBelow(prng, TIMEOUT_MS) : TIMEOUT_MS;
      const controller = new AbortController();
      const giveUp = isGivenUp ? setTimeout(() => controller.abort(), limitMs) : undefined;
      const limits = { timeout: TIMEOUT_MS, signal: controller.signal };
      const error = await call(client, `name${round}`, limits).then(() => null, asIs);
      clearTimeout(giveUp);
      faulty.faultOf = () => undefined;
      faulty.streamFaultOf = () => undefined;
      await client.close();
      if (error === null) return null;
      if (!(error instanceof ConclaveError)) return `round ${round}: ${error}`;
      const isCancelled = error.code === "CANCELLED" && !controller.signal.aborted;
      return isCancelled ? `round ${round} says that it was cancelled, but nobody did` : null;
    }
  },
  { sizes: [1] },
);

const asIs = (error: unknown) => error;
