// @module-tag leases
// @module-tag compatibility
// @module-tag needs/processes

import { beforeAll, expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { buildGoProgram, goWithEtcd } from "../../support/go-program.ts";
import { runCommand } from "../../support/run-command.ts";

// Each renewal opens a stream and resets it after the response. A server that treats this as a rapid-reset attack would also drop the client's
// watches.
describeEachServer(
  "single renewals of a lease by etcd's Go client",
  (server) => {
    let program = "";
    beforeAll(() => {
      program = buildGoProgram("compat/interop/go-renewals", "go-renewals");
    }, 240_000);

    test("do not cause the server to close the connection, even at full speed", async () => {
      const endpoint = server.deployment.endpoints[0]!;
      const { code, stdout, stderr } = await runCommand(program, [endpoint, "1000"]);
      expect(stderr).toBe("");
      expect(code).toBe(0);
      expect(stdout.trim()).toBe("1");
    }, 60_000);
  },
  { sizes: [1], needs: [goWithEtcd] },
);
