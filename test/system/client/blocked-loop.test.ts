// @module-tag locks
// @module-tag network
// @module-tag needs/processes

import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep, setImmediate as turn } from "node:timers/promises";
import type { SessionOptions } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { Redlock } from "@conclave/client/redlock";
import { expect, test, vi } from "vitest";
import { TokenServer } from "../../../packages/client/src/testing/token-server.ts";
import { blockThread } from "../../contract/client/block-thread.ts";
import { clientsOf, SHORTEST_SESSION } from "../../support/client-support.ts";
import { canLimitCpu, cpuLimit } from "../../support/cpu-limit.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { missingOf, prlimit } from "../../support/tools.ts";

const program = join(import.meta.dirname, "blocked-program.ts");

const MAIN = { ttl: "30s", keepalive: "main" } as const;
const WORKER = { ...SHORTEST_SESSION, keepalive: "worker", stallLimit: "1m" } as const;
/** As in a bundle that replaces the module with an empty one. */
const WITHOUT_WORKERS = `
  import threads from "node:worker_threads";
  import { syncBuiltinESMExports } from "node:module";
  threads.Worker = undefined;
  syncBuiltinESMExports();`;
/** A thread that gets no CPU time for a minute. */
const WITH_SLOW_WORKERS = `
  import threads from "node:worker_threads";
  import { syncBuiltinESMExports } from "node:module";
  const pause = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60000);";
  threads.Worker = class extends threads.Worker {
    constructor(script, options) {
      super(pause + script, options);
    }
  };
  syncBuiltinESMExports();`;
/** As with `ulimit -v`: the process can reserve 500 MiB more when it starts a thread. */
const WITH_LIMITED_ADDRESS_SPACE = `
  import threads from "node:worker_threads";
  import { execFileSync } from "node:child_process";
  import { readFileSync } from "node:fs";
  import { syncBuiltinESMExports } from "node:module";
  threads.Worker = class extends threads.Worker {
    constructor(script, options) {
      const usedKiB = parseInt(readFileSync("/proc/self/status", "utf8").split("VmSize:")[1]);
      execFileSync("prlimit", ["--pid=" + process.pid, "--as=" + (usedKiB + 500 * 1024) * 1024]);
      super(script, options);
    }
  };
  syncBuiltinESMExports();`;

describeEachServer(
  "a process that blocks its event loop",
  (server) => {
    const clients = clientsOf(server);

    function start(scenario: string, session: SessionOptions, ms: number, flags: string[] = []) {
      const options = JSON.stringify({ namespace: clients.namespace, session });
      const args = [server.deployment.endpoints[0]!, options, scenario, `${ms}`];
      return new RunningCommand(process.execPath, [...flags, program, ...args]);
    }

    test.each([
      { session: MAIN, blockMs: 400 },
      { session: MAIN, blockMs: 7_000 },
      { session: WORKER, blockMs: 400 },
      { session: WORKER, blockMs: 11_000 },
    ])(
      "keeps what it holds, and finishes every recipe, after $blockMs ms with $session.keepalive",
      async ({ session, blockMs }) => {
        await using blocked = start("recipes", session, blockMs);
        const { code, stderr } = await blocked.result(50_000);
        expect(code, stderr).toBe(0);
      },
      60_000,
    );

    test("keeps the terms and shards beside a lock, and its delay", async () => {
      await using blocked = start("holds", SHORTEST_SESSION, 11_000);
      const { code, stderr } = await blocked.result(50_000);
      expect(code, stderr).toBe(0);
    }, 60_000);

    test("keeps what its settings protect, and names the cause of every other loss", async () => {
      await using holder = start("limits", SHORTEST_SESSION, 12_000, ["--no-warnings"]);
      const { stdout, stderr } = await holder.result(50_000);
      const unprotected = "the session was lost: stalled"; // A hold adds the advice to use a worker.
      const overLimit = expect.stringContaining("maxHold or a job's timeout");
      expect(JSON.parse(stdout), stderr).toEqual({
        lock: "kept",
        once: "kept",
        queue: "kept",
        worker: "kept",
        phase: "kept",
        "lock beside a timeout": "kept",
        "leader with a worker": "kept",
        "leader with a worker's default limit": expect.stringContaining("stallLimit (5000 ms)"),
        leader: unprotected,
        shard: unprotected,
        renewWhile: unprotected,
        stallLimit: expect.stringContaining("stallLimit (1000 ms)"),
        maxHold: overLimit,
        "once's timeout": overLimit,
        "queue's timeout": overLimit,
      });
    }, 60_000);

    test.each([
      ["--permission", "--allow-worker", ["--permission", "--allow-fs-read=*", "--allow-net"]],
      [
        "a bundle without threads",
        "the standby thread has failed",
        ["--import", `data:text/javascript,${encodeURIComponent(WITHOUT_WORKERS)}`],
      ],
    ])("under %s says why no thread has kept its lock", async (_, cause, flags) => {
      await using holder = start("loss", SHORTEST_SESSION, 6_000, flags);
      const { stdout, stderr } = await holder.result(50_000);
      expect(stdout, stderr).toContain(cause);
      expect(stdout).not.toContain("stallLimit");
      await using refused = start("loss", WORKER, 0, flags);
      expect((await refused.result()).stderr).toMatch(/"worker" cannot be used, because/);
    });

    test.skipIf(!canLimitCpu)(
      `keeps a session with a worker while it uses up a small CPU quota${canLimitCpu ? "" : " (needs root and cgroup v1)"}`,
      async () => {
        using limit = cpuLimit(50);
        const args = [server.deployment.endpoints[0]!, JSON.stringify({ session: WORKER })];
        const [file = "", ...rest] = [...limit.prefix, process.execPath, program, ...args];
        await using holder = new RunningCommand(file, [...rest, "computing", "7000"]);
        const { stdout, stderr } = await holder.result(100_000);
        expect(stdout, stderr).toBe("kept\n");
      },
      120_000,
    );

    test("says that the thread's token was rejected", async () => {
      await using member = new TokenServer();
      const auth = { username: "alice", password: "open-sesame" };
      const args = [await member.start(), JSON.stringify({ auth, session: WORKER })];
      await using holder = new RunningCommand(process.execPath, [
        program,
        ...args,
        "session",
        "8000",
      ]);
      await holder.waitForOutput(/opened/);
      member.forgetTokens();
      expect((await holder.result()).stdout).toContain("rejected the token of the standby thread");
    });

    test("blames a pause of the whole process, and not the stall limit", async () => {
      await using holder = start("loss", { ...SHORTEST_SESSION, stallLimit: "4s" }, 3_000);
      await holder.waitForOutput(/locked/);
      holder.kill("SIGSTOP");
      await sleep(7_000);
      holder.kill("SIGCONT");
      expect((await holder.result()).stdout).toContain("the whole process was paused");
    });

    test.each(["lock", "job", "phase"])(
      "in its first %s keeps its term, but is not listed until it continues",
      async (kind) => {
        const { kv } = await clients.connect();
        const leaseOf = async (prefix: string) => (await kv.getAll(prefix)).items[0]?.leaseId;
        await using hung = start(`registered:${kind}`, SHORTEST_SESSION, 0);
        await hung.waitForOutput(/registered/);
        const leaseId = await leaseOf("e/");
        expect(await leaseOf("web/")).toBe(leaseId);
        hung.write("\n");
        await hung.waitForOutput(/hanging/);
        await expect.poll(() => leaseOf("web/")).toBeUndefined();
        expect(await leaseOf("e/")).toBe(leaseId);
        hung.endInput();
        const { code, stderr } = await hung.result();
        expect(code, stderr).toBe(0);
        expect(stderr).toMatch(/CONCLAVE_SESSION_LOST.*It held the registration "web/);
      },
    );

    test("keeps its job, while another worker takes over the queue's delayed jobs", async () => {
      await using blocked = start("sweeper", SHORTEST_SESSION, 0);
      await blocked.waitForOutput(/blocking/);
      const client = await clients.connect();
      const queue = client.queue<string>("mails");
      await queue.add("delayed", { delay: "100ms" });
      const handled: string[] = [];
      await using _worker = queue.work(({ value }) => void handled.push(value));
      await vi.waitFor(() => expect(handled).toEqual(["delayed"]), 30_000);
      // Only the holder of the wake-up lock sees a new job at once.
      const leaseIds = async (name: string) => {
        const { items } = await client.kv.getAll({ prefix: "" });
        return items.filter(({ keyText }) => keyText.includes(name)).map(({ leaseId }) => leaseId);
      };
      await vi.waitFor(async () => {
        expect(await leaseIds("/turn/")).toEqual(await leaseIds("/keeper/"));
      }, 5_000);
      blocked.endInput();
      expect(await blocked.result()).toMatchObject({ code: 0, stderr: "" });
      expect(handled).toEqual(["delayed"]);
      expect(await queue.counts()).toEqual({ waiting: 0, delayed: 0, running: 0, dead: 0 });
    }, 60_000);

    test("starts a delayed job although it blocks in one job after another", async () => {
      await using blocked = start("backlog", SHORTEST_SESSION, 5_000);
      expect(await blocked.result(70_000)).toMatchObject({ code: 0, stderr: "" });
    }, 80_000);

    test.skipIf(process.platform !== "linux")(
      "has one thread from its first lock on, and further connections only during a block",
      async () => {
        await using holder = start("price", { ttl: "12s", margin: "200ms" }, 10_000);
        const { stdout, stderr } = await holder.result(50_000);
        expect(stdout.split("\n"), stderr).toEqual([
          "leader and shard: 0 0",
          "two clients' locks: 1 0",
          "blocked: 1 2",
          "afterwards: 1 0",
          "",
        ]);
      },
      60_000,
    );

    test("has one thread for all copies of the SDK, also after the first has closed", async () => {
      await using holder = start("reload", SHORTEST_SESSION, 7_000);
      const { stdout, stderr } = await holder.result(50_000);
      expect(stdout, stderr).toBe("threads: 1\n");
    }, 60_000);

    test("keeps the lock of Redlock's using, whose lease still has the session's TTL", async () => {
      await using holder = start("redlock", SHORTEST_SESSION, 7_000);
      await holder.waitForOutput(/using is lost/, 30_000);
      expect(holder.stdout).toBe("using is lost: false, other is lost: true\n");
      const client = await clients.connect();
      const { items } = await client.kv.getAll("redlock/=account/");
      expect((await client.leases.timeToLive(items[0]!.leaseId))?.grantedTtl).toBe(5_000);
      holder.kill("SIGKILL");
      const redlock = new Redlock([client], { retryCount: -1 });
      expect(await redlock.using(["account"], 1_000, async () => "next")).toBe("next");
    }, 60_000);

    test("gets the lock of Redlock's using although no worker can start", async () => {
      const flags = ["--import", `data:text/javascript,${encodeURIComponent(WITHOUT_WORKERS)}`];
      await using holder = start("redlock", SHORTEST_SESSION, 0, flags);
      await holder.waitForOutput(/using is lost/);
      expect(holder.stdout).toBe("using is lost: false, other is lost: false\n");
      holder.kill("SIGKILL");
      expect((await holder.result()).stderr).toBe("");
    });

    test("runs the routine of Redlock's using without waiting for its worker", async () => {
      const flags = ["--import", `data:text/javascript,${encodeURIComponent(WITH_SLOW_WORKERS)}`];
      // A third of this TTL is longer than the test.
      await using holder = start("redlock", { ...MAIN, ttl: "5m" }, 0, flags);
      await holder.waitForOutput(/using is lost/);
      expect(holder.stdout).toBe("using is lost: false, other is lost: false\n");
    });

    test.skipIf(!prlimit.present)(
      `keeps the lock of Redlock's using with a limited address space${missingOf([prlimit])}`,
      async () => {
        const preload = `data:text/javascript,${encodeURIComponent(WITH_LIMITED_ADDRESS_SPACE)}`;
        await using holder = start("redlock", SHORTEST_SESSION, 7_000, ["--import", preload]);
        await holder.waitForOutput(/using is lost/, 30_000);
        expect(holder.stdout).toBe("using is lost: false, other is lost: true\n");
      },
      60_000,
    );

    test("exits although a close still waits for a job that never ends", async () => {
      await using closed = start("abandon", MAIN, 0);
      const { code, stderr } = await closed.result(15_000);
      expect(code, stderr).toBe(0);
    }, 20_000);

    test("does not run the preloads of NODE_OPTIONS again in the thread", async () => {
      await using directory = await mkdtempDisposable(join(tmpdir(), "preload-"));
      const preload = join(directory.path, "preload.cjs");
      await writeFile(preload, 'require("node:fs").writeSync(1, "preloaded ");');
      vi.stubEnv("NODE_OPTIONS", `--require ${JSON.stringify(preload)}`);
      await using holder = start("redlock", MAIN, 0);
      vi.unstubAllEnvs();
      await holder.waitForOutput(/using is lost/);
      expect(holder.stdout).toBe("preloaded using is lost: false, other is lost: false\n");
    });

    test("calls renewWhile only before a renewal during Redlock's using", async () => {
      const renewWhile = vi.fn(() => true);
      // No renewal is due during the test.
      const client = await clients.connect({ session: { ...MAIN, ttl: "5m", renewWhile } });
      await new Redlock([client]).using(["a"], 600_000, () => sleep(500));
      expect(renewWhile).not.toHaveBeenCalled();
    });

    test.each([2_020, 2_400])(
      "reads a response before a timeout of 2 s, after %i ms",
      async (ms) => {
        const { kv } = await clients.connect();
        const put = kv.put("a", "", { timeout: "2s" });
        await turn();
        blockThread(ms);
        expect((await put).revision).toBeGreaterThan(0);
      },
    );

    test("with grpc-js, repeats a read, and fails a write with an unknown outcome", async () => {
      const { kv } = await clients.connect({ transport: grpcTransport(), timeout: "2s" });
      await turn();
      const results = Promise.allSettled([kv.get("b"), kv.put("a", "")]);
      blockThread(2_400);
      expect(await results).toMatchObject([
        { value: null },
        { reason: { code: "TIMEOUT", outcome: "unknown" } },
      ]);
    });
  },
  { sizes: [1] },
);
