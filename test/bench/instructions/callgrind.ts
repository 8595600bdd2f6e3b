import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { eventually } from "../../support/eventually.ts";
import { valgrind } from "../../support/tools.ts";
import { instructionsByFunction } from "./profile.ts";

const PROBE = fileURLToPath(new URL("probe.mjs", import.meta.url));
const PROBE_TIMEOUT_MS = 120_000;

/** Functions that run too rarely to be spread evenly over the samples. None calls another. */
const UNCOUNTED = [
  // Optimizing one function can take as many instructions as hundreds of cycles.
  "v8::internal::Compiler::CompileOptimized*",
  // A member writes one batch for thousands of cycles. Filling the batch is counted.
  "leveldb::DBImpl::Write(*",
  "leveldb::DBImpl::BackgroundCompaction*",
];

/** The work of all threads of a process in user mode, except for that of {@link UNCOUNTED}. */
export interface Work {
  readonly instructions: number;
  /** On V8's heap, so without the contents of large buffers. */
  readonly allocatedBytes: number;
  readonly instructionsByFunction: ReadonlyMap<string, number>;
}

interface Sample {
  /** Callgrind's output. */
  readonly counts: string;
  readonly instructions: number;
  readonly allocatedBytes: number;
}

/** Counts the work of one Node process in consecutive samples, with Valgrind's Callgrind. */
export class WorkCounter {
  readonly #directory: string;
  readonly #samples: Sample[] = [];

  /** @param directory for the files of this process alone */
  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true });
  }

  /** Takes the place of `node` in the command of the process. */
  get node(): string[] {
    return [
      ...["env", `CONCLAVE_PROBE=${this.#directory}`],
      ...[valgrind.path, "--quiet", "--tool=callgrind", "--smc-check=all-non-file"],
      // The warm-up is several times as fast without instrumentation.
      ...["--instr-atstart=no", `--vgdb-prefix=${join(this.#directory, "vgdb")}`],
      ...["--dump-instr=yes", "--dump-line=no", "--compress-pos=no", "--compress-strings=no"],
      ...[...UNCOUNTED.map((name) => `--toggle-collect=${name}`), "--collect-atstart=yes"],
      `--callgrind-out-file=${join(this.#directory, "counts")}`,
      ...[process.execPath, "--predictable", "--expose-gc", "--import", PROBE],
      // These give names to compiled JavaScript, and to V8's built-in functions.
      ...["--perf-basic-prof", "--no-short-builtin-calls"],
      ...[`--logfile=${join(this.#directory, "v8.log")}`, "--no-logfile-per-isolate"],
    ];
  }

  async start(pid: number): Promise<void> {
    await this.#askProbe(pid, 0);
    await this.#askCallgrind(pid, "instrumentation", "on");
  }

  /** Ends a sample, and starts the next. */
  async takeSample(pid: number): Promise<void> {
    const nth = this.#samples.length + 1;
    await this.#askCallgrind(pid, "dump");
    const allocatedBytes = await this.#askProbe(pid, nth);
    const counts = readFileSync(join(this.#directory, `counts.${nth}`), "utf8");
    const instructions = Number(/^totals: (\d+)$/m.exec(counts)?.[1]);
    this.#samples.push({ counts, instructions, allocatedBytes });
  }

  /** The lowest of each figure. A deoptimization or a full collection raises it by up to a half. */
  finish(pid: number): Work {
    const sorted = this.#samples.toSorted((a, b) => a.instructions - b.instructions);
    const { counts, instructions } = sorted[0]!;
    const allocatedBytes = Math.min(...sorted.map((sample) => sample.allocatedBytes));
    const namesPath = `/tmp/perf-${pid}.map`; // V8 chooses this path
    const byFunction = instructionsByFunction(counts, readFileSync(namesPath, "utf8"));
    rmSync(namesPath);
    return { instructions, allocatedBytes, instructionsByFunction: byFunction };
  }

  async #askCallgrind(pid: number, ...command: string[]): Promise<void> {
    const place = [`--vgdb-prefix=${join(this.#directory, "vgdb")}`, `--pid=${pid}`];
    await promisify(execFile)("vgdb", [...place, ...command]);
  }

  async #askProbe(pid: number, nth: number): Promise<number> {
    const path = join(this.#directory, `allocated.${nth}`);
    process.kill(pid, "SIGUSR2");
    return eventually(() => Number(readFileSync(path, "utf8")), PROBE_TIMEOUT_MS);
  }
}
