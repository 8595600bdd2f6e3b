// @module-tag jobs
// @module-tag needs/processes

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { PaymentService } from "./payment-service.ts";

const ORDERS = 45;
const WORKERS = 3;
/** The number of workers that are stopped during a payment. */
const ENDED = 3;

/** How many payments a worker has begun. */
const paysOf = (stdout: string): number => stdout.split("pays").length - 1;

const program = join(import.meta.dirname, "payer-program.ts");
let payments: PaymentService;
let service: string;
beforeEach(async () => {
  payments = new PaymentService();
  service = await payments.start();
});
afterEach(() => payments[Symbol.asyncDispose]());

describeEachServer(
  "payments under a lock",
  (server) => {
    const clients = clientsOf(server);

    const startPayer = (ttlMs: number) => {
      const [endpoint = ""] = server.deployment.endpoints;
      const args = [program, endpoint, clients.namespace, service, `${ORDERS}`, `${ttlMs}`];
      // The restarts of the server can outlast the short TTL.
      return new RunningCommand(process.execPath, [
        "--disable-warning=CONCLAVE_OUTAGE",
        "--disable-warning=CONCLAVE_SESSION_LOST",
        ...args,
      ]);
    };

    /** Stops and replaces one worker after another during payments, and waits until all orders are paid. */
    async function payWhile(
      signal: NodeJS.Signals,
      meanwhile: () => Promise<void> = async () => {},
    ): Promise<void> {
      // Only the locks of killed workers need to expire. Otherwise a short TTL would turn a stall of the machine into a second request.
      const ttlMs = signal === "SIGKILL" ? 3_000 : 60_000;
      const workers = Array.from({ length: WORKERS }, () => startPayer(ttlMs));
      const ended: RunningCommand[] = [];
      try {
        for (let round = 0; round < ENDED; round += 1) {
          // Take the next worker that pays: one that starts slowly may find all orders paid.
          const before = workers.map(({ stdout }) => paysOf(stdout));
          const paying = () => workers.findIndex(({ stdout }, at) => paysOf(stdout) > before[at]!);
          await eventually(() => expect(paying()).not.toBe(-1), 30_000, 1);
          const [worker] = workers.splice(paying(), 1) as [RunningCommand];
          await eventually(() => expect(payments.underWay).toBeGreaterThan(0), 10_000, 1);
          worker.kill(signal);
          ended.push(worker);
          workers.push(startPayer(ttlMs));
          await meanwhile();
        }
        for (const worker of [...ended, ...workers]) {
          const { stderr } = await worker.result(60_000);
          expect(stderr).toBe("");
        }
      } finally {
        for (const worker of [...ended, ...workers]) await worker[Symbol.asyncDispose]();
      }
    }

    const onceEach = new Map(Array.from({ length: ORDERS }, (_, at) => [`/order/${at}`, 1]));

    test("a deploy interrupts no payment: each order is requested once, and charged once", async () => {
      await payWhile("SIGTERM");
      expect(payments.requests).toEqual(onceEach);
      expect(payments.charges).toEqual(onceEach);
    }, 120_000);

    test("each order is charged once although workers are killed and the server restarts", async () => {
      const [member] = server.deployment.members;
      await payWhile("SIGKILL", async () => {
        await member!.kill();
        await sleep(300);
        await member!.restart();
      });
      expect(payments.charges).toEqual(onceEach);
    }, 120_000);
  },
  { sizes: [1], hasOwnServer: true },
);
