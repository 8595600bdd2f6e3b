import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chown, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { freePorts } from "./free-ports.ts";
import { postgresql } from "./tools.ts";

export interface PostgresProcess extends AsyncDisposable {
  readonly url: string;
  readonly pid: number;
  /** Stops the server as in a crash, and starts it again after `meanwhile`. */
  restart(meanwhile: () => Promise<unknown>): Promise<void>;
}

/** PostgreSQL refuses to run as root. */
export function unprivilegedUser(): { readonly uid?: number; readonly gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const idOf = (flag: string) => Number(execFileSync("id", [flag, "postgres"]));
  return { uid: idOf("-u"), gid: idOf("-g") };
}

/** A new PostgreSQL cluster on loopback that trusts the user `postgres`. */
export async function startPostgres(): Promise<PostgresProcess> {
  const user = unprivilegedUser();
  const cwd = await mkdtemp(join(tmpdir(), "postgres-"));
  if (user.uid !== undefined) await chown(cwd, user.uid, user.gid!);
  const initdb = join(dirname(postgresql.path), "initdb");
  const initArgs = ["-D", cwd, "-U", "postgres", "-A", "trust", "--no-sync", "--no-locale"];
  execFileSync(initdb, initArgs, { ...user, cwd, stdio: "pipe" });
  const [port = 0] = await freePorts(1);
  let server = await startServer(cwd, port);
  return {
    url: `postgresql://postgres@127.0.0.1:${port}/postgres`,
    get pid() {
      return server.pid;
    },
    async restart(meanwhile) {
      await server.stop();
      await meanwhile();
      server = await startServer(cwd, port);
    },
    async [Symbol.asyncDispose]() {
      await server.stop();
      await rm(cwd, { recursive: true, force: true });
    },
  };
}

async function startServer(
  cwd: string,
  port: number,
): Promise<{ pid: number; stop(): Promise<void> }> {
  const user = unprivilegedUser();
  const args = ["-D", cwd, "-h", "127.0.0.1", "-p", `${port}`, "-k", ""];
  const child = spawn(postgresql.path, args, { ...user, cwd, stdio: ["ignore", "ignore", "pipe"] });
  const stop = () => child.kill("SIGQUIT");
  process.once("exit", stop);
  const exited = once(child, "exit");
  await new Promise<void>((resolve, reject) => {
    let log = "";
    child.stderr.on("data", (text) => {
      log = (log + text).slice(-4_096);
      if (log.includes("ready to accept connections")) resolve();
    });
    exited.then(() => reject(new Error(`PostgreSQL exited\n${log}`)), reject);
  });
  return {
    pid: child.pid!,
    async stop() {
      process.off("exit", stop);
      stop();
      await exited;
    },
  };
}
