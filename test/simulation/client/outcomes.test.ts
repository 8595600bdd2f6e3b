// @module-tag network
// @module-tag needs/cpu

/** A call with several steps reports "not-applied" only if none of them has a lasting effect. */
import { type Client, ConclaveError, LockLostError } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";

const IN_DOUBT = { code: "TIMEOUT", outcome: "unknown" };
const REENTRANT = { reentrant: true };

const scenario = (body: (sim: Simulation, client: Client, other: Client) => Promise<void>) => () =>
  simulate({ members: 1, networkDelay: "10ms" }, (sim) => body(sim, sim.client(), sim.client()));

const failureOf = (call: Promise<unknown>): Promise<ConclaveError | null> =>
  call.then(
    () => null,
    (error: ConclaveError) => error,
  );

test(
  "a nested request does not start under a lost lock, and is in doubt if it ran",
  scenario(async (sim, client) => {
    const late = vi.fn();
    const errors: unknown[] = [];
    const outer = client.locks.request("l", REENTRANT, async () => {
      for (const body of [() => sim.pause(client, "30s"), late]) {
        errors.push(await failureOf(client.locks.request("l", REENTRANT, body)));
      }
    });
    await expect(outer).rejects.toMatchObject({ code: "LOCK_LOST", outcome: "unknown" });
    expect(late).not.toHaveBeenCalled();
    expect(errors).toMatchObject([{ outcome: "unknown" }, { outcome: "not-applied" }]);
    for (const error of errors) expect(error).toBeInstanceOf(LockLostError);
  }),
);

test(
  "a steal that times out is in doubt if the holder has lost the lock",
  scenario(async (sim, client, other) => {
    await client.session.open();
    const seen = new Set<string>();
    for (let timeout = 1; timeout < 200; timeout += 4) {
      const held = await other.locks.acquire(`l${timeout}`);
      const error = await failureOf(client.locks.acquire(held.name, { steal: true, timeout }));
      await sim.advance("1s");
      const end = await held.release().catch(({ code }) => code);
      seen.add(`${error?.outcome ?? "stolen"}, ${end}`);
    }
    expect(seen).toContain("not-applied, released");
    expect(seen).toContain("unknown, LOCK_LOST");
    expect(seen).not.toContain("not-applied, LOCK_LOST");
  }),
);

test(
  "a steal that times out leaves no entry behind if one of two holders is removed meanwhile",
  scenario(async (sim, client, other) => {
    const third = sim.client();
    await client.session.open();
    for (let removeAtMs = 20; removeAtMs < 55; removeAtMs += 5) {
      for (let timeout = 45; timeout < 85; timeout += 5) {
        const name = `l${removeAtMs}-${timeout}`;
        const first = await other.locks.acquire(name, { mode: "shared" });
        const second = await third.locks.acquire(name, { mode: "shared" });
        const stealing = failureOf(client.locks.request(name, { steal: true, timeout }, () => {}));
        await sim.sleep(removeAtMs);
        await other.kv.delete(first.key);
        await stealing;
        await sim.advance("1s");
        if (!second.lost.aborted) await second.release();
        expect(await other.kv.count(`${name}/`)).toBe(0);
      }
    }
  }),
);

test(
  "an update of a registration that times out is in doubt, and is applied later",
  scenario(async (sim, client, other) => {
    const registration = await client.services.register("api", { addr: "10.0.0.1:80" });
    const updating = registration.update({ zone: "north" }, { timeout: 1 });
    await expect(updating).rejects.toMatchObject(IN_DOUBT);
    await sim.advance("1s");
    expect((await other.kv.get(registration.key))?.text).toContain("north");
  }),
);

test(
  "a registration or a renewal without a response is in doubt",
  scenario(async (sim, client) => {
    const leaseId = await client.session.open();
    sim.dropAcks(client);
    const limits = { timeout: 500 };
    await expect(client.leases.keepAliveOnce(leaseId, limits)).rejects.toMatchObject(IN_DOUBT);
    const registering = client.services.register("api", { addr: "10.0.0.1:80" }, limits);
    await expect(registering).rejects.toMatchObject(IN_DOUBT);
  }),
);

test(
  "runNow is in doubt when it stops waiting for the run",
  scenario(async (sim, client) => {
    const schedule = client.schedule("report", "0 3 1 6 *", () => sim.sleep("5s"));
    await expect(schedule.runNow({ timeout: "2s" })).rejects.toMatchObject(IN_DOUBT);
  }),
);

test(
  "once is in doubt when it times out between attempts, and passes on its job's error",
  scenario(async (_, client) => {
    const error = new ConclaveError("CONFLICT", "not-applied", "of the job");
    const job = () => Promise.reject(error);
    const options = { retries: 1, backoff: "30s", timeout: "2s" } as const;
    await expect(client.once("a", job, options)).rejects.toMatchObject(IN_DOUBT);
    await expect(client.once("b", job)).rejects.toBe(error);
  }),
);

test(
  "removeIds is in doubt when it stops waiting for the owner",
  scenario(async (sim, client, other) => {
    void other.shards("g", { ids: ["a"] }).run((shard) => shard.until());
    await sim.advance("15s");
    sim.partition(other, "all");
    const removing = client
      .shards("g", { ids: ["a"] })
      .removeIds(["a"], { wait: true, timeout: "1s" });
    await expect(removing).rejects.toMatchObject(IN_DOUBT);
  }),
);

test(
  "addAll is in doubt when one of several jobs is refused",
  scenario(async (sim, client) => {
    const queue = client.queue<string>("mail");
    const adding = queue.addAll(["small", "x".repeat(2_000_000)]);
    await expect(adding).rejects.toMatchObject({ code: "TOO_LARGE", outcome: "unknown" });
    await sim.advance("1s");
    expect(await queue.counts()).toMatchObject({ waiting: 1 });
  }),
);

test(
  "a giveBack that was not applied returns no permit later",
  scenario(async (sim, client) => {
    const limiter = client.limiter("logins", { rate: 5, per: "1h", exact: true });
    await limiter.take("ada", { count: 5 });
    sim.partition(client, "all");
    await failureOf(client.kv.get("key", { timeout: "1m" })); // until the connection is closed
    await expect(limiter.giveBack("ada")).rejects.toMatchObject({ outcome: "not-applied" });
    sim.heal();
    await client.kv.get("key", { timeout: "1m" });
    await limiter.giveBack("ada");
    expect(await limiter.peek("ada")).toMatchObject({ remaining: 1 });
  }),
);

test(
  "a giveBack that fails is in doubt if it has returned its permit",
  scenario(async (sim, client, other) => {
    const seen = new Set<string>();
    for (let cutAtMs = 5; cutAtMs < 60; cutAtMs += 2) {
      const limiterOf = (each: Client) => each.limiter(`l${cutAtMs}`, { rate: 5, per: "1h" });
      const limiter = limiterOf(client);
      await limiter.take("ada", { count: 5 });
      const giving = failureOf(limiter.giveBack("ada"));
      await sim.sleep(cutAtMs);
      sim.partition(client, "all");
      const error = await giving;
      sim.heal();
      await client.kv.get("key", { timeout: "1m" });
      seen.add(`${error?.outcome}, ${(await limiterOf(other).peek("ada")).remaining} free`);
    }
    expect(seen).toContain("unknown, 1 free");
    expect(seen).not.toContain("not-applied, 1 free");
  }),
);

test(
  "a transfer that times out is in doubt if the successor leads",
  scenario(async (sim, client, other) => {
    const seen = new Set<string>();
    for (let timeout = 1; timeout < 80; timeout += 2) {
      const election = client.election(`e${timeout}`);
      const term = await election.campaign({ value: "first" });
      void failureOf(other.election(term.name).campaign({ value: "second" }));
      await sim.advance("1s");
      const [, successor] = await election.candidates();
      const error = await failureOf(term.transfer(successor!, { timeout }));
      await sim.advance("1s");
      seen.add(`${error?.outcome}, ${(await election.candidates()).length} left`);
    }
    expect(seen).toContain("not-applied, 2 left");
    expect(seen).toContain("unknown, 1 left");
    expect(seen).not.toContain("not-applied, 1 left");
  }),
);

test(
  "an extension that is applied, but ends during a pause, is in doubt",
  scenario(async (sim, client, other) => {
    const seen = new Set<string>();
    for (let pauseAtMs = 5; pauseAtMs < 100; pauseAtMs += 3) {
      const lock = await client.locks.acquireFor(`l${pauseAtMs}`, "1h");
      const extending = failureOf(lock.extend("2s"));
      await sim.sleep(pauseAtMs);
      await sim.pause(client, "4s");
      const error = await extending;
      const isFree = (await other.locks.try(lock.name)) !== null;
      if (isFree && error !== null) seen.add(`${error.code}, ${error.outcome}`);
    }
    expect([...seen]).toEqual(["LOCK_LOST, unknown"]);
  }),
);

test(
  "an extension whose response is lost is in doubt if the lock ends before it is repeated",
  scenario(async (sim, client, other) => {
    const seen = new Set<string>();
    for (let dropAtMs = 5; dropAtMs < 70; dropAtMs += 2) {
      const lock = await client.locks.acquireFor(`l${dropAtMs}`, "1h");
      const extending = failureOf(lock.extend("2s", { timeout: "1m" }));
      await sim.sleep(dropAtMs);
      sim.dropAcks(client);
      await sim.advance("4s");
      const isFree = (await other.locks.try(lock.name)) !== null;
      sim.heal();
      const error = await extending;
      if (isFree && error !== null) seen.add(`${error.code}, ${error.outcome}`);
    }
    expect([...seen]).toEqual(["LOCK_LOST, unknown"]);
  }),
);

test(
  "a timeout of 0 takes a free lock, and names the holder of any other",
  scenario(async (_, { locks }, other) => {
    const now = { timeout: 0, label: "first" };
    await locks.acquire(["a", "b"], now);
    await locks.acquireFor("c", "1m", now);
    expect(await locks.try("d", now)).not.toBeNull();
    expect(await locks.tryFor("e", "1m", now)).not.toBeNull();
    const message = expect.stringContaining("held by first@");
    const taken = { code: "TIMEOUT", outcome: "not-applied", message };
    await expect(other.locks.request("c", now, () => {})).rejects.toMatchObject(taken);
    await expect(other.locks.acquireFor("a", "1m", now)).rejects.toMatchObject(taken);
  }),
);

test(
  "a campaign with a timeout of 0 wins only an election without a leader",
  scenario(async (_, client, other) => {
    await client.election("e").campaign({ value: "first", timeout: 0 });
    const second = other.election("e").campaign({ value: "second", timeout: 0 });
    await expect(second).rejects.toThrow('held by "first"');
    expect(await other.election("e").candidates()).toHaveLength(1);
  }),
);

test.for(["hangs", "is down"] as const)(
  "a timeout of 0 ends promptly with TIMEOUT while the member %s, and leaves nothing behind",
  (fault) =>
    scenario(async (sim, client, other) => {
      const now = { timeout: 0 };
      const calls = [
        () => client.locks.acquire("a", now),
        () => client.locks.acquireFor("c", "1m", now),
        () => client.locks.tryFor("d", "1m", now),
        () => client.election("e").campaign({ value: "first", ...now }),
      ];
      await client.session.open();
      if (fault === "hangs") sim.member(0).pause(60_000);
      else sim.member(0).crash();
      // The session ends during one of the rounds.
      for (let round = 0; round < 15; round += 1) {
        const fromMs = sim.nowMs;
        const errors = await Promise.all(calls.map((call) => failureOf(call())));
        expect(errors.map((error) => error?.code)).toEqual(calls.map(() => "TIMEOUT"));
        expect(sim.nowMs - fromMs).toBeLessThan(2_100);
      }
      if (fault === "is down") await sim.restart(0);
      await sim.advance("90s");
      expect(await other.locks.query()).toMatchObject({ held: [], pending: [] });
    })(),
);

test(
  "a timeout does not name the request itself as the holder",
  scenario(async (_, { locks, session }) => {
    await session.open();
    const error = await failureOf(locks.acquire("free", { timeout: 8 }));
    expect(error?.message).toBe('locking "free" took longer than 8 ms');
  }),
);
