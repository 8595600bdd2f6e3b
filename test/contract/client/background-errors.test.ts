// @module-tag basics
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { AuthServer, PASSWORD, USER } from "../../support/auth-server.ts";

const PATIENCE = { timeout: 20_000 };

test("registrations, views and holds report denied credentials and recover; a denied start rejects", async () => {
  await using server = await AuthServer.start("conclave", { tokens: "simple" });
  let password = PASSWORD;
  await using client = await connect(server.endpoints, {
    auth: { username: USER, password: () => password },
  });
  const denied = { code: "PERMISSION_DENIED" };
  await expect(client.services.register("bob/api", { addr: "a:1" })).rejects.toMatchObject(denied);
  await expect(client.services.use("bob/api")).rejects.toMatchObject(denied);
  await expect(client.live("bob/k", ({ text }) => text, { fallback: "" })).rejects.toMatchObject(
    denied,
  );

  const errors: Record<string, unknown> = {};
  const reporting = (name: string) => ({
    onError: (error: unknown) => Object.assign(errors, { [name]: error }),
  });
  const me = await client.services.register(
    "alice/api",
    { addr: "a:1" },
    reporting("registration"),
  );
  const service = await client.services.use("alice/api", reporting("service"));
  const mirror = await client.mirror({ key: "alice/k" }, undefined, reporting("mirror"));
  const live = await client.live("alice/k", ({ text }) => text, {
    fallback: "",
    ...reporting("live"),
  });

  const lock = await client.locks.acquire("alice/lock", {
    session: client.session.fork({ ttl: "10m" }),
  });

  await server.asRoot((root) => root.users.changePassword(USER, "new-password"));
  const member = server.deployment.members[0]!;
  await member.terminate(); // So that the watches have to be created again.
  await member.restart();
  const refused = expect.objectContaining({ code: "UNAUTHENTICATED" });
  await expect
    .poll(() => errors, PATIENCE)
    .toEqual({ registration: refused, service: refused, mirror: refused, live: refused });
  expect([me.state, service.stale, mirror.synced]).toEqual(["healing", true, false]);
  await expect(me.update({ weight: 7 })).rejects.toEqual(refused);

  password = "new-password";
  await server.asRoot((root) => root.kv.put("alice/k", "changed"));
  const shown = () => [
    me.state,
    service.endpoints[0]?.weight,
    mirror.get("alice/k")?.text,
    live.value,
  ];
  await expect.poll(shown, PATIENCE).toEqual(["registered", 7, "changed", "changed"]);

  // The holder watches its key again, too.
  expect(lock.lost.aborted).toBe(false);
  await server.asRoot((root) => root.kv.delete(lock.key));
  await expect.poll(() => lock.lost.reason, PATIENCE).toMatchObject({ reason: "deleted" });
}, 90_000);
