import { setTimeout as sleep } from "node:timers/promises";
import { Maintenance, type MethodDescriptor } from "@conclave/wire";
import { expect, onTestFailed } from "vitest";
import { startLimited, takeExtremes } from "../../support/limited-cluster.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";
import { ChannelCaller, callAll } from "./channel-caller.ts";

/** Half of the default election timeout. */
export const STEP_MS_MAX = 500;
/** Long enough for the probe to report the last step. */
const SETTLE_MS = 250;

export type Method<Init> = MethodDescriptor<unknown, unknown, Init, never>;

/** A cluster with limited memory, and the checks of its members after each phase of a test. */
export class LimitedRun implements AsyncDisposable {
  readonly cluster: ProcessCluster;
  /** A connection to the first member. */
  readonly caller: ChannelCaller;
  readonly #memoryMiB: number;
  readonly #report: string[] = [];

  private constructor(cluster: ProcessCluster, memoryMiB: number) {
    this.cluster = cluster;
    this.caller = new ChannelCaller(this.member.settings.clientPort);
    this.#memoryMiB = memoryMiB;
  }

  /** @param cli default: that of this checkout */
  static async start(memoryMiB: number, flags: string[] = [], cli?: string): Promise<LimitedRun> {
    const cluster = await startLimited(memoryMiB, flags, cli);
    onTestFailed(() => console.error(cluster.logTail()));
    const run = new LimitedRun(cluster, memoryMiB);
    // A channel queues only a limited number of calls while it connects.
    await run.send(Maintenance.Status, 1, () => ({}));
    return run;
  }

  get member(): MemberProcess {
    return this.cluster.members[0]!;
  }

  /**
   * Starts the first member, which has ended, with this checkout's version. It may have an alarm,
   * and so never become healthy.
   */
  async restart(): Promise<void> {
    const { name, settings } = this.member;
    const command = settings.command!.with(-2, conclaveServer.path);
    const member = this.cluster.reconfigure(name, { command });
    member.start();
    const isReady = () =>
      fetch(`http://${member.endpoint}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
    await expect.poll(async () => !member.running || isReady(), { timeout: 120_000 }).toBe(true);
    expect(member.running).toBe(true);
  }

  /** The current revision of the first member. */
  async revision(): Promise<number> {
    const asked = { method: "POST", body: JSON.stringify({ key: btoa("-") }) };
    const response = await fetch(`http://${this.member.endpoint}/v3/kv/range`, asked);
    return Number(((await response.json()) as { header: { revision: string } }).header.revision);
  }

  /** Makes `count` calls, which must all succeed. By default they are all in flight at once. */
  send<Init>(
    { path, request }: Method<Init>,
    count: number,
    requestAt: (at: number) => NoInfer<Init>,
    atOnce: number = count,
  ): Promise<void> {
    function* bodies(): Generator<Uint8Array> {
      for (let at = 0; at < count; at += 1) yield request.encode(requestAt(at));
    }
    return callAll(this.caller, path, bodies(), Math.min(count, atOnce));
  }

  /** Runs `work`, and checks that every member stayed within its memory and kept answering. */
  async phase(name: string, work: () => Promise<unknown>, stepMsMax = STEP_MS_MAX): Promise<void> {
    const fromMs = performance.now();
    await work();
    const seconds = ((performance.now() - fromMs) / 1000).toFixed(1);
    await sleep(SETTLE_MS);
    for (const member of this.cluster.members) {
      const { stepMs, peakMiB } = takeExtremes(member);
      const what = `${name}, ${member.name}`;
      this.#report.push(`${what}: ${seconds} s, longest step ${stepMs} ms, peak ${peakMiB} MiB`);
      expect(member.running, `${what}: running`).toBe(true);
      expect.soft(stepMs, `${what}: longest step in ms`).toBeLessThan(stepMsMax);
      expect.soft(peakMiB, `${what}: peak in MiB`).toBeLessThan(this.#memoryMiB);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.caller[Symbol.dispose]();
    await this.cluster[Symbol.asyncDispose]();
    if (process.env.CONCLAVE_REPORT) console.log(this.#report.join("\n"));
  }
}
