// @module-tag console
// @module-tag needs/node

import type { WebAnswer, WebRequest } from "@conclave/rpc";
import { expect, test } from "vitest";
import { GuardedRequest } from "../http/guarded-request.ts";
import { viewedMachine } from "../testing/viewed-machine.ts";
import { ConsoleRouter } from "./router.ts";

type Load = ConstructorParameters<typeof ConsoleRouter>[1];

function routerOf(load: Load, errors: string[] = []): ConsoleRouter {
  const options = {
    member: viewedMachine({ revision: 0, observeKeys() {} }).view,
    countRequests: () => 0,
    hostNames: [],
    protectedMode: { refuses: () => false, reportRefusal: () => "" },
    logger: { error: (message: string) => errors.push(message) },
  } as unknown as ConstructorParameters<typeof ConsoleRouter>[0];
  return new ConsoleRouter(options, load);
}

function requestOf(path: string, answer: (answer: WebAnswer) => void = () => {}) {
  const asked = { method: "GET", path, host: "localhost", headers: new Map(), answer };
  const raw = asked as unknown as WebRequest;
  return { raw, guarded: new GuardedRequest(raw, viewedMachine({}).boundary) };
}

test("the member keeps running if an upgrade has replaced the console's files", async () => {
  const errors: string[] = [];
  const router = routerOf(() => Promise.reject(new Error("no such file")), errors);
  const answer = await new Promise<WebAnswer>((resolve) => {
    expect(router.answer(requestOf("/ui/", resolve).guarded)).toBe(true);
  });
  expect(answer).toMatchObject({
    status: 503,
    body: expect.stringContaining("Restart this member"),
  });
  expect(errors).toHaveLength(1);
});

test("a request that is cancelled while the console loads is not served", async () => {
  const served: string[] = [];
  class Console {
    answer({ path }: WebRequest): void {
      served.push(path);
    }
  }
  const router = routerOf((async () => ({ Console })) as unknown as Load);
  const [cancelled, open] = [requestOf("/ui/api/events"), requestOf("/ui/api/live")];
  router.answer(cancelled.guarded);
  router.answer(open.guarded);
  cancelled.raw.onCancel!();
  await expect.poll(() => served).toEqual(["/ui/api/live"]);
});
