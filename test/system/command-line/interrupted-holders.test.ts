// @module-tag shutdown
// @module-tag locks
// @module-tag cli
// @module-tag needs/processes

import { openSync } from "node:fs";
import { mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect } from "@conclave/client";
import { type RunningServer, startServer } from "@conclave/server";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  CTRL_C,
  isAlive,
  missing,
  quoted,
  Started,
  type StartOptions,
  TEST_MS,
  until,
} from "../../support/started-process.ts";
import { conclaveServer } from "../../support/tools.ts";

/** Ignores every signal that can be ignored, so only SIGKILL ends it. */
const WORKER = `trap "" TERM INT HUP QUIT USR1 USR2; echo "worker $$."; exec sleep 600`;

/** A script that starts a worker and waits for it. `prefix` runs the worker. */
const scriptWith = (prefix: string): string =>
  `trap "echo forwarded" USR1; echo "conclave $PPID."; ${prefix} sh -c '${WORKER}' & while :; do wait; done`;

let server: RunningServer;
let client: Client;
let count = 0;

/** The keys of the holder and the waiters of a lock, an election or a job. */
async function entriesOf(name: string) {
  const { items } = await client.kv.getAll({ prefix: "" });
  return items.filter(({ keyText, leaseId }) => leaseId !== 0n && keyText.includes(`${name}/`));
}

/** A holder whose command is running. With the default TTL, its lock cannot expire in a test. */
async function holding(
  runner: string,
  options: StartOptions & {
    readonly ttl?: string;
    readonly prefix?: string;
    readonly isNohup?: true;
  },
) {
  const name = `job${++count}`;
  const { ttl = "10m", prefix = "" } = options;
  const words = [
    ...[conclaveServer.path, runner, "--endpoints", server.clientUrls.join(), "--ttl", ttl],
    ...["--grace", "500ms", name, "--", "sh", "-c", scriptWith(prefix)],
  ];
  const started = new Started(
    options.isNohup ? ["sh", "-c", `nohup ${quoted(words)} | cat`] : words,
    options,
  );
  const pid = Number((await started.printed(/conclave (\d+)\./))[1]);
  const worker = Number((await started.printed(/worker (\d+)\./))[1]);
  /** Resolves when `conclave` has handled the signals sent so far, and the script is still running. */
  const roundTrip = async (): Promise<void> => {
    started.output = "";
    process.kill(pid, "SIGUSR1");
    await started.printed(/forwarded/);
  };
  await roundTrip();
  const entries = () => entriesOf(name);
  expect(await entries()).not.toEqual([]);
  return {
    started,
    pid,
    roundTrip,
    entries,
    isWorking: () => isAlive(worker),
    async [Symbol.asyncDispose]() {
      for (const each of [pid, worker]) if (isAlive(each)) process.kill(each, "SIGKILL");
      await started[Symbol.asyncDispose]();
    },
  };
}

describe.skipIf(missing !== "")(
  `a command does not outlive its lock${missing}`,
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

    const RUNNERS = ["lock", "elect", "run-once"];
    const SETTINGS = RUNNERS.flatMap((runner) => [
      { runner, hasTerminal: false, where: "without a terminal" },
      { runner, hasTerminal: true, where: "on a terminal" },
    ]);

    describe.concurrent.each(SETTINGS)("$runner $where", ({ runner, hasTerminal }) => {
      // `timeout` moves the worker into another process group.
      test.for([
        { way: "SIGKILL", prefix: "", isGroup: false },
        { way: "SIGKILL to its process group", prefix: "timeout 600", isGroup: true },
      ])(
        "after $way the worker is killed before the lock expires",
        async ({ prefix, isGroup }, { expect }) => {
          await using holder = await holding(runner, { hasTerminal, prefix });
          process.kill(isGroup ? -holder.pid : holder.pid, "SIGKILL");
          await until(() => expect(holder.isWorking()).toBe(false));
          expect(await holder.entries()).not.toEqual([]);
        },
      );

      test.for([
        { signal: "SIGTERM", status: 143 },
        { signal: "SIGHUP", status: 129 },
        { signal: "SIGUSR2", status: 140 },
      ])(
        "$signal ends the script, and the lock is released after the worker",
        async ({ signal, status }, { expect }) => {
          await using holder = await holding(runner, { hasTerminal });
          process.kill(holder.pid, signal);
          await until(async () => expect(await holder.entries()).toEqual([]));
          expect([holder.isWorking(), await holder.started.status]).toEqual([false, status]);
        },
      );

      test("a lost lock ends the script and its worker", async ({ expect }) => {
        await using holder = await holding(runner, { hasTerminal });
        for (const { leaseId } of await holder.entries()) await client.leases.revoke(leaseId);
        expect([await holder.started.status, holder.isWorking()]).toEqual([76, false]);
      });
    });

    // Killing conclave hangs up its terminal, which ends the script. `timeout` remains as the parent.
    test.concurrent.for([
      { signal: "SIGTERM", prefix: "env -i" },
      { signal: "SIGKILL", prefix: "timeout 600 env -i" },
    ])(
      "on a terminal, $signal also ends a worker whose environment was cleared",
      async ({ signal, prefix }, { expect }) => {
        await using holder = await holding("lock", { hasTerminal: true, prefix });
        process.kill(holder.pid, signal);
        await until(() => expect(holder.isWorking()).toBe(false));
      },
    );

    describe.concurrent.each(RUNNERS)("%s", (runner) => {
      test("the worker is killed while conclave is stopped, and conclave then reports the loss", async ({
        expect,
      }) => {
        await using holder = await holding(runner, { ttl: "10s" });
        holder.started.signalGroup("SIGSTOP");
        await until(() => expect(holder.isWorking()).toBe(false));
        holder.started.signalGroup("SIGCONT");
        expect([await holder.started.status, holder.started.errors]).toEqual([
          76,
          expect.stringContaining("was lost"),
        ]);
        expect(holder.started.errors).not.toContain("session.ttl");
      });

      test.for(["Ctrl-C", "closing the terminal"])(
        "%s releases the lock after the worker",
        async (way, { expect }) => {
          await using holder = await holding(runner, { hasTerminal: true });
          if (way === "Ctrl-C") holder.started.child.stdin?.write(CTRL_C);
          else holder.started.child.kill("SIGKILL");
          await until(async () => expect(await holder.entries()).toEqual([]));
          expect(holder.isWorking()).toBe(false);
          if (way === "Ctrl-C") expect(await holder.started.status).toBe(130);
        },
      );

      test("under nohup, SIGHUP reaches neither conclave nor the script", async ({ expect }) => {
        await using holder = await holding(runner, { isNohup: true });
        process.kill(holder.pid, "SIGHUP");
        await holder.roundTrip();
        process.kill(holder.pid, "SIGTERM");
        await holder.started.status;
        expect([holder.isWorking(), await holder.entries()]).toEqual([false, []]);
      });

      test("a command is killed even if conclave dies in the instant in which it starts", async ({
        expect,
      }) => {
        const script = "kill -KILL $PPID; exec sleep 600";
        const words = [
          runner,
          "--endpoints",
          server.clientUrls.join(),
          `job${++count}`,
          "--",
          "sh",
          "-c",
          script,
        ];
        await using killed = new Started([conclaveServer.path, ...words]);
        // The output closes only when the command has exited too.
        expect(await killed.status).toBe(137);
      });

      test("a command that cannot write its output fails, and conclave with it", async ({
        expect,
      }) => {
        const words = [
          runner,
          "--endpoints",
          server.clientUrls.join(),
          `job${++count}`,
          "--",
          "echo",
          "lost",
        ];
        await using full = new Started([conclaveServer.path, ...words], {
          stdout: openSync("/dev/full", "w"),
        });
        expect(await full.status).toBe(1);
      });
    });

    test("conclave exits with the command's code after its terminal was closed", async () => {
      await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-hangup-"));
      const lock = quoted([
        ...[conclaveServer.path, "lock", "--endpoints", server.clientUrls.join(), `job${++count}`],
        ...["sh", "-c", "echo runs; read line; exit 7"],
      ]);
      const path = join(directory.path, "status");
      const line = `trap "" HUP; ${lock}; echo $? > ${path}`;
      await using terminal = new Started(["sh", "-c", line], { hasTerminal: true });
      await terminal.printed(/runs/);
      terminal.child.kill("SIGKILL");
      await until(async () => expect(await readFile(path, "utf8")).toMatch(/\n/));
      expect(await readFile(path, "utf8")).toBe("7\n");
    });

    test("a command keeps running beyond the TTL, reads from the terminal, and may leave a daemon behind", async () => {
      const name = `job${++count}`;
      const script = `(trap "" HUP; exec sleep 600) >/dev/null 2>&1 & echo "daemon $!."; read line; echo "read $line"`;
      const words = [
        "lock",
        "--endpoints",
        server.clientUrls.join(),
        "--ttl",
        "10",
        name,
        "sh",
        "-c",
        script,
      ];
      await using holder = new Started([conclaveServer.path, ...words], { hasTerminal: true });
      const daemon = Number((await holder.printed(/daemon (\d+)\./))[1]);
      const { leaseId } = await client.leases.grant("11s");
      await until(async () => expect(await client.leases.timeToLive(leaseId)).toBeNull());
      holder.child.stdin?.write("typed\n");
      expect([await holder.status, holder.output]).toEqual([
        0,
        expect.stringContaining("read typed"),
      ]);
      expect(isAlive(daemon)).toBe(true);
      process.kill(daemon, "SIGKILL");
    });

    test.each(RUNNERS)("%s accepts durations beyond the range of a timer", async (runner) => {
      const name = `job${++count}`;
      const start = (script: string): Started =>
        new Started([
          ...[conclaveServer.path, runner, "--endpoints", server.clientUrls.join(), name],
          ...["--timeout", "30d", "--ttl", "90d", "--grace", "30d", "--", "sh", "-c", script],
        ]);
      await using first = start(`trap "echo told" TERM; echo runs; until read line; do :; done`);
      await first.printed(/runs/);
      await using second = start("echo second");
      await until(async () => expect(await entriesOf(name)).toHaveLength(2));
      const [held] = (await entriesOf(name)).sort((a, b) => a.createRevision - b.createRevision);
      await client.leases.revoke(held!.leaseId);
      await first.printed(/told/);
      expect([await second.status, second.output, second.errors]).toEqual([0, "second\n", ""]);
      expect(first.isRunning).toBe(true);
      first.child.stdin?.write("\n");
      expect(await first.status).toBe(76);
      expect(first.errors).not.toContain("TimeoutOverflowWarning");
    });
  },
);
