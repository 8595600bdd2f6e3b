// @module-tag shutdown
// @module-tag locks
// @module-tag cli
// @module-tag needs/servers

import { expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { type CommandOptions, RunningCommand, runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";

/** Time for a process to start on a busy machine, ms. */
const START_MS = 30_000;
const TEST_MS = 90_000;

/** Prints when it runs and which signal ends it, and exits slowly. */
const UNTIL_TOLD = 'trap "echo told; exit 3" TERM; echo runs; while :; do sleep 0.05; done';
const STUBBORN = 'trap "echo told" TERM; echo runs; while :; do sleep 0.05; done';

describeEachServer(
  "conclave lock, elect and run-once",
  (server) => {
    const options = (more: CommandOptions = {}): CommandOptions => ({
      timeoutMs: 30_000,
      ...more,
      env: { ...process.env, ETCDCTL_ENDPOINTS: server.deployment.endpoints.join(",") },
    });
    const conclave = (...args: readonly string[]) =>
      runCommand(conclaveServer.path, args, options());
    const start = (...args: readonly string[]) =>
      new RunningCommand(conclaveServer.path, args, options({ detached: true }));
    const name = () => `${server.prefix("cli")}job`;

    test(
      "lock passes its input, fence and arguments to the command, and exits with its code",
      async () => {
        const job = name();
        const script = 'read line; echo "$line $1 $ETCD_LOCK_KEY $CONCLAVE_FENCE"; exit 7';
        const args = ["lock", job, "--", "sh", "-c", script, "sh", "--timeout"];
        const done = await runCommand(conclaveServer.path, args, options({ input: "typed\n" }));
        expect(done).toMatchObject({ code: 7, stderr: "" });
        expect(done.stdout).toMatch(new RegExp(`^typed --timeout ${job}/\\S+ \\d{16}\\n$`));
        expect(await conclave("lock", job, "sh", "-c", "kill -9 $$")).toMatchObject({ code: 137 });
        expect(await conclave("lock", job, "--", "no-such-command")).toMatchObject({ code: 127 });
        expect(await conclave("lock", job, "--", "/")).toMatchObject({ code: 126 });
      },
      TEST_MS,
    );

    test(
      "a command that does not get the lock in time is not run, and the exit code is 75",
      async () => {
        const job = name();
        await using holder = start("lock", job, "--", "sh", "-c", UNTIL_TOLD);
        await holder.waitForOutput(/runs/, START_MS);
        const late = {
          code: 75,
          stdout: "",
          stderr: expect.stringContaining("timed out waiting for"),
        };
        expect(await conclave("lock", "--no-wait", job, "--", "echo", "ran")).toMatchObject(late);
        // The timeout includes connecting, which must not use it up.
        expect(await conclave("lock", job, "--timeout", "4", "--", "echo", "ran")).toMatchObject(
          late,
        );
        await using waiting = start("lock", job, "--", "echo", "ran");
        const why = async () => (await conclave("why", job)).stdout;
        await expect.poll(why, { timeout: 20_000 }).toContain("1 waiting");
        waiting.kill("SIGTERM"); // Success would imply that it ran.
        expect(await waiting.result(START_MS)).toMatchObject({ code: 143, stdout: "" });
        holder.kill("SIGTERM");
        expect(await holder.result(START_MS)).toMatchObject({ code: 3, stdout: "runs\ntold\n" });
      },
      TEST_MS,
    );

    test(
      "a command whose lock is lost is signalled, then killed, and the exit code is 76",
      async () => {
        const job = name();
        // The grace period outlasts a stall, so that the command can report the signal.
        await using holder = start("lock", job, "--grace", "3", "--", "sh", "-c", STUBBORN);
        await holder.waitForOutput(/runs/, START_MS);
        await conclave("del", "--prefix", `${job}/`);
        const ended = await holder.result(START_MS);
        expect(ended).toMatchObject({ code: 76, stdout: "runs\ntold\n" });
        expect(ended.stderr).toContain(
          `lock "${job}" was lost: deleted; the command was terminated`,
        );
      },
      TEST_MS,
    );

    test(
      "a signal reaches a script's children, and the lock is held until they have exited",
      async () => {
        const job = name();
        const child =
          'trap "sleep 0.5; echo child ended; exit" TERM; echo runs; while :; do sleep 0.05; done';
        const script = `sh -c '${child}'; echo never`;
        await using holder = start("lock", job, "--grace", "20", "--", "sh", "-c", script);
        await holder.waitForOutput(/runs/, START_MS);
        holder.kill("SIGTERM");
        const ended = await holder.result(START_MS);
        expect(ended).toMatchObject({ code: 143, stdout: "runs\nchild ended\n" });
      },
      TEST_MS,
    );

    test(
      "elect runs a command while it leads, with the value that observers see",
      async () => {
        const job = name();
        await using leader = start("elect", job, "me", "--", "sh", "-c", UNTIL_TOLD);
        await leader.waitForOutput(/runs/, START_MS);
        expect((await conclave("why", job)).stdout).toContain('is held by "me"');
        const late = { code: 75, stdout: "" };
        expect(await conclave("elect", "--no-wait", job, "--", "echo", "ran")).toMatchObject(late);
        await using next = start("elect", job, "--", "echo", "next leads");
        leader.kill("SIGTERM");
        expect(await leader.result(START_MS)).toMatchObject({ code: 3 });
        expect(await next.result(START_MS)).toMatchObject({ code: 0, stdout: "next leads\n" });
      },
      TEST_MS,
    );

    test(
      "run-once runs a command until it has succeeded, and reports when that was",
      async () => {
        const job = name();
        const attempt = 'echo "attempt $CONCLAVE_ATTEMPT"; exit $1';
        const run = (code: string, ...more: readonly string[]) =>
          conclave("run-once", ...more, job, "--", "sh", "-c", attempt, "sh", code);
        expect(await run("5")).toMatchObject({ code: 5, stdout: "attempt 1\n" });
        const [one, two] = await Promise.all([run("0"), run("0")]);
        expect([one.code, two.code, one.stdout + two.stdout]).toEqual([0, 0, "attempt 2\n"]);
        const done = await run("0");
        expect(done).toMatchObject({ code: 0, stdout: "" });
        expect(done.stderr).toMatch(/already succeeded at 20\S+Z on \S+; use --force/);
        expect(await run("0", "--force")).toMatchObject({ code: 0, stdout: "attempt 1\n" });
        const forgotten = `Record of "${job}" deleted; it can run again\n`;
        expect(await conclave("run-once", "--forget", job)).toMatchObject({ stdout: forgotten });
        expect(await run("0")).toMatchObject({ code: 0, stdout: "attempt 1\n" });
      },
      TEST_MS,
    );

    test(
      "run-once records no success of a command that exits with 0 after SIGTERM",
      async () => {
        const job = name();
        const script = UNTIL_TOLD.replace("exit 3", "exit 0");
        await using first = start("run-once", job, "--", "sh", "-c", script);
        await first.waitForOutput(/runs/, START_MS);
        first.kill("SIGTERM");
        expect(await first.result(START_MS)).toMatchObject({ code: 143 });
        const again = await conclave("run-once", job, "--", "echo", "ran");
        expect(again).toMatchObject({ code: 0, stdout: "ran\n" });
      },
      TEST_MS,
    );

    test(
      "a run-once that is killed or stopped leaves the command to a waiter",
      async () => {
        const job = name();
        await using first = start("run-once", job, "--", "sh", "-c", UNTIL_TOLD);
        await first.waitForOutput(/runs/, START_MS);
        const busy = await conclave("run-once", "--no-wait", job, "--", "echo", "ran");
        expect(busy).toMatchObject({ code: 75, stdout: "" });
        await using second = start(
          "run-once",
          job,
          "--",
          "sh",
          "-c",
          `echo $CONCLAVE_ATTEMPT; ${UNTIL_TOLD}`,
        );
        first.kill("SIGTERM");
        expect(await first.result(START_MS)).toMatchObject({ code: 3 });
        expect(await second.waitForOutput(/runs/, START_MS)).toBe("2\nruns\n");
        second.kill("SIGTERM");
        await second.result(START_MS);
      },
      TEST_MS,
    );
  },
  { sizes: [1] },
);
