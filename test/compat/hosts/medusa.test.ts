// @module-tag locks
// @module-tag adapters
// @module-tag needs/cores

import { transformSync } from "esbuild";
import { describe, expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { missingOf } from "../../support/tools.ts";
import { Application, codeOf, installed, PATIENCE_MS } from "./application.ts";

const medusa = await installed("@medusajs/locking");

/** `@medusajs/medusa/locking` only exports this package again. */
const PROGRAM = `
  const { MedusaModule } = require("@medusajs/framework/modules-sdk");
  const { createClient } = require("conclave/client");
  ${codeOf("medusa-locking", "is_default")}

  async function main() {
    const { locking } = await MedusaModule.bootstrap({
      moduleKey: "locking",
      defaultPath: "@medusajs/locking",
      declaration: { scope: "internal", options: modules[0].options },
    });
    await using observer = createClient("http://127.0.0.1:2379");
    const countHeld = async () => (await observer.locks.query("medusa/")).held.length;
    const seen = [];
    for (const length of [0, 1, 40]) {
      const keys = Array.from({ length }, (_, at) => "iitem_" + at);
      seen.push(await locking.execute(keys, countHeld, { timeout: 300 }));
    }
    await locking.acquire([], { ownerId: "ada" });
    await locking.acquire("cart", { ownerId: "ada", expire: 600 });
    seen.push(await locking.acquire("cart", { ownerId: "bob" }).catch(({ message }) => message));
    seen.push(await locking.release("cart", { ownerId: "bob" }), await countHeld());
    seen.push(await locking.release("cart", { ownerId: "ada" }), await countHeld());
    await MedusaModule.onApplicationShutdown();
    console.log(JSON.stringify(seen));
  }
  main();`;

describe.skipIf(!medusa.present)(`Medusa${missingOf([medusa])}`, { timeout: PATIENCE_MS }, () => {
  test("its locking module loads the guide's provider, which locks any number of keys", async () => {
    await using cluster = await ProcessCluster.start();
    using app = new Application(cluster.endpoints[0]!);
    const source = codeOf("medusa-locking", "class ConclaveLockingProvider");
    const { code } = transformSync(source, { loader: "ts", format: "cjs" });
    app.write("src/modules/conclave-locking/index.js", code);
    app.write("main.cjs", PROGRAM);
    const seen = [0, 1, 40, "Failed to acquire the lock medusa/cart", false, 1, true, 0];
    expect(await app.run([process.execPath, "main.cjs"])).toContain(JSON.stringify(seen));
  });
});
