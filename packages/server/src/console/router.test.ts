// @module-tag console
// @module-tag needs/node

import type { WebAnswer } from "@conclave/rpc";
import { expect, test } from "vitest";
import type { GuardedRequest } from "../http/guarded-request.ts";
import { viewedMachine } from "../testing/viewed-machine.ts";
import { ConsoleRouter } from "./router.ts";

test("the member keeps running if an upgrade has replaced the console's files", async () => {
  const errors: string[] = [];
  const options = {
    member: viewedMachine({ revision: 0, observeKeys() {} }).view,
    countRequests: () => 0,
    hostNames: [],
    logger: { error: (message: string) => errors.push(message) },
  } as unknown as ConstructorParameters<typeof ConsoleRouter>[0];
  const router = new ConsoleRouter(options, () => Promise.reject(new Error("no such file")));
  const answer = await new Promise<WebAnswer>((resolve) => {
    const asked = { method: "GET", path: "/ui/", host: "localhost", headers: new Map() };
    expect(router.answer({ ...asked, answer: resolve } as unknown as GuardedRequest)).toBe(true);
  });
  expect(answer).toMatchObject({
    status: 503,
    body: expect.stringContaining("Restart this member"),
  });
  expect(errors).toHaveLength(1);
});
