// @module-tag http
// @module-tag cli
// @module-tag needs/servers

import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { runCommand } from "../../support/run-command.ts";
import { curl } from "../../support/tools.ts";

const script = fileURLToPath(new URL("curl.sh", import.meta.url));

describeEachServer(
  "curl",
  (server) => {
    test("a shell script locks, watches and reads errors", async () => {
      const { endpoint } = server.deployment.nextMember();
      const { code, stderr } = await runCommand("bash", [script, endpoint, server.prefix("curl")]);
      expect(code, stderr).toBe(0);
    });
  },
  { needs: [curl], sizes: [1] },
);
