import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { directoryMiB } from "../support/directory-size.ts";
import type { MemberProcess } from "../support/member-process.ts";
import type { MeasureName, Series } from "./levels.ts";
import type { ClientReport } from "./messages.ts";
import type { Probes } from "./probes.ts";

const REPORT_TIMEOUT_MS = 60_000;

/** Takes the samples of an endurance run. Needs Linux's /proc. */
export class Recorder {
  readonly #series = new Map<string, Series>();
  readonly #startedMs = performance.now();

  get series(): Series[] {
    return [...this.#series.values()];
  }

  add(measure: MeasureName, source: string, value: number): void {
    const key = `${measure}/${source}`;
    const series = this.#series.get(key) ?? { measure, source, points: [] };
    this.#series.set(key, series);
    if (Number.isFinite(value))
      series.points.push([(performance.now() - this.#startedMs) / 60_000, value]);
  }

  async sampleMember(member: MemberProcess, backups: string, probes: Probes): Promise<void> {
    if (!member.running) throw new Error(`${member.name} has exited\n${member.logTail()}`);
    const { name, pid, dataDirectory } = member;
    const stateMiB = directoryMiB(join(dataDirectory, "member/state"));
    this.add("state", name, stateMiB);
    this.add("otherFiles", name, directoryMiB(dataDirectory) - stateMiB + directoryMiB(backups));
    this.add("memberResident", name, anonymousMiB(pid));
    this.add("memberDescriptors", name, descriptorsOf(pid));
    this.add("memberMalloc", name, probes.mallocMiB(name));
    this.add("memberHeap", name, await probes.heapMiB(name));
  }

  async sampleClient(name: string, child: ChildProcess): Promise<ClientReport> {
    if (!child.connected) throw new Error(`${name} has exited`);
    child.send("report");
    const signal = AbortSignal.timeout(REPORT_TIMEOUT_MS);
    const [report] = (await once(child, "message", { signal })) as [ClientReport];
    this.add("clientMemory", name, report.memoryBytes / 1024 ** 2);
    this.add("clientDescriptors", name, descriptorsOf(child.pid!));
    this.add("hotLock", name, report.hotLockMs);
    return report;
  }
}

const descriptorsOf = (pid: number): number => readdirSync(`/proc/${pid}/fd`).length;

/** Omits LevelDB's mapped files, which the kernel can reclaim. */
function anonymousMiB(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1]) / 1024;
}
