// @module-tag fencing
// @module-tag docs
// @module-tag needs/cores

import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksIn } from "../../docs/examples.ts";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Database, failureOf } from "./database.ts";

const missing = missingOf([postgresql]);
const statementWith = (text: string): string =>
  blocksIn("docs/troubleshooting.md", "sql").find((block) => block.includes(text))!;

describe.skipIf(missing !== "")(`a successor that hangs in presentFence${missing}`, () => {
  const database = new Database();

  test.each([
    { name: "a cursor", read: { text: "SELECT generate_series(1, 1000)", rows: 100 } },
    {
      name: "a large result",
      read: { text: "SELECT repeat('x', 1000) FROM generate_series(1, 100000)" },
    },
  ])(
    "is freed by the manual's statements from a holder that is paused in $name",
    async ({ name, read }) => {
      const [operator, bystander] = [await database.connect(), await database.connect()];
      await bystander.begin("READ COMMITTED", "another name", 1);
      const previous = new pg.Client({
        connectionString: database.url,
        idle_in_transaction_session_timeout: 2_000,
      });
      await previous.on("error", () => {}).connect();
      const { stream } = previous.connection;
      onTestFinished(() => void stream.destroy());
      await previous.query(`BEGIN; SELECT conclave_fencing.present('${name}', 7)`);
      const [{ pid }] = (await previous.query("SELECT pg_backend_pid() AS pid")).rows;
      stream.pause(); // to the server, the same as a paused process
      previous.query(read).catch(() => {});

      const successors = [await database.connect(), await database.connect()];
      const presenting = failureOf(Promise.all(successors.map((each) => each.present(name, 8))));
      await operator.query("SELECT pg_sleep(2.5)"); // longer than the timeout
      await database.untilWaiting(2);

      const blockers = async () => (await operator.query(statementWith("pg_blocking_pids"))).rows;
      await expect.poll(blockers, { timeout: 30_000 }).toMatchObject([{ pid }]);
      await operator.query(statementWith("pg_terminate_backend").replace("12345", pid));
      expect(await presenting).toBeNull();
    },
  );
});
