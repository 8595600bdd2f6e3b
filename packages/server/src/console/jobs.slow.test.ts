// @module-tag jobs
// @module-tag console
// @module-tag needs/processes

import { type Client, connect, op } from "@conclave/client";
import type { Action, Update, ViewName, Views } from "@conclave/console";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { type RunningServer, startServer } from "../lifecycle/server.ts";
import { IN_MEMORY } from "../testing/running-member.ts";

const RUN = { state: "done", attempt: 1, failures: 0, crashes: 0 };

describe("jobs and queues in the console", () => {
  let server: RunningServer;
  let client: Client;
  let url = "";
  beforeAll(async () => {
    server = await startServer(IN_MEMORY);
    url = server.clientUrls[0]!;
    client = await connect(url, { namespace: "shop/" });
  });
  afterAll(async () => {
    await client.close();
    await server.close();
  });

  /** The first update that is `ready`: a list is read in slices. */
  async function readView<Name extends ViewName>(
    view: Name,
    parameters: Readonly<Record<string, string>>,
    ready: (view: Views[Name]) => boolean = () => true,
  ): Promise<Views[Name]> {
    const query = new URLSearchParams({ view, in: "shop/", ...parameters });
    const answer = await fetch(`${url}/ui/api/live?${query}`);
    let text = "";
    for await (const chunk of answer.body!) {
      text += Buffer.from(chunk as Uint8Array).toString();
      const end = text.lastIndexOf("\n\n");
      for (const [, data = ""] of text
        .slice(0, end + 2)
        .matchAll(/^event: view\ndata: (.*)\n\n/gm)) {
        const update: Update<Views[Name]> = JSON.parse(data);
        if (ready(update.view)) return update.view;
      }
      text = text.slice(end + 2);
    }
    throw new Error("the stream ended");
  }

  const act = (action: Action) =>
    fetch(`${url}/ui/api/act`, { method: "POST", body: JSON.stringify(action) });

  test("among ten thousand schedules the failed one is first, and only a few rows are sent", async () => {
    const definition = JSON.stringify({ cron: "0 3 * * *", timezone: "UTC" });
    for (let from = 0; from < 10_000; from += 50) {
      const puts = Array.from({ length: 50 }, (_, at) => {
        const name = `job-${String(from + at).padStart(5, "0")}`;
        const run = { ...RUN, state: from + at === 7_777 ? "failed" : "done" };
        return [
          op.put(`conclave.jobs/schedule/${name}`, definition),
          op.put(`conclave.jobs/run/${name}/2026-12-24T03:00:00.000Z`, JSON.stringify(run)),
        ];
      });
      await client
        .txn()
        .then(...puts.flat())
        .commit();
    }
    const list = await readView("schedules", {}, ({ state }) => state === "complete");
    expect(list.total).toBe(10_000);
    expect(list.rows.length).toBeLessThan(200);
    expect(list.rows.slice(0, 2).map(({ name }) => name)).toEqual(["job-07777", "job-00000"]);
  }, 120_000);

  test("malformed keys are not listed, and do not break the list", async () => {
    const foreign = ["schedule/", "schedule/%zz", "schedule/a/b", "once/", "once/%", "once/x"];
    for (const key of foreign) await client.kv.put(`conclave.jobs/${key}`, "{");
    await client.kv.put("conclave.queue/odd/count/1", "null");
    await client.kv.put("conclave.queue/odd/run/w/1", "7");
    await client.kv.put("conclave.queue/odd/dead/x/1", "no header");
    const onces = await readView("onces", {}, ({ state }) => state === "complete");
    expect(onces.rows.map(({ name }) => name)).toEqual(["x"]);
    expect((await readView("job-queue", { name: "odd" })).dead).toMatchObject([{ id: "1" }]);
    expect((await readView("schedule", { name: "\ud800" })).schedule).toBeNull();
  });

  test("an action is refused if its item changed after it was displayed", async () => {
    const about = { in: "shop/", name: "mails" } as const;
    await client.queue("mails").pause();
    const stale: readonly Action[] = [
      { ...about, kind: "pause-queue", pausedAt: 0 },
      { ...about, kind: "pause-queue", pausedAt: 1 },
      { ...about, kind: "run-job", createRevision: 1 },
      { ...about, kind: "forget-once", modRevision: 1 },
      { ...about, kind: "retry-dead", letters: ["dead/000000000000001/a"] },
      { ...about, kind: "delete-dead", letters: ["dead/000000000000001/a"] },
    ];
    const before = await client.kv.getAll({ prefix: "conclave." }, { countOnly: true });
    for (const action of stale)
      expect([action.kind, (await act(action)).status]).toEqual([action.kind, 409]);
    const after = await client.kv.getAll({ prefix: "conclave." }, { countOnly: true });
    expect(after).toMatchObject({ revision: before.revision, count: before.count });
    const wrong = { ...about, kind: "delete-dead", letters: ["paused"] } as const;
    expect((await act(wrong)).status).toBe(400);
  });

  test("a queue shows its next jobs in the order in which workers claim them", async () => {
    const queue = client.queue<number>("line");
    await queue.addAll(Array.from({ length: 2_000 }, (_, at) => at));
    await queue.add(-1, { priority: 1 });
    const view = await readView("job-queue", { name: "line" });
    expect(view.queue?.counts).toEqual({ waiting: 2_001, delayed: 0, running: 0, dead: 0 });
    expect(view.waiting).toHaveLength(20);
    const shown = view.waiting.map(({ preview }) => Number(preview));
    const taken: number[] = [];
    await using _worker = queue.work(({ value }) => void taken.push(value));
    await vi.waitFor(() => expect(taken.length).toBeGreaterThan(20), 10_000);
    expect(taken.slice(0, 20)).toEqual(shown);
  });

  test("a run is shown as running while its process lives, and as abandoned when only its record is left", async () => {
    const stateOf = async (name: string) => (await readView("once", { name })).once?.run.state;
    expect(await client.once("alive", () => stateOf("alive"))).toBe("running");
    await client.kv.put("conclave.jobs/once/dead", JSON.stringify({ ...RUN, state: "running" }));
    expect(await stateOf("dead")).toBe("abandoned");
    const { rows } = await readView("onces", { q: "dead" }, ({ total }) => total === 1);
    expect(rows[0]?.run.state).toBe("abandoned");
  });
});
