// @module-tag shutdown
// @module-tag needs/processes

import { join } from "node:path";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { RunningCommand } from "../../support/run-command.ts";

const program = join(import.meta.dirname, "closed-program.ts");

describeEachServer(
  "a process whose callbacks outlast its client",
  (server) => {
    const clients = clientsOf(server);

    async function run(scenario: string) {
      const args = [program, server.deployment.endpoints[0]!, clients.namespace, scenario];
      await using command = new RunningCommand(process.execPath, args);
      return await command.result(40_000);
    }

    test("exits if they wait for nothing, although their holds would last for 5 minutes", async () => {
      const { code, stdout, stderr } = await run("hangEverywhere");
      expect([code, stdout], stderr).toEqual([0, "closed\n"]);
    });

    test("stays for the calls of a job, and for its record", async () => {
      const { code, stderr } = await run("finishJob");
      expect(code, stderr).toBe(0);
      const client = await clients.connect();
      expect((await client.kv.get("b"))?.text).toBe("written");
      const counts = await client.queue("queue").counts();
      expect(counts).toEqual({ waiting: 0, delayed: 0, running: 0, dead: 0 });
    });

    test("names the section that it cuts, although it exits right after close", async () => {
      expect((await run("exitAtOnce")).stderr).toMatch(/CONCLAVE_SHUTDOWN.*the lock "import"/);
    });
  },
  { sizes: [1] },
);
