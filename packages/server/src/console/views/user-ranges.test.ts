// @module-tag auth
// @module-tag console
// @module-tag needs/node

import { connect } from "@conclave/client";
import type { Overview, Update } from "@conclave/console";
import { expect, test } from "vitest";
import { runningMember } from "../../testing/running-member.ts";
import { RANGES_MAX } from "./user-ranges.ts";

test("overlapping ranges count a key once, and ranges beyond the limit are merged and not counted", async () => {
  const { server } = await runningMember({ bcryptCost: 4 });
  const url = server.clientUrls[0]!;
  await using root = await connect(url, { auth: { username: "root", password: "root" } });
  const { users } = root;
  for (const name of ["root", "app"]) {
    await users.addRole(name);
    await users.add(name, name);
    await users.grantRole(name, name);
  }
  for (const key of ["a/b/1", "b", "z"]) await root.kv.put(key, "");
  for (const prefix of ["a/", "a/b/"]) await users.grantPermission("app", "read", { prefix });
  await users.enableAuth();
  const body = JSON.stringify({ name: "app", password: "app" });
  const session = await fetch(`${url}/ui/api/session`, { method: "POST", body });
  const headers = { cookie: session.headers.get("set-cookie")!.split(";")[0]! };
  const overview = async (): Promise<Update<Overview>> => {
    const response = await fetch(`${url}/ui/api/live?view=overview`, { headers });
    let text = "";
    for await (const part of response.body!.pipeThrough(new TextDecoderStream())) {
      text += part;
      if (/^data: {.*\n/m.test(text)) break;
    }
    return JSON.parse(/^data: ({.*)/m.exec(text)![1]!);
  };
  expect(await overview()).toMatchObject({ view: { keys: 1 }, viewer: { writable: [] } });

  for (let at = 0; at <= RANGES_MAX; at += 1) {
    await users.grantPermission("app", "readwrite", { prefix: `k${100 + at}/` });
  }
  const { view, viewer } = await overview();
  expect([view.keys, viewer.writable?.length]).toEqual([null, RANGES_MAX]);
  expect(viewer.writable?.at(-1)).toEqual(["k199/", "k2000"]);
});
