// @module-tag network
// @module-tag needs/processes

import { type Client, ConclaveError, connect } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { cutsOf, handlesOpen, sweep } from "../../support/cut-sweep.ts";
import {
  type Cut,
  type CutKind,
  CuttingProxy,
  type Direction,
} from "../../support/cutting-proxy.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { CALL_TIMEOUT_MS, type Ending, type Operation, operations } from "./cut-operations.ts";

/**
 * The network is cut throughout an exchange, in each direction, in three ways. Afterwards every error must be truthful, and nothing may
 * be left behind. The simulation checks that operations end in time: client/deadlines.test.ts. `CONCLAVE_SCALE=100` cuts at every byte.
 */

/** The disk may stall for this long, even while nothing is cut. */
const STALL_MS = 60_000;
const SWEEP_TIMEOUT_MS = 900_000;
/** The number of runs in each direction. A silent cut takes the full timeout. */
const RUNS_MAX: Record<CutKind, number> = { reset: 40, "half-close": 12, "black-hole": 5 };

/** `CONCLAVE_CUT_TRANSPORT=grpc-js` tests the grpc-js transport instead. */
const transport =
  process.env.CONCLAVE_CUT_TRANSPORT === "grpc-js" ? { transport: grpcTransport() } : {};

describeEachServer(
  "a network cut at any byte",
  (server) => {
    let observer: Client;
    let runs = 0;
    beforeAll(async () => {
      const { endpoints } = server.deployment;
      observer = await connect(endpoints, { namespace: "cut/", timeout: STALL_MS });
    });
    afterAll(() => observer.close());

    /** @returns the bytes that passed, by direction */
    async function run(operation: Operation, cut: Cut | null) {
      await using network = await CuttingProxy.start(server.deployment.endpoints[0]!);
      await using other = await CuttingProxy.start(server.deployment.endpoints[0]!);
      const networks = [network, other].slice(0, operation.networks);
      const endpoints = networks.map(({ endpoint }) => endpoint);
      const { session } = operation;
      const settings = { ...transport, namespace: "cut/", timeout: CALL_TIMEOUT_MS, session };
      await using client = await eventually(() => connect(endpoints, settings), STALL_MS);
      runs += 1;
      const scene = { client, observer, name: `run${runs}` };
      const { exchange, check } = await eventually(() => operation.prepare(scene), STALL_MS);
      for (const each of networks) each.count();
      if (cut !== null) armFirstUsed(networks, cut);
      const ending = await endingOf(exchange());
      const passed = (direction: Direction) =>
        networks.reduce((sum, each) => sum + each.passed[direction], 0);
      const size = { up: passed("up"), down: passed("down") };
      for (const each of networks) each.disarm();
      if (cut?.kind === "black-hole") for (const each of networks) each.resetAll();
      await check(ending);
      return size;
    }

    test.each(operations.map((operation) => [operation.title, operation] as const))(
      "%s: errors are truthful, nothing is left behind, and nothing hangs",
      async (_title, operation) => {
        const size = await run(operation, null);
        const before = handlesOpen();
        const cuts = cutsOf(size, RUNS_MAX);
        const failures = await sweep(cuts, async (cut) => {
          await run(operation, cut);
        });
        expect(failures).toEqual([]);
        expect((await observer.kv.getAll({ prefix: "" })).items).toEqual([]);
        await eventually(() => {
          const after = handlesOpen();
          for (const kind in before) expect(after[kind]).toBeLessThanOrEqual(before[kind]!);
        });
      },
      SWEEP_TIMEOUT_MS,
    );
  },
  { sizes: [1] },
);

function armFirstUsed(networks: readonly CuttingProxy[], cut: Cut): void {
  for (const network of networks) {
    network.arm(cut, () => {
      for (const each of networks) each.disarm();
    });
  }
}

async function endingOf(exchange: Promise<unknown>): Promise<Ending> {
  try {
    return { value: await exchange };
  } catch (error) {
    if (error instanceof ConclaveError) return { error };
    throw error;
  }
}
