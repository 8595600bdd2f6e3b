// @module-tag adapters
// @module-tag needs/cores

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { CertificateAuthority } from "../../support/certificates.ts";
import { CuttingProxy } from "../../support/cutting-proxy.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import type { RunningCommand } from "../../support/run-command.ts";
import { missingOf, openssl } from "../../support/tools.ts";
import { Application, installed, PATIENCE_MS, PATIENTLY } from "./application.ts";

const workerd = await installed("workerd");

/** Calls the handler for each line of its input. */
const RUNTIME = `
  const { handler } = await import(process.argv[2]).then((module) => module.default ?? module);
  for await (const order of (await import("node:readline")).createInterface(process.stdin)) {
    console.log(order, await handler({ order }));
  }`;

describe.each(["cjs", "esm"] as const)(
  "a function bundled as %s",
  { timeout: PATIENCE_MS },
  (format) => {
    const bundle = `./bundle.${format === "cjs" ? "cjs" : "mjs"}`;

    async function bundled(endpoint: string): Promise<Application> {
      const app = new Application(endpoint);
      app.writeRecipe("handler.mjs");
      app.write("runtime.mjs", RUNTIME);
      await app.bundle("handler.mjs", bundle, format);
      return app;
    }

    test("opens nothing and keeps no process running until it is called", async () => {
      await using cluster = await ProcessCluster.start();
      await using proxy = await CuttingProxy.start(cluster.endpoints[0]!);
      using app = await bundled(proxy.endpoint);
      expect(await app.run([process.execPath, bundle])).toBe("");
      expect(proxy.passed.up).toBe(0);
    });

    test("acquires locks after a thaw, whatever has become of its connection and its lease", async () => {
      await using cluster = await ProcessCluster.start();
      await using proxy = await CuttingProxy.start(cluster.endpoints[0]!);
      await using observer = await connect(cluster.endpoints);
      using app = await bundled(proxy.endpoint);
      const instance = app.start([process.execPath, "runtime.mjs", bundle]);
      const goSilent = () => proxy.arm({ kind: "black-hole", direction: "up", afterBytes: 0 });
      const expiry = () => expect.poll(() => observer.leases.list(), PATIENTLY).toEqual([]);
      const freezes: Record<string, () => unknown> = {
        first: () => {},
        reset: () => proxy.resetAll(),
        silent: goSilent,
        expired: expiry,
        "expired-and-silent": () => expiry().then(goSilent),
      };
      for (const [order, whileFrozen] of Object.entries(freezes)) {
        instance.kill("SIGSTOP");
        await whileFrozen();
        instance.write(`${order}\n`);
        instance.kill("SIGCONT");
        await instance.waitForOutput(
          new RegExp(`^${order} shipped with fence \\d+$`, "m"),
          PATIENCE_MS,
        );
      }
    });
  },
);

/**
 * Serves a bundle in workerd, which may connect only to loopback.
 * @returns its URL, and the process
 */
async function serve(
  app: Application,
  entry: string,
  compatibility: string,
  ca?: string,
): Promise<{ readonly url: string; readonly running: RunningCommand }> {
  const trust =
    ca === undefined ? "" : `, tlsOptions = (trustedCertificates = [${JSON.stringify(ca)}])`;
  const [port] = await freePorts(1);
  await app.bundle(entry, "bundle.mjs", "esm");
  app.write(
    "config.capnp",
    `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (
      services = [
        (name = "main", worker = (modules = [(name = "main", esModule = embed "bundle.mjs")], ${compatibility})),
        (name = "internet", network = (allow = ["127.0.0.1/32"]${trust})),
      ],
      sockets = [(name = "http", address = "127.0.0.1:${port}", http = (), service = "main")],
    );`,
  );
  const binary: string = createRequire(import.meta.url)(workerd.path).default;
  const running = app.start([binary, "serve", "config.capnp", "--control-fd=1", "--verbose"]);
  await running.waitForOutput(/"listen"/, PATIENCE_MS);
  return { url: `http://127.0.0.1:${port}`, running };
}

const NODE_COMPATIBILITY =
  'compatibilityDate = "2026-04-01", compatibilityFlags = ["nodejs_compat"]';

const answerOf = async (url: string) => (await fetch(url)).text();

describeEachServer(
  `workerd${missingOf([workerd])}`,
  (server) => {
    const options = { skip: !workerd.present, timeout: PATIENCE_MS };

    test(
      "with Node.js compatibility, concurrent requests count under a lock",
      options,
      async () => {
        const { endpoints } = server.deployment;
        await using observer = await connect(endpoints);
        using app = new Application(endpoints[0]!);
        app.writeRecipe("worker.mjs");
        const { url, running } = await serve(app, "worker.mjs", NODE_COMPATIBILITY);
        const lock = await observer.locks.acquire("counter");
        const answers = Promise.all([1, 2, 3, 4].map(() => answerOf(url)));
        await expect.poll(() => observer.kv.count("counter/"), PATIENTLY).toBe(5);
        await lock.release();
        expect((await answers).sort()).toEqual(["1", "2", "3", "4"]);
        expect(await answerOf(url)).toBe("5");
        expect(await observer.kv.count("counter/")).toBe(0);
        // An exception after the response appears only in the log.
        running.kill("SIGKILL");
        expect((await running.result()).stderr).not.toMatch(/uncaught exception|not implemented/i);
      },
    );

    test(
      "with only fetch, a lock waits in the SDK's queue and has a fence in its order",
      options,
      async () => {
        const { endpoints } = server.deployment;
        await using observer = await connect(endpoints, { namespace: "shop/" });
        using app = new Application(endpoints[0]!);
        app.writeRecipe("lock.mjs");
        app.write(
          "main.mjs",
          `import { withLock } from "./lock.mjs";
        const work = ({ fence }) => Response.json(typeof process === "undefined" && fence);
        export default { fetch: () => withLock("shop/café", work) };`,
        );
        const { url } = await serve(app, "main.mjs", 'compatibilityDate = "2024-01-01"');
        const queued = (count: number) =>
          eventually(async () => expect(await observer.kv.count("café/")).toBe(count), PATIENCE_MS);
        await using other = await connect(endpoints, { namespace: "shop/" });
        const before = await observer.locks.acquire("café");
        const answer = answerOf(url);
        await queued(2);
        const acquiring = other.locks.acquire("café");
        await queued(3);
        const { items } = await observer.kv.getAll("café/");
        await before.release();
        const fences = [
          before.fence.revision,
          Number(await answer),
          (await acquiring).fence.revision,
        ];
        expect(fences).toEqual(
          items.map(({ createRevision }) => createRevision).sort((a, b) => a - b),
        );
        expect(await observer.kv.count("café/")).toBe(1);
      },
    );
  },
  { sizes: [1] },
);

test(`workerd reaches a member by its host name, over TLS, and refuses certificates that it would ignore${missingOf([workerd, openssl])}`, {
  skip: !workerd.present || !openssl.present,
  timeout: PATIENCE_MS,
}, async () => {
  await using authority = await CertificateAuthority.create();
  const { certFile, keyFile } = await authority.issue("localhost");
  const [port] = await freePorts(1);
  await using cluster = await ProcessCluster.start({
    each: ({ clientPort }) => ({
      flags: [
        ...["--listen-client-urls", `http://127.0.0.1:${clientPort},https://127.0.0.1:${port}`],
        ...["--cert-file", certFile, "--key-file", keyFile],
      ],
    }),
  });
  using app = new Application(cluster.endpoints[0]!);
  app.writeRecipe("worker.mjs", (recipe) =>
    recipe.replace("http://127.0.0.1:2379", `https://localhost:${port}`),
  );
  const ca = readFileSync(authority.ca.certFile, "utf8");
  const worker = await serve(app, "worker.mjs", NODE_COMPATIBILITY, ca);
  expect(await answerOf(worker.url)).toBe("1");

  app.write(
    "pinned.mjs",
    `import { connect } from "conclave/client";
    const connecting = () => connect("https://localhost:${port}", { tls: { ca: ${JSON.stringify(ca)} } });
    export default { fetch: () => connecting().catch((error) => new Response(error.message)) };`,
  );
  const pinned = await serve(app, "pinned.mjs", NODE_COMPATIBILITY, ca);
  expect(await answerOf(pinned.url)).toMatch(/workerd ignores certificates/);
});
