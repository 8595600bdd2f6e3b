// @module-tag shutdown
// @module-tag cli
// @module-tag needs/processes

import { statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Client, connect } from "@conclave/client";
import { type RunningServer, startServer } from "@conclave/server";
import { afterAll, beforeAll, describe, test } from "vitest";
import { isAlive, quoted, Started, TEST_MS, until } from "../../support/started-process.ts";
import { conclaveServer, missingOf, mountNamespaces, script } from "../../support/tools.ts";

const missing = missingOf([conclaveServer, script, mountNamespaces]);
const MACOS = fileURLToPath(new URL("../../support/platforms/macos.sh", import.meta.url));

/** Only SIGKILL ends it. */
const WORKER = quoted(["sh", "-c", 'trap "" TERM INT HUP; echo "worker $$."; exec sleep 600']);
/** Scripts that start a worker. A subshell leaves it without a parent. */
const SCRIPTS = {
  "a grandchild": `(${WORKER}; :) &`,
  "an orphan": `(${WORKER} &);`,
  "a child in another process group": `timeout 600 ${WORKER} &`,
  "a child in another session": `setsid ${WORKER} &`,
  "a daemon": `(setsid ${WORKER} &);`,
  "an orphan without environment": `(env -i ${WORKER} &);`,
};
/** Prints the number of signals so far, and exits a second after the first. */
const COUNTER = `let count = 0;
process.on("SIGTERM", () => {
  console.log("SIGTERM " + ++count);
  setTimeout(process.exit, 1_000);
});
setTimeout(() => {}, 600_000);
console.log("worker " + process.pid + ".");`;
const TERMINATED = "was lost: deleted; the command was terminated";

let server: RunningServer;
let client: Client;
let count = 0;

interface Setting {
  readonly launcher: readonly string[];
  readonly hasTerminal: boolean;
}

/** Runs `conclave ARGS`, and waits for the worker that it starts. */
async function started({ launcher, hasTerminal }: Setting, args: readonly string[]) {
  const env = { ETCDCTL_ENDPOINTS: server.clientUrls.join() };
  const conclave = new Started([...launcher, conclaveServer.path, ...args], { hasTerminal, env });
  const worker = Number((await conclave.printed(/worker (\d+)\./))[1]);
  const pid = Number((await conclave.printed(/conclave (\d+)\./))[1]);
  return {
    conclave,
    pid,
    worker,
    text: () => conclave.output + conclave.errors,
    async [Symbol.asyncDispose]() {
      if (isAlive(worker)) process.kill(worker, "SIGKILL");
      await conclave[Symbol.asyncDispose]();
    },
  };
}

const holding = (setting: Setting, kind: keyof typeof SCRIPTS) =>
  holdingScript(setting, SCRIPTS[kind], "500ms");

/** A script that runs a command under a second lock. */
const nested = (...command: readonly string[]) =>
  `${quoted([conclaveServer.path, "lock", "--ttl", "10m", `inner${++count}`, "--", ...command])} &`;

async function holdingScript(setting: Setting, start: string, grace: string) {
  const name = `job${++count}`;
  const line = `${start} echo "conclave $PPID."; sleep 600; :`;
  const args = ["lock", "--ttl", "10m", "--grace", grace, name, "--", "sh", "-c", line];
  const lose = () => client.kv.deleteAll({ prefix: `${name}/` });
  return Object.assign(await started(setting, args), { lose });
}

describe.skipIf(missing !== "")(
  `the processes of a command${missing}`,
  { timeout: TEST_MS },
  () => {
    beforeAll(async () => {
      server = await startServer({
        dataDirectory: { inMemory: true },
        listenClientUrls: ["http://127.0.0.1:0"],
        listenPeerUrls: ["http://127.0.0.1:0"],
        logLevel: "error",
      });
      client = await connect(server.clientUrls, { timeout: "1m" });
    });

    afterAll(async () => {
      await client.close();
      await server.close();
    });

    test("a command that SIGKILL cannot reach is named, and conclave exits", async ({ expect }) => {
      // Without this capability, root cannot signal the processes of other users.
      const launcher = ["setpriv", "--bounding-set", "-kill"];
      const line = `echo "conclave $PPID. worker $$."; exec setpriv --reuid 65534 sleep 600`;
      const args = ["lock", "--ttl", "10m", "--grace", "500ms", "other", "--", "sh", "-c", line];
      await using holder = await started({ launcher, hasTerminal: false }, args);
      await until(() => expect(statSync(`/proc/${holder.worker}`).uid).toBe(65534));
      await client.kv.deleteAll({ prefix: "other/" });
      await until(() => expect(holder.conclave.child.exitCode).toBe(76));
      await until(() => expect(holder.text()).toContain(`running: pid ${holder.worker}\n`));
    });

    test("a command that /proc hides is not reported as terminated", async ({ expect }) => {
      const hide = "mount -t proc -o hidepid=2,gid=65533 proc /proc";
      const start = `${hide} && exec setpriv --bounding-set -sys_ptrace "$@"`;
      const launcher = ["unshare", "--mount", "sh", "-c", start, "sh"];
      const line = `echo "conclave $PPID. worker $$."; exec setpriv --reuid 65534 sleep 600`;
      const args = ["lock", "--ttl", "10m", "--grace", "500ms", "hidden", "--", "sh", "-c", line];
      await using holder = await started({ launcher, hasTerminal: false }, args);
      await until(() => expect(statSync(`/proc/${holder.worker}`).uid).toBe(65534));
      await client.kv.deleteAll({ prefix: "hidden/" });
      await until(() => expect(holder.text()).toMatch(/was lost.*\n/));
      expect(holder.text()).toContain(`running: pid ${holder.worker}\n`);
    });

    test.for([
      ["a child in another session", () => `setsid ${quoted([process.execPath, "-e", COUNTER])} &`],
      ["the command of a nested conclave", () => nested(process.execPath, "-e", COUNTER)],
    ] as const)("after a lost lock, %s receives one SIGTERM", async ([, start], { expect }) => {
      await using holder = await holdingScript({ launcher: [], hasTerminal: false }, start(), "1m");
      await holder.lose();
      await until(() => expect(holder.text()).toContain(TERMINATED));
      expect(holder.text().match(/SIGTERM \d+/g)).toEqual(["SIGTERM 1"]);
    });

    describe.each([
      { where: "on Linux without a terminal", launcher: [], hasTerminal: false },
      { where: "on Linux on a terminal", launcher: [], hasTerminal: true },
      {
        where: "on an imitation of macOS without a terminal",
        launcher: [MACOS],
        hasTerminal: false,
      },
      { where: "on an imitation of macOS on a terminal", launcher: [MACOS], hasTerminal: true },
    ])("$where", (setting) => {
      const TREE = [
        "a grandchild",
        "an orphan",
        "a child in another process group",
        "a child in another session",
      ] as const;

      test.concurrent.for(TREE)("a lost lock ends %s", async (kind, { expect }) => {
        await using holder = await holding(setting, kind);
        await holder.lose();
        await until(() => expect(holder.text()).toContain(TERMINATED));
        expect([isAlive(holder.worker), await holder.conclave.status]).toEqual([false, 76]);
        const isWarned = /warning: .* may keep running.*worker/s.test(holder.conclave.output);
        expect(isWarned).toBe(setting.hasTerminal && setting.launcher.length > 0);
        expect(holder.conclave.errors).not.toContain("warning");
      });

      test.concurrent("an orphan is killed after conclave", async ({ expect }) => {
        await using holder = await holding(setting, "an orphan");
        process.kill(holder.pid, "SIGKILL");
        await until(() => expect(isAlive(holder.worker)).toBe(false));
      });

      test.concurrent("an orphan under a nested conclave is killed too", async ({ expect }) => {
        const inner = nested("sh", "-c", `${SCRIPTS["an orphan"]} sleep 600; :`);
        await using holder = await holdingScript(setting, inner, "500ms");
        await holder.lose();
        await until(() => expect(holder.text()).toContain(TERMINATED));
        expect(isAlive(holder.worker)).toBe(false);
      });

      test.concurrent.for([
        "a daemon",
        ...(setting.hasTerminal ? ["an orphan without environment" as const] : []),
      ] as const)("%s is named if it outlives the lock", async (kind, { expect }) => {
        await using holder = await holding(setting, kind);
        await holder.lose();
        await until(() => expect(holder.text()).toMatch(/was lost.*\n/s));
        expect(holder.text()).toMatch(new RegExp(`may still be running: pid ${holder.worker}\\s`));
        expect(isAlive(holder.worker)).toBe(true);
      });

      test.concurrent("SIGTERM spares a child in another session", async ({ expect }) => {
        await using holder = await holding(setting, "a child in another session");
        process.kill(holder.pid, "SIGTERM");
        await until(() => expect(isAlive(holder.pid)).toBe(false));
        expect(isAlive(holder.worker)).toBe(true);
      });

      test.concurrent("SIGTERM ends a child in another process group", async ({ expect }) => {
        await using holder = await holding(setting, "a child in another process group");
        process.kill(holder.pid, "SIGTERM");
        expect([await holder.conclave.status, isAlive(holder.worker)]).toEqual([143, false]);
      });

      test.concurrent("a health check that times out is killed with its descendants", async ({
        expect,
      }) => {
        const key = `check${++count}`;
        const put = `${quoted([conclaveServer.path])} put ${key} $$`;
        const check = `timeout 600 sh -c ${quoted([`${put}; exec sleep 600`])}; :`;
        const limits = ["--check-timeout", "10", "--check-interval", "10m"];
        const args = ["register", key, "127.0.0.1:80", "--check-command", check, ...limits];
        await using _ = new Started([...setting.launcher, conclaveServer.path, ...args], {
          hasTerminal: setting.hasTerminal,
          env: { ETCDCTL_ENDPOINTS: server.clientUrls.join() },
        });
        await until(async () => expect(await client.kv.get(key)).not.toBeNull());
        const worker = Number((await client.kv.get(key))?.text);
        await until(() => expect(isAlive(worker)).toBe(false));
      });
    });
  },
);
