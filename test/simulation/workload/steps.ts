/** What the workloads of barriers, latches and transactions share. */

import type { CallOptions, Outcome } from "@conclave/client";
import type { SimulatedMember } from "@conclave/testing/cluster";
import { ConclaveError } from "../../../packages/client/src/support/errors/errors.ts";
import { maybeExcuse } from "../checks/coverage.ts";
import { check } from "../checks/violation.ts";
import { Application, runApplication } from "./application.ts";
import type { WorkClient } from "./client.ts";

/** A wait that began during the faults has been satisfied long before this. */
const WAIT_MAX = "25s";

type Result<Value> =
  | { readonly outcome: "applied"; readonly value: Value }
  | { readonly outcome: Outcome; readonly code: string };

/** Any call may fail with a ConclaveError. Other errors fail the run. */
export async function resultOf<Value>(
  app: Application,
  what: string,
  call: Promise<Value>,
): Promise<Result<Value>> {
  try {
    const value = await call;
    app.note(`${what}: done`);
    return { outcome: "applied", value };
  } catch (error) {
    if (!(error instanceof ConclaveError)) throw error;
    app.note(`${what}: ${error.code}, ${error.outcome}`);
    return error;
  }
}

/** Some calls give up while a request is in flight, and others outlast a failover. */
export function drawTimeout(client: WorkClient): { readonly timeout: number } {
  return { timeout: 1 + client.below(client.below(4) === 0 ? 100 : 4_000) };
}

/** Repeats a step in an application, across its restarts, until the client stops. */
export function duringFaults(
  client: WorkClient,
  name: string,
  step: (app: Application) => Promise<unknown>,
): Promise<void> {
  return runApplication(client, name, async (app) => {
    while (!app.isStopping) {
      await step(app);
      await app.think(300);
    }
  });
}

/** Repeats a step in a new process until it reports success. If it never does, V1 fails. */
export async function afterFaults(
  client: WorkClient,
  name: string,
  step: (app: Application) => Promise<boolean>,
): Promise<void> {
  const app = new Application(client, name);
  while (!(await step(app))) await app.think(100);
  await app.close();
}

/**
 * V1: a wait survives the faults, unless the members that its process knows have been replaced.
 * @returns false if it was interrupted
 */
export async function waitThroughFaults(
  client: WorkClient,
  app: Application,
  name: string,
  awaited: { wait(options: CallOptions): Promise<void> },
): Promise<boolean> {
  const result = await resultOf(app, `wait for ${name}`, awaited.wait({ timeout: WAIT_MAX }));
  maybeExcuse("waits", result.outcome !== "applied");
  if (result.outcome === "applied") return true;
  if (app.isClosing) return false;
  const isServing = (member: SimulatedMember): boolean =>
    member.isReady &&
    !member.isRemoved &&
    !member.node?.membership.isLearner &&
    !isUnreachable(client, member);
  check(
    app.knownMembers.some(({ isRemoved }) => isRemoved) && !app.knownMembers.some(isServing),
    () => `V1: the wait of ${app.processName} for ${name} ended with ${result.code}`,
  );
  return false;
}

/**
 * When the faults are over, such a member never responds. Waiting for it would use up the time
 * that V1 allows.
 */
export function isUnreachable({ cluster }: WorkClient, host: SimulatedMember): boolean {
  const { members, network } = cluster;
  return (
    host.isPaused ||
    members.some(({ name }) => network.isCut(name, host.name) || network.isCut(host.name, name))
  );
}
