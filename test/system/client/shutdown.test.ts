// @module-tag shutdown
// @module-tag needs/processes
// @module-tag ci

import { join } from "node:path";
import { closeOnSignals } from "@conclave/client/shutdown";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { RunningCommand } from "../../support/run-command.ts";

const program = join(import.meta.dirname, "shutdown-program.ts");
const signalsProgram = join(import.meta.dirname, "signals-program.ts");

describeEachServer(
  "SDK shutdown",
  (server) => {
    const clients = clientsOf(server);

    /** Starts a holder with a TTL of 30 s, and signals it. Returns its output and how it exited. */
    async function endHolder(endsAfterMs: number, grace: string) {
      const [endpoint = ""] = server.deployment.endpoints;
      const args = [program, endpoint, clients.namespace, `${endsAfterMs}`, grace];
      await using holder = new RunningCommand(process.execPath, args);
      await holder.waitForOutput(/held/);
      holder.kill("SIGTERM");
      const { stdout, stderr, signal } = await holder.result();
      return { lines: stdout.trim().split("\n"), stderr, signal };
    }

    // Failure mode 20.
    test("a signalled holder gets time to clean up and releases the lock, while new work is refused", async () => {
      const { lines, stderr, signal } = await endHolder(200, "5s");
      expect(stderr).toBe("");
      expect(lines).toEqual(["held", "told: CLOSED", "nothing new: CLOSED", "tidy", "done"]);
      expect(signal).toBe("SIGTERM");
      const next = await clients.connect();
      await using lock = await next.locks.try("job");
      expect(lock).not.toBeNull();
      expect((await next.kv.get("state"))?.text).toBe("tidy");
    });

    test("a holder that exceeds both periods keeps the lock until its lease ends", async () => {
      const { lines, stderr, signal } = await endHolder(10_000, "300ms");
      expect(stderr).toContain('300 ms ended before this work had finished: the lock "job".');
      expect(lines.slice(0, 3)).toEqual(["held", "told: CLOSED", "nothing new: CLOSED"]);
      expect(lines).not.toContain("tidy");
      expect(signal).toBe("SIGTERM");
      const next = await clients.connect();
      expect(await next.locks.try("job")).toBeNull();
    });

    test("waiters for a lock or a leadership are rejected with CLOSED when their client closes", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      await using _lock = await b.locks.acquire("theirs");
      await using _term = await b.election("led").campaign();
      const closed = { code: "CLOSED", outcome: "not-applied" };
      const waits = [
        expect(a.locks.acquire("theirs")).rejects.toMatchObject(closed),
        expect(a.locks.acquire("theirs", { timeout: "1m" })).rejects.toMatchObject(closed),
        expect(a.election("led").campaign()).rejects.toMatchObject(closed),
      ];
      await eventually(async () => expect(await b.kv.count("led/")).toBe(2));
      await a.close();
      await Promise.all(waits);
    });

    test("during a grace period, waiters are rejected and holders can still write", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const theirs = await b.locks.acquire("theirs");
      const waiting = expect(a.locks.acquire("theirs")).rejects.toMatchObject({ code: "CLOSED" });
      const campaigning = expect(
        a.election("theirs").campaign({ session: "own" }),
      ).rejects.toMatchObject({ code: "CLOSED" });
      const ours = await a.locks.acquire("ours");
      const closing = a.close({ grace: "10s" });
      expect(ours.signal.reason).toMatchObject({ code: "CLOSED" });
      await Promise.all([waiting, campaigning]);
      ours.assert();
      await ours.kv.put("state", "tidy");
      expect(await ours.release()).toBe("released");
      await closing;
      await theirs.release();
      expect(await b.kv.count("theirs/")).toBe(0);
    });

    test("a disposed signal handler stops listening, and its clients stay open", async () => {
      const client = await clients.connect();
      const before = process.listenerCount("SIGUSR2");
      const shutdown = closeOnSignals(client, { signals: ["SIGUSR2"] });
      expect(process.listenerCount("SIGUSR2")).toBe(before + 1);
      shutdown[Symbol.dispose]();
      expect(process.listenerCount("SIGUSR2")).toBe(before);
      await client.kv.put("a", "1");
    });

    test("if the signal has another listener, that listener is responsible for exiting", async () => {
      const client = await clients.connect();
      const lock = await client.locks.acquire("job");
      const heard = new Promise((resolve) => process.once("SIGUSR2", resolve));
      process.on("SIGUSR2", () => {}); // Stays registered, as a service's own handler would.
      const shutdown = closeOnSignals([client], { signals: ["SIGUSR2"], grace: 0 });
      process.kill(process.pid, "SIGUSR2");
      await Promise.all([heard, shutdown.closed]);
      expect(shutdown.signal.aborted).toBe(true);
      expect(lock.signal.reason).toMatchObject({ reason: "shutdown" });
      process.removeAllListeners("SIGUSR2");
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "closeOnSignals",
  (server) => {
    const clients = clientsOf(server);
    const quiet = { signal: "SIGTERM", stdout: "", stderr: "" };
    const failed = { code: 1, stderr: expect.stringContaining("Error: on purpose") };

    const warns = (text: string) => ({ ...quiet, stderr: expect.stringContaining(text) });

    async function run(scenario: string) {
      const args = [signalsProgram, server.deployment.endpoints[0]!, clients.namespace, scenario];
      return await new RunningCommand(process.execPath, args).result();
    }

    test.each([
      ["waiting request", quiet],
      ["aborted sleep", quiet],
      ["request with the shutdown's signal", quiet],
      ["sleep with the shutdown's signal", quiet],
      ["overrun grace", { ...quiet, stderr: expect.stringContaining("CONCLAVE_SHUTDOWN") }],
      ["holders that overrun", warns('the lock "payment", a worker of the queue "mails"')],
      ["one client twice", quiet],
      ["second call for one client", { ...quiet, stdout: "served\n" }],
      ["onClosed", { ...quiet, stdout: "closed\ncleaned up\n" }],
      ["failing onClosed", warns("onClosed failed: no pool")],
      ["many listeners", quiet],
      ["duplicate signal", quiet],
      ["loop", { ...quiet, stdout: "loop ended\n" }],
      ["once listener", { code: 0, stdout: "still running\n", stderr: "" }],
      ["second client", { ...quiet, stdout: "still running\n" }],
      ["failing onDrained", { ...quiet, stderr: expect.stringContaining("not listening") }],
      ["hanging onDrained", warns("had finished: onDrained.")],
      ["library's cancellation", quiet],
      ["failing lock callback", failed],
      ["failing leader", failed],
      ["failing leader of another client", failed],
      ["failing leader whose caller exits", { code: 3 }],
      ["failing leader under a lock", { ...quiet, stdout: "cleaned up\n" }],
      ["timeout of a lock callback", { code: 1, stderr: expect.stringContaining("TimeoutError") }],
      ["listener of signal-exit", { code: 0, stderr: "" }],
      [
        "framework's listener",
        { code: 143, stdout: "quick work\nslow work\nframework: SIGTERM\n" },
      ],
      [
        "framework that adds its listener later, and exits",
        { code: 143, stdout: "drained\n", stderr: "" },
      ],
      ["schedule under runUntilShutdown", { code: 143, stdout: "still running\n", stderr: "" }],
    ])("lets a holder finish and releases its lock: %s", async (scenario, result) => {
      expect(await run(scenario)).toMatchObject(result);
      const { kv } = await clients.connect();
      expect([(await kv.get("state"))?.text, await kv.count("job/")]).toEqual(["finished", 0]);
    });

    test.each([
      ["other error", { code: 1, stderr: expect.stringContaining("a bug") }],
      ["second signal", quiet],
      [
        "listener that exits",
        { code: 0, stderr: expect.stringContaining('released the lock "job"') },
      ],
      ["failing framework", { code: 70, stderr: "" }],
    ])("does not delay the end of the process: %s", async (scenario, result) => {
      expect(await run(scenario)).toMatchObject(result);
      expect(await (await clients.connect()).kv.get("state")).toBeNull();
    });
  },
  { kinds: ["conclave"], sizes: [1] },
);
