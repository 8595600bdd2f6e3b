// @module-tag shards
// @module-tag docs
// @module-tag needs/node
// @module-tag needs/servers

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startPostgres } from "../../test/support/postgres-process.ts";
import { runCommand } from "../../test/support/run-command.ts";
import { builtClient, conclaveServer, missingOf, postgresql } from "../../test/support/tools.ts";

const missing = missingOf([builtClient, conclaveServer, postgresql]);

test.skipIf(missing !== "")(
  `PostgreSQL refuses the late write of a paused owner, and has every entry once${missing}`,
  async () => {
    await using postgres = await startPostgres();
    const env = { ...process.env, CONCLAVE_ENDPOINTS: "", DATABASE_URL: postgres.url };
    const main = join(import.meta.dirname, "main.mjs");
    const options = { env, timeoutMs: 120_000 };
    const { code, stdout, stderr } = await runCommand(process.execPath, [main], options);
    const readme = await readFile(join(import.meta.dirname, "README.md"), "utf8");
    const [, shown] = /```text\n(.*?)```/s.exec(readme) ?? [];
    expect({ code, stdout }, stderr).toEqual({ code: 0, stdout: shown });
  },
  240_000,
);
