// @module-tag monitoring
// @module-tag adapters
// @module-tag needs/processes

import { AsyncLocalStorage } from "node:async_hooks";
import { traceConclave, traceJobs } from "@conclave/client/opentelemetry";
import { meterConclave } from "@conclave/client/prometheus";
import { type Context, type ContextManager, context, ROOT_CONTEXT } from "@opentelemetry/api";
import {
  BasicTracerProvider,
  InMemorySpanExporter,
  SimpleSpanProcessor,
} from "@opentelemetry/sdk-trace-base";
import * as prometheus from "prom-client";
import { expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { releasedSdks } from "../golden/releases.ts";

/** The components that OpenTelemetry's Node SDK registers. */
class Contexts implements ContextManager {
  readonly #storage = new AsyncLocalStorage<Context>();

  active(): Context {
    return this.#storage.getStore() ?? ROOT_CONTEXT;
  }

  with: ContextManager["with"] = (within, call, thisArg, ...args) =>
    this.#storage.run(within, () => call.apply(thisArg as never, args));

  bind<T>(within: Context, target: T): T {
    const call = target as (...args: unknown[]) => unknown;
    return ((...args: unknown[]) => this.#storage.run(within, () => call(...args))) as T;
  }

  enable(): this {
    return this;
  }

  disable(): this {
    this.#storage.disable();
    return this;
  }
}

function spans() {
  const exporter = new InMemorySpanExporter();
  const provider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  const tracer = provider.getTracer("test");
  return {
    tracer,
    finished: () =>
      exporter.getFinishedSpans().map((span) => ({
        name: span.name,
        attributes: span.attributes,
        status: span.status,
        id: span.spanContext().spanId,
        linkedIds: span.links.map((link) => link.context.spanId),
        parentId: span.parentSpanContext?.spanId,
      })),
  };
}

describeEachServer(
  "tracing and metrics adapters",
  (server) => {
    const clients = clientsOf(server);

    test("each wait and each hold has a span that records how it ended", async () => {
      const { tracer, finished } = spans();
      onTestFinished(traceConclave({ tracer }));
      const client = await clients.connect();
      const lock = await client.locks.acquire("a");
      await client.locks.acquire("a", { timeout: 50 }).catch(() => {});
      await lock.release();
      const lost = await client.locks.acquire("b");
      const over = new Promise((resolve) => lost.lost.addEventListener("abort", resolve));
      await client.kv.deleteAll("b/");
      await lost.verify().catch(() => {});
      await over;
      await (await client.election("c", { value: "me" }).campaign()).resign();
      const error = { code: 2, message: expect.any(String) };
      expect(finished()).toMatchObject([
        {
          name: "conclave.wait lock",
          attributes: { "conclave.names": ["a"] },
          status: { code: 0 },
        },
        { name: "conclave.wait lock", status: error },
        {
          name: "conclave.hold lock",
          attributes: { "conclave.end": "released", "conclave.fence": lock.fence.revision },
        },
        { name: "conclave.wait lock", attributes: { "conclave.names": ["b"] } },
        { name: "conclave.hold lock", attributes: { "conclave.end": "deleted" }, status: error },
        { name: "conclave.wait election", attributes: { "conclave.names": ["c"] } },
        { name: "conclave.hold election", attributes: { "conclave.end": "released" } },
      ]);
    });

    test("concurrent requests for one lock keep their own traces", async () => {
      const { tracer, finished } = spans();
      context.setGlobalContextManager(new Contexts());
      onTestFinished(() => context.disable());
      onTestFinished(traceConclave({ tracer }));
      const client = await clients.connect();
      const request = () =>
        tracer.startActiveSpan("request", async (span) => {
          await client.locks.request("a", () => tracer.startSpan("work").end());
          return span.spanContext().spanId;
        });
      for (const id of await Promise.all([request(), request(), request()])) {
        const names = finished().flatMap(({ name, parentId }) => (parentId === id ? [name] : []));
        expect(names).toEqual(["conclave.wait lock", "work", "conclave.hold lock"]);
      }
    });

    test("a queue job runs in a span, which records the error if it fails", async () => {
      const { tracer, finished } = spans();
      const mails = (await clients.connect()).queue<string>("mails");
      await mails.add("ada");
      let calls = 0;
      const handler = traceJobs<string>(
        "mails",
        async () => {
          calls += 1;
          if (calls === 1) throw new Error("no answer");
        },
        { tracer },
      );
      await using _ = mails.work(handler, { retries: 1, backoff: 10 });
      await expect.poll(() => finished().length, { timeout: 10_000 }).toBe(2);
      expect(finished()).toMatchObject([
        { name: "conclave.job mails", status: { code: 2, message: "Error: no answer" } },
        { name: "conclave.job mails", status: { code: 0 } },
      ]);
    });

    test("a job of a queue, a schedule or once has a span, which is active while it runs and has its error", async () => {
      const { tracer, finished } = spans();
      context.setGlobalContextManager(new Contexts());
      onTestFinished(() => context.disable());
      onTestFinished(traceConclave({ tracer }));
      const client = await clients.connect();
      const mails = client.queue<string>("mails");
      const query = (name: string) => tracer.startSpan(name).end();
      await mails.add("ada");
      let calls = 0;
      const send = traceJobs<string>("mails", async () => {
        query("send");
        calls += 1;
        if (calls === 1) throw new Error("no answer");
      });
      await using _ = mails.work(send, { retries: 1, backoff: 10 });
      await using report = client.schedule("report", "0 3 1 1 *", async () => query("count"));
      await report.runNow();
      expect(await client.once("migrate", async () => 7)).toBe(7);
      const jobs = () => finished().filter(({ name }) => name.startsWith("conclave.job"));
      await expect.poll(() => jobs().length, { timeout: 10_000 }).toBe(4);
      const told = jobs().map(({ name, attributes, status }) => [
        name,
        attributes["conclave.kind"],
        attributes["conclave.attempt"],
        status.code,
      ]);
      expect(told.sort()).toEqual([
        ["conclave.job mails", "queue", 1, 2],
        ["conclave.job mails", "queue", 2, 0],
        ["conclave.job once", "once", 1, 0],
        ["conclave.job report", "schedule", 1, 0],
      ]);
      expect(jobs().find(({ name }) => name === "conclave.job mails")?.attributes).toMatchObject({
        "messaging.system": "conclave",
        "messaging.destination.name": "mails",
        "messaging.operation.type": "process",
      });
      const lockSpans = finished().filter(({ name }) => name.endsWith(" lock"));
      expect(lockSpans.filter(({ parentId }) => parentId === undefined)).toEqual([]);
      const parentOf = (child: string) => {
        const id = finished().find(({ name }) => name === child)?.parentId;
        return finished().find((span) => span.id === id)?.name;
      };
      expect([parentOf("send"), parentOf("count")]).toEqual([
        "conclave.job mails",
        "conclave.job report",
      ]);
    });

    test.each(releasedSdks())(
      "every attempt at a job links to its producer, and release $version can read such a job",
      async ({ sdk }) => {
        const { tracer, finished } = spans();
        context.setGlobalContextManager(new Contexts());
        onTestFinished(() => context.disable());
        onTestFinished(traceConclave({ tracer }));
        const mails = (await clients.connect()).queue<string>("mails");
        const add = (value: string) =>
          tracer.startActiveSpan("request", (span) => mails.add(value).finally(() => span.end()));
        const named = (name: string) => finished().filter((span) => span.name === name);
        await add("ada");
        const worker = mails.work(() => Promise.reject(new Error("no answer")), {
          retries: 1,
          backoff: 10,
        });
        await expect.poll(() => named("conclave.job mails"), { timeout: 10_000 }).toHaveLength(2);
        await worker.close();
        const [added] = named("conclave.add mails");
        expect(added?.parentId).toBe(named("request")[0]?.id);
        expect(named("conclave.job mails").map(({ linkedIds }) => linkedIds)).toEqual([
          [added?.id],
          [added?.id],
        ]);

        await add("bob");
        const { namespace } = clients;
        await using earlier = await sdk.connect(server.deployment.endpoints, { namespace });
        const values: string[] = [];
        await using _ = earlier.queue<string>("mails").work(({ value }) => void values.push(value));
        await expect.poll(() => values, { timeout: 10_000 }).toEqual(["bob"]);
      },
    );

    test("a scrape omits a queue that cannot be read, and reads none after stop()", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      const register = new prometheus.Registry();
      const stop = meterConclave(prometheus, { register, queues: [client.queue("mails")] });
      onTestFinished(stop);
      expect(await register.metrics()).toContain('queue="mails"');
      faults.faultOf = () => "drop-request";
      expect(await register.metrics()).not.toContain('queue="mails"');
      faults.faultOf = () => undefined;
      stop();
      expect(await register.metrics()).not.toContain('queue="mails"');
    });

    test("Prometheus sees waits, held locks and queued jobs", async () => {
      const client = await clients.connect();
      const mails = client.queue<string>("mails");
      await mails.add("ada");
      const register = new prometheus.Registry();
      onTestFinished(meterConclave(prometheus, { register, clients: [client], queues: [mails] }));
      const lock = await client.locks.acquire("a");
      const waiting = client.locks.acquire("a");
      const text = await register.metrics();
      expect(text).toContain('conclave_client_connection_state{state="connected"} 1');
      expect(text).toContain('conclave_client_connection_state{state="disconnected"} 0');
      expect(text).toContain('conclave_client_held{kind="lock"} 1');
      expect(text).toContain('conclave_client_waiting{kind="lock"} 1');
      expect(text).toMatch(/conclave_client_queue_jobs\{queue="mails",state="waiting"\} 1/);
      await lock.release();
      await (await waiting).release();
      const after = await register.metrics();
      expect(after).toContain('conclave_client_held{kind="lock"} 0');
      expect(after).toContain('conclave_client_wait_seconds_count{kind="lock",result="granted"} 2');
      expect(after).toContain('conclave_client_hold_seconds_count{kind="lock",end="released"} 2');
    });
  },
  { sizes: [1] },
);
