import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const SOURCE = fileURLToPath(new URL("faulty-io.c", import.meta.url));

/** Compiles the library for {@link FaultyIo}. Returns its path, or null if there is no C compiler. */
export function compileFaultyIo(): string | null {
  const library = join(mkdtempSync(join(tmpdir(), "faulty-io-")), "faulty-io.so");
  const args = ["-shared", "-fPIC", "-O1", "-o", library, SOURCE, "-ldl"];
  return spawnSync("gcc", args, { timeout: 60_000 }).status === 0 ? library : null;
}

/** Controls faults in the log writes of one process. */
export class FaultyIo {
  readonly env: Readonly<Record<string, string>>;
  readonly #control: string;

  constructor(library: string, control: string) {
    this.#control = control;
    this.env = { LD_PRELOAD: library, FAULTY_IO_CONTROL: control };
  }

  /** Every write and sync of the log fails from now on. */
  fail(): void {
    writeFileSync(this.#control, "eio");
  }

  /** Delays every later write and sync of the log. */
  delay(ms: number): void {
    writeFileSync(this.#control, `delay ${ms}`);
  }

  heal(): void {
    rmSync(this.#control, { force: true });
  }
}
