// @module-tag http
// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ALLOWED_PREFIX, AuthServer, PASSWORD, USER } from "../support/auth-server.ts";
import { describeEachServer } from "../support/each-server.ts";
import { runCommand } from "../support/run-command.ts";
import { curl } from "../support/tools.ts";
import { EXAMPLE_ADDRESS } from "./examples.ts";

const guide = readFileSync(new URL("../../docs/guides/http.md", import.meta.url), "utf8");
const lines = [...guide.matchAll(/```sh\n([\s\S]*?)```/g)].flatMap(([, block]) =>
  block!.trimEnd().split("\n"),
);
const address = EXAMPLE_ADDRESS.replace("127.0.0.1", "localhost");

describeEachServer(
  "the HTTP guide",
  (server) => {
    test("the commands, run in order, print the output in their comments", async () => {
      expect(lines.length).toBeGreaterThan(5);
      for (const line of lines) {
        const [command = "", claim] = line.split("  # ");
        const script = command.replaceAll(address, server.deployment.endpoints[0]!);
        const { stdout } = await runCommand("bash", ["-c", script.replace("curl", "curl -s")]);
        expect(stdout.trimEnd(), line).toBe(claim);
      }
    });

    test("the shell script's lock excludes others, and is released when the script exits", async () => {
      const [, recipe = ""] = /```bash\n([\s\S]*?)```/.exec(guide)!;
      const [endpoint = ""] = server.deployment.endpoints;
      const status = `curl -s -o /dev/null -w '%{http_code}' -X PUT -d x -H 'If-None-Match: *' ${endpoint}/v3/text/keys/lock/report`;
      const script = recipe.replaceAll(`http://${address}`, endpoint) + status;
      const held = await runCommand("bash", ["-c", script]);
      expect(held.stdout).toBe("the lock is held\n412");
      expect((await runCommand("bash", ["-c", status])).stdout).toBe("200");
    });

    test("the shell script's lock works with authentication, and reports why it was refused", async () => {
      await using users = await AuthServer.start("conclave", { tokens: "simple" });
      const [, recipe = ""] = /```bash\n([\s\S]*?)```/.exec(guide)!;
      const script = recipe.replaceAll(`http://${address}`, users.endpoints[0]!);
      const run = (text: string) => runCommand("bash", ["-c", text]);
      expect(await run(script)).toMatchObject({
        stderr: expect.stringMatching(/^no lock: .*user/),
      });
      const signedIn = script.replace("user= ", `user=${USER}:${PASSWORD} `);
      expect(await run(signedIn)).toMatchObject({
        stderr: expect.stringMatching(/^no lock: status 403 for lock\/report/),
      });
      const allowed = signedIn.replace("key=", `key=${ALLOWED_PREFIX}`);
      expect(await run(allowed)).toMatchObject({ stdout: "the lock is held\n" });
    });
  },
  { kinds: ["conclave"], sizes: [1], needs: [curl], hasOwnServer: true },
);
