/** Measures the memory that members retain, as opposed to what they have not yet given back. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

const MIB = 1024 * 1024;

export class Probes {
  readonly #directory: string;
  readonly #library: string;
  readonly #leakBytes: number;
  /** By member, the lines of its malloc probe that have been read. */
  readonly #linesRead = new Map<string, number>();

  /** @param leakMiB what each member leaks at every sample, to test the run itself */
  constructor(directory: string, leakMiB: number) {
    this.#directory = directory;
    this.#library = join(directory, "malloc-probe.so");
    this.#leakBytes = Math.round(leakMiB * MIB);
    const source = fileURLToPath(new URL("malloc-probe.c", import.meta.url));
    execFileSync("gcc", ["-shared", "-fPIC", "-pthread", "-o", this.#library, source]);
  }

  envOf(member: string): Record<string, string> {
    return {
      NODE_OPTIONS: `--expose-gc --import ${new URL("member-probe.ts", import.meta.url)}`,
      LD_PRELOAD: this.#library,
      CONCLAVE_PROBE_SOCKET: join(this.#directory, `${member}.socket`),
      CONCLAVE_PROBE_MALLOC: join(this.#directory, `${member}.malloc`),
      CONCLAVE_PROBE_LEAK_BYTES: String(this.#leakBytes),
    };
  }

  /** The JavaScript heap and its buffers, after a full collection. */
  async heapMiB(member: string): Promise<number> {
    return Number(await text(connect(this.envOf(member).CONCLAVE_PROBE_SOCKET!))) / MIB;
  }

  /** The least that was allocated with malloc since the last call; Infinity without a sample. */
  mallocMiB(member: string): number {
    const written = readFileSync(this.envOf(member).CONCLAVE_PROBE_MALLOC!, "utf8");
    const lines = written.split("\n").slice(0, -1);
    const recent = lines.slice(this.#linesRead.get(member));
    this.#linesRead.set(member, lines.length);
    return Math.min(...recent.map(Number)) / MIB;
  }
}
