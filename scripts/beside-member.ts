/**
 * `node scripts/beside-member.ts`: runs `npm start`, and then `npm test` while the member is still
 * running, as a reader of the README does. Only the ports differ, because the defaults may be in
 * use.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CommandFailed, main, root, runNpm } from "./commands.ts";

const DATA = join(root, "conclave.data");
const FREE_PORTS = ["client", "peer"].map((side) => `--listen-${side}-urls=http://127.0.0.1:0`);

async function runTests() {
  process.exitCode = (await runNpm("npm", ["test", "--silent"])).code;
}

await main(async () => {
  // That is the developer's own member, whose data must not change.
  if (existsSync(DATA)) return runTests();

  const member = spawn("npm", ["start", "--silent", "--", ...FREE_PORTS], {
    cwd: root,
    stdio: ["ignore", "inherit", "pipe"],
  });
  const closed = once(member, "close");
  let log = "";
  const ready = new Promise((resolve) => {
    member.stderr.on("data", (chunk) => {
      log += chunk;
      if (log.includes("ready to serve clients")) resolve(undefined);
    });
  });
  const checkRunning = () => {
    const status = member.exitCode ?? member.signalCode;
    if (status !== null) throw new CommandFailed(`failed: npm start ended with ${status}`, log);
  };
  try {
    await Promise.race([ready, closed]);
    checkRunning();
    await runTests();
    checkRunning();
  } finally {
    member.kill();
    await closed;
    rmSync(DATA, { recursive: true, force: true });
  }
});
