// @module-tag rate-limits
// @module-tag adapters
// @module-tag needs/processes

import "reflect-metadata";
import type { AddressInfo } from "node:net";
import type { Client } from "@conclave/client";
import {
  expressRateLimitStore,
  fastifyRateLimitStore,
  nestThrottlerStorage,
  type RateLimitStoreOptions,
} from "@conclave/client/rate-limit";
import fastifyRateLimit from "@fastify/rate-limit";
import { Controller, Get, Module } from "@nestjs/common";
import { APP_GUARD, NestFactory } from "@nestjs/core";
import { ThrottlerGuard, ThrottlerModule, ThrottlerStorageService } from "@nestjs/throttler";
import express from "express";
import { type Options, rateLimit } from "express-rate-limit";
import fastify, { type FastifyRequest } from "fastify";
import { expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

/** Starts a framework's server that allows each caller `limit` requests in ten seconds. Returns its address. */
type Serve = (client: Client, limit: number, options?: RateLimitStoreOptions) => Promise<string>;

const serveExpress: Serve = async (client, limit, options) => {
  const app = express();
  const store = expressRateLimitStore(client, options);
  app.use(rateLimit({ windowMs: 10_000, limit, store, standardHeaders: "draft-6" }));
  app.get("/", (_, response) => void response.send("hello"));
  app.set("env", "production"); // Otherwise it responds with the stack trace.
  const server = app.listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
};

const serveFastify: Serve = async (client, limit, options) => {
  const app = fastify();
  await app.register(fastifyRateLimit, {
    max: limit,
    timeWindow: 10_000,
    store: fastifyRateLimitStore(client, options),
  });
  app.get("/", async () => "hello");
  onTestFinished(() => app.close());
  return app.listen({ port: 0, host: "127.0.0.1" });
};

const serveNest: Serve = async (client, limit, options) => {
  class Greeter {
    greet(): string {
      return "hello";
    }
  }
  Controller()(Greeter);
  Get()(
    Greeter.prototype,
    "greet",
    Object.getOwnPropertyDescriptor(Greeter.prototype, "greet") ?? {},
  );
  class App {}
  Module({
    imports: [
      ThrottlerModule.forRoot({
        throttlers: [{ ttl: 10_000, limit }],
        storage: nestThrottlerStorage(client, options),
      }),
    ],
    controllers: [Greeter],
    providers: [{ provide: APP_GUARD, useClass: ThrottlerGuard }],
  })(App);
  const app = await NestFactory.create(App, { logger: false });
  onTestFinished(() => app.close());
  await app.listen(0, "127.0.0.1");
  return `http://127.0.0.1:${(app.getHttpServer().address() as AddressInfo).port}`;
};

/** Sends one request for each wanted status, and returns the statuses with the remaining count. `"reset"` resets the key. */
async function expressResponses(options: Partial<Options>, steps: readonly (number | "reset")[]) {
  const limiter = rateLimit({ windowMs: 600_000, limit: 2, keyGenerator: () => "ada", ...options });
  const app = express();
  app.use(limiter);
  app.get("/:status", (request, response) => void response.sendStatus(+request.params.status));
  const listening = app.listen(0, "127.0.0.1");
  onTestFinished(() => void listening.close());
  await new Promise((resolve) => listening.once("listening", resolve));
  const { port } = listening.address() as AddressInfo;
  const responses: string[] = [];
  for (const step of steps) {
    if (step === "reset") await limiter.resetKey("ada");
    else {
      const { status, headers } = await fetch(`http://127.0.0.1:${port}/${step}`);
      responses.push(`${status} ${headers.get("x-ratelimit-remaining")}`);
      await limiter.getKey("ada"); // Queued behind a refund, which follows the response.
    }
  }
  return responses;
}

const EXPRESS_SCENARIOS: readonly [string, Partial<Options>, (number | "reset")[]][] = [
  ["every request counts", {}, [200, 500, 200, 200, "reset", 200]],
  ["a limit of 0", { limit: 0, validate: false }, [200, 200]],
  ["skipFailedRequests", { skipFailedRequests: true }, [500, 200, 404, 200, 200, 200, 200, 200]],
  ["skipSuccessfulRequests", { skipSuccessfulRequests: true }, [200, 200, 401, 200, 401, 200, 200]],
  [
    "a 429 that counts as a success",
    {
      skipSuccessfulRequests: true,
      requestWasSuccessful: (_, { statusCode }) => statusCode !== 401,
    },
    [401, 401, 401, 401, 401, "reset", 200, 401],
  ],
];

describeEachServer(
  "framework rate limiters",
  (server) => {
    const clients = clientsOf(server);
    const FRAMEWORKS = [
      { framework: "express-rate-limit", serve: serveExpress, remaining: "ratelimit-remaining" },
      { framework: "@fastify/rate-limit", serve: serveFastify, remaining: "x-ratelimit-remaining" },
      { framework: "@nestjs/throttler", serve: serveNest, remaining: "x-ratelimit-remaining" },
    ];

    test.each(FRAMEWORKS)(
      "$framework counts the requests to two processes together, and reports when to retry",
      async ({ serve, remaining }) => {
        const servers = [
          await serve(await clients.connect(), 4),
          await serve(await clients.connect(), 4),
        ];
        const answers: Response[] = [];
        for (let call = 0; call < 6; call += 1) answers.push(await fetch(servers[call % 2]!));
        expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 200, 429, 429]);
        expect(answers[0]?.headers.get(remaining)).toBe("3");
        expect(answers[3]?.headers.get(remaining)).toBe("0");
        const retryAfter = Number(answers[5]?.headers.get("retry-after"));
        expect(retryAfter).toBeGreaterThan(5);
        expect(retryAfter).toBeLessThanOrEqual(11);
      },
      30_000,
    );

    test.each(FRAMEWORKS)(
      "$framework rejects requests while the server is unavailable, or allows them if so configured",
      async ({ serve }) => {
        const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
        const options = { timeout: "200ms" } as const;
        const [closed, open] = [
          await serve(client, 4, options),
          await serve(client, 4, { ...options, name: "open", unavailable: "allow" }),
        ];
        faults.faultOf = () => "drop-request";
        const refusal = await fetch(closed);
        expect(refusal.status).toBe(503);
        expect(await refusal.text()).not.toMatch(/127\.0\.0\.1|Lease|KV/);
        expect((await fetch(open)).status).toBe(200);
      },
      30_000,
    );

    test.each(EXPRESS_SCENARIOS)(
      "express-rate-limit responds as with its memory store: %s",
      async (_, options, steps) => {
        const store = expressRateLimitStore(await clients.connect(), { timeout: "10s" });
        const original = await expressResponses(options, steps);
        expect(await expressResponses({ ...options, store }, steps)).toEqual(original);
      },
    );

    test.each([0, 60_000, 600_000])(
      "@nestjs/throttler blocks as with its own storage: blockDuration %i",
      async (blockDuration) => {
        const original = new ThrottlerStorageService();
        onTestFinished(() => original.onApplicationShutdown());
        const ours = nestThrottlerStorage(await clients.connect(), { timeout: "10s" });
        for (const key of ["ada", "ada", "bob", "ada", "ada", "bob"]) {
          const args = [key, 60_000, 2, blockDuration, "default"] as const;
          const [expected, actual] = [
            await original.increment(...args),
            await ours.increment(...args),
          ];
          expect(actual).toMatchObject({
            totalHits: expected.totalHits,
            isBlocked: expected.isBlocked,
          });
          if (!expected.isBlocked) continue;
          expect(Math.abs(actual.timeToBlockExpire - expected.timeToBlockExpire)).toBeLessThan(10);
        }
      },
    );

    test.each(["allow", "refuse"] as const)(
      "@nestjs/throttler with a blockDuration follows unavailable: %s",
      async (unavailable) => {
        const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
        faults.faultOf = () => "drop-request";
        const storage = nestThrottlerStorage(client, { timeout: "200ms", unavailable });
        const { isBlocked } = await storage.increment("ada", 1_000, 2, 60_000, "default");
        expect(isBlocked).toBe(unavailable === "refuse");
      },
    );

    test("a numeric key is treated as its string", async () => {
      const store = expressRateLimitStore(await clients.connect(), { name: "numbers" });
      store.init({ limit: 5, windowMs: 10_000 });
      await store.increment(42 as unknown as string);
      expect(await store.increment("42")).toMatchObject({ totalHits: 2 });
    });

    test("under a limit of 0, which express-slow-down passes, nothing is counted", async () => {
      const store = expressRateLimitStore(await clients.connect());
      store.init({ limit: 0, windowMs: 60_000 });
      await store.increment("ada");
      expect((await store.increment("ada")).totalHits).toBe(1);
    });

    test("a limit that depends on the request is rejected with a remedy, because the store does not receive it", async () => {
      const store = expressRateLimitStore(await clients.connect());
      store.init({ limit: () => 5, windowMs: 1_000 });
      await expect(store.increment("ada")).rejects.toThrow(/limit must be a number for this store/);
    });

    test("@fastify/rate-limit can peek at a limit and return a permit", async () => {
      const app = fastify();
      await app.register(fastifyRateLimit, {
        global: false,
        store: fastifyRateLimitStore(await clients.connect()),
      });
      const check = app.createRateLimit({ max: 2, timeWindow: 10_000 });
      const remaining = async (request: FastifyRequest) => [
        await check(request),
        await check(request, { increment: false }),
        await check(request, { refund: true }),
      ];
      app.get("/", async (request) =>
        (await remaining(request)).map((each) => ("remaining" in each ? each.remaining : null)),
      );
      onTestFinished(() => app.close());
      const url = await app.listen({ port: 0, host: "127.0.0.1" });
      expect(await (await fetch(url)).json()).toEqual([1, 1, 2]);
    });

    test("@fastify/rate-limit gets an error for each setting that this store does not support", async () => {
      const store = fastifyRateLimitStore(await clients.connect());
      const app = fastify();
      const registered = app.register(fastifyRateLimit, { ban: 3, store });
      await expect(registered).rejects.toThrow("ban has no effect with this store");
    });
  },
  { sizes: [1] },
);
