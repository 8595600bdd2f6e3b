import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("caller.mjs", import.meta.url));

/** A process that runs lock cycles on request. */
export class CallerProcess implements Disposable {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  /**
   * @param node the command that starts Node
   * @param root a checkout in which the SDK has been built
   */
  constructor([file = "", ...flags]: readonly string[], root: string, endpoint: string) {
    const args = [...flags, PROGRAM, join(root, "packages/client/dist/index.js"), endpoint];
    const child = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  get pid(): number {
    return this.#child.pid!;
  }

  async run(tasks: number, rounds: number): Promise<void> {
    this.#child.stdin!.write(`${tasks} ${rounds}\n`);
    const { done } = await this.#lines.next();
    if (done) throw new Error("the process that runs the lock cycles has exited");
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
