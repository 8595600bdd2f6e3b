import { setTimeout as sleep } from "node:timers/promises";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient } from "../../support/raw-client.ts";
import { LatencyProbe, type Measurements } from "./latency-probe.ts";

const RSS_EVERY_MS = 50;
const QUIET_MS = 1_000;
const RECOVERED_EVERY_MS = 500;

/** The effect of one kind of overload on a server. */
export interface Figures {
  readonly residentBytesBefore: number;
  readonly residentBytesMax: number;
  readonly before: Measurements;
  readonly during: Measurements;
  /** The time from the end of the load until latencies were back to normal. */
  readonly recoveredAfterMs: number;
}

/** A dedicated server for one kind of overload, with a latency probe and continuous memory sampling. */
export class OverloadRun implements AsyncDisposable {
  readonly member: MemberProcess;
  readonly #deployment: ProcessCluster;
  readonly #probe: LatencyProbe;
  readonly #sampling: NodeJS.Timeout;
  #residentBytesMax = 0;

  private constructor(deployment: ProcessCluster, probe: LatencyProbe) {
    this.#deployment = deployment;
    this.#probe = probe;
    this.member = deployment.members[0]!;
    this.#sampling = setInterval(() => this.#sample(), RSS_EVERY_MS);
  }

  static async begin(options: { members?: 1 | 3; flags?: readonly string[] } = {}) {
    const deployment = await ProcessCluster.start({
      kind: "conclave",
      members: options.members ?? 1,
      flags: options.flags ?? [],
    });
    const probe = await LatencyProbe.begin(deployment.members[0]!.endpoint);
    return new OverloadRun(deployment, probe);
  }

  get port(): number {
    return this.member.settings.clientPort;
  }

  /** Reads one of the member's metrics. */
  async metric(name: string): Promise<number> {
    const answer = await fetch(`http://${this.member.endpoint}/metrics`);
    const line = new RegExp(`^${name} (.*)$`, "m").exec(await answer.text());
    if (line === null) throw new Error(`no metric ${name}`);
    return Number(line[1]);
  }

  /** The current term of each member. An unchanged term means that there was no election. */
  async terms(): Promise<unknown[]> {
    const terms: unknown[] = [];
    for (const member of this.#deployment.members) {
      using client = new RawClient(member.endpoint);
      const { header } = await client.call("KV.Range", { key: "probe", serializable: true });
      terms.push(header?.raft_term);
    }
    return terms;
  }

  /** Measures latencies before, during and after a load. Afterwards they must return to about their initial level. */
  async measure(load: () => Promise<void>, recoveredWithinMs = 30_000): Promise<Figures> {
    await sleep(QUIET_MS / 2); // connections and compilers warm up
    await this.#probe.take();
    await sleep(QUIET_MS);
    const before = await this.#probe.take();
    this.#residentBytesMax = 0;
    this.#sample();
    const residentBytesBefore = this.#residentBytesMax;
    await load();
    const during = await this.#probe.take();
    const recoveredAfterMs = await this.#recovered(before, recoveredWithinMs);
    const { residentBytesMax } = this;
    return { residentBytesBefore, residentBytesMax, before, during, recoveredAfterMs };
  }

  get residentBytesMax(): number {
    this.#sample();
    return this.#residentBytesMax;
  }

  async #recovered(before: Measurements, withinMs: number): Promise<number> {
    const beganMs = performance.now();
    for (;;) {
      await sleep(RECOVERED_EVERY_MS);
      const { put, keepAlive } = await this.#probe.take();
      const isQuick = (now: Measurements["put"], then: Measurements["put"]) =>
        now.count > 2 && now.p50 < Math.max(50, 5 * then.p50);
      const tookMs = performance.now() - beganMs;
      if (isQuick(put, before.put) && isQuick(keepAlive, before.keepAlive)) return tookMs;
      if (tookMs > withinMs) {
        throw new Error(`still slow after ${tookMs} ms: ${JSON.stringify({ put, keepAlive })}`);
      }
    }
  }

  #sample(): void {
    if (!this.member.running) return;
    this.#residentBytesMax = Math.max(this.#residentBytesMax, this.member.residentBytes());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#sampling);
    await this.#probe[Symbol.asyncDispose]();
    await this.#deployment[Symbol.asyncDispose]();
  }
}
