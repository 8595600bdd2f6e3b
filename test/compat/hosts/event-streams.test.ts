// @module-tag watch
// @module-tag adapters
// @module-tag needs/cores

import { expect, test } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import { Application, isListening, PATIENCE_MS, PATIENTLY } from "./application.ts";

test("the guide's event streams end at the signal, without a warning", {
  timeout: PATIENCE_MS,
}, async () => {
  const [port = 0] = await freePorts(1);
  using app = new Application("127.0.0.1:2379");
  app.write("app.mjs", "export const client = []; // The streams need no cluster.");
  app.writeRecipe("events.mjs", (text) => text.replace("3000", `${port}, "127.0.0.1"`));
  const server = app.start([process.execPath, "events.mjs"]);
  await expect.poll(() => isListening(port), PATIENTLY).toBe(true);
  const streams = await Promise.all(
    Array.from({ length: 20 }, () => fetch(`http://127.0.0.1:${port}`)),
  );
  server.kill("SIGTERM");
  for (const stream of streams) expect(await stream.text()).toBe("retry: 500\n\n");
  expect(await server.result(PATIENCE_MS / 2)).toMatchObject({ signal: "SIGTERM", stderr: "" });
});
