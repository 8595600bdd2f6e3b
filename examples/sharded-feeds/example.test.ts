import { spawn } from "node:child_process";
import { once } from "node:events";
import { chown, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../test/support/free-ports.ts";
import { postgresqlUser } from "../../test/support/patroni.ts";
import { runCommand } from "../../test/support/run-command.ts";
import { builtClient, conclaveServer, missingOf, postgresql } from "../../test/support/tools.ts";

/** Starts a PostgreSQL server for the running test. @returns its URL */
async function startPostgresql(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "postgresql-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  if (postgresqlUser !== null) await chown(directory, postgresqlUser.uid, postgresqlUser.gid);
  const program = (name: string) => join(dirname(postgresql.path), name);
  const options = { ...postgresqlUser, cwd: directory, stdio: "ignore" } as const;
  const init = ["-D", directory, "-U", "postgres", "-A", "trust", "--no-sync", "--no-locale"];
  expect(await once(spawn(program("initdb"), init, options), "exit")).toEqual([0, null]);
  const port = String((await freePorts(1))[0]);
  const args = ["-D", directory, "-h", "127.0.0.1", "-p", port, "-k", directory, "-F"];
  const server = spawn(postgresql.path, args, options);
  const exited = once(server, "exit");
  onTestFinished(async () => {
    server.kill("SIGQUIT");
    await exited;
  });
  const status = () => runCommand(program("pg_isready"), ["-h", "127.0.0.1", "-p", port]);
  await expect.poll(status, { timeout: 60_000 }).toMatchObject({ code: 0 });
  return `postgres://postgres@127.0.0.1:${port}/postgres`;
}

const missing = missingOf([builtClient, conclaveServer, postgresql]);

test.skipIf(missing !== "")(
  `PostgreSQL refuses the late write of a paused owner, and has every entry once${missing}`,
  async () => {
    const env = { ...process.env, CONCLAVE_ENDPOINTS: "", DATABASE_URL: await startPostgresql() };
    const main = join(import.meta.dirname, "main.mjs");
    const options = { env, timeoutMs: 120_000 };
    const { code, stdout, stderr } = await runCommand(process.execPath, [main], options);
    const readme = await readFile(join(import.meta.dirname, "README.md"), "utf8");
    const [, shown] = /```text\n(.*?)```/s.exec(readme) ?? [];
    expect({ code, stdout }, stderr).toEqual({ code: 0, stdout: shown });
  },
  240_000,
);
