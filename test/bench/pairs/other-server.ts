import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../../support/free-ports.ts";
import { residentBytesOf } from "../../support/member-process.ts";
import { RunningCommand } from "../../support/run-command.ts";
import type { Servers } from "../servers/cost.ts";
import type { Keep } from "./section.ts";

/** Starts a server on a free port, with a data directory on disk. */
export async function startOther(
  keep: Keep,
  commandFor: (port: number, directory: string) => readonly string[],
): Promise<Servers> {
  const directory = keep(await mkdtempDisposable(join(tmpdir(), "bench-")));
  const [port = 0] = await freePorts(1);
  const [program = "", ...args] = commandFor(port, directory.path);
  const server = keep(new RunningCommand(program, args));
  const kill = (): void => server.kill("SIGKILL");
  process.once("exit", kill);
  keep({ [Symbol.asyncDispose]: async () => void process.off("exit", kill) });
  const { pid } = server;
  return {
    endpoints: [`127.0.0.1:${port}`],
    members: [{ pid, residentBytes: () => residentBytesOf(pid) }],
  };
}
