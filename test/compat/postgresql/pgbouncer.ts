import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../../support/free-ports.ts";
import { unprivilegedUser } from "../../support/postgres-process.ts";
import { pgbouncer } from "../../support/tools.ts";

/** PgBouncer in transaction mode, in front of one database. Consecutive transactions use different connections to it. */
export async function startPgBouncer(
  target: string,
): Promise<AsyncDisposable & { readonly url: string }> {
  const { hostname, port: targetPort, username, pathname } = new URL(target);
  const [port = 0] = await freePorts(1);
  const cwd = await mkdtemp(join(tmpdir(), "pgbouncer-"));
  await chmod(cwd, 0o755);
  const settings = [
    "[databases]",
    `pooled = host=${hostname} port=${targetPort} user=${username} dbname=${pathname.slice(1)}`,
    "[pgbouncer]",
    "listen_addr = 127.0.0.1",
    `listen_port = ${port}`,
    "unix_socket_dir =",
    "auth_type = any",
    "pool_mode = transaction",
    "default_pool_size = 3",
    "server_round_robin = 1",
  ];
  await writeFile(join(cwd, "pgbouncer.ini"), `${settings.join("\n")}\n`, { mode: 0o644 });
  const child = spawn(pgbouncer.path, ["pgbouncer.ini"], {
    ...unprivilegedUser(),
    cwd,
    stdio: ["ignore", "ignore", "pipe"],
  });
  const stop = () => child.kill("SIGKILL");
  process.once("exit", stop);
  const exited = once(child, "exit");
  await new Promise<void>((resolve, reject) => {
    let log = "";
    child.stderr.on("data", (text) => {
      log = (log + text).slice(-4_096);
      if (log.includes("process up")) resolve();
    });
    exited.then(() => reject(new Error(`PgBouncer exited\n${log}`)), reject);
  });
  return {
    url: `postgresql://${username}@127.0.0.1:${port}/pooled`,
    async [Symbol.asyncDispose]() {
      process.off("exit", stop);
      stop();
      await exited;
      await rm(cwd, { recursive: true, force: true });
    },
  };
}
