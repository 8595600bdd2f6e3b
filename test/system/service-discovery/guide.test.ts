// @module-tag discovery
// @module-tag docs
// @module-tag needs/processes

/** Runs the commands and configuration files of the guide with the real Traefik, CoreDNS and Prometheus. */
import { Resolver } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import { quoted, Started, until } from "../../support/started-process.ts";
import {
  conclaveServer,
  coredns,
  missingOf,
  prometheus,
  python,
  traefik,
} from "../../support/tools.ts";
import { serve, startRegistry } from "./support.ts";

const missing = missingOf([conclaveServer, python, traefik, coredns, prometheus]);
const guide = readFileSync(
  new URL("../../../docs/guides/traefik-coredns-prometheus.md", import.meta.url),
  "utf8",
);
const blocks = [...guide.matchAll(/```\w+\n(.*?)```/gs)].map(([, block]) => block!);

/** The guide's setup in a temporary directory, on free ports. */
async function setUp() {
  const registry = await startRegistry();
  const directory = await mkdtemp(join(tmpdir(), "conclave-guide-"));
  const [httpPort, dnsPort, prometheusPort] = await freePorts(3);
  const started: Started[] = [];
  onTestFinished(async () => {
    for (const each of started) await each[Symbol.asyncDispose]();
    await rm(directory, { recursive: true, force: true });
  });
  const block = (start: string): string =>
    blocks
      .find((text) => text.startsWith(start))!
      .replace(
        /:(2379|8000|1053)\b/g,
        (_, port: string) =>
          `:${{ 8000: httpPort, 1053: dnsPort }[port] ?? new URL(registry.url).port}`,
      );
  const shell = (script: string): Started => {
    const commands = script.replace(
      /\bconclave (?=put|register)/g,
      `${quoted([conclaveServer.path])} `,
    );
    const env = { ETCDCTL_ENDPOINTS: registry.url };
    started.push(new Started(["sh", "-ec", `cd ${quoted([directory])}\n${commands}`], { env }));
    return started.at(-1)!;
  };
  const start = async (file: string, command: readonly string[], edit = (text: string) => text) => {
    await writeFile(join(directory, file), edit(block(`# ${file}`)));
    shell(`exec ${quoted(command)}`);
  };
  const resolver = new Resolver({ timeout: 2_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${dnsPort}`]);
  return {
    ...registry,
    block,
    shell,
    resolver,
    proxy: `http://127.0.0.1:${httpPort}/`,
    api: `http://127.0.0.1:${prometheusPort}/api/v1`,
    startTraefik: (edit?: (text: string) => string) =>
      start("traefik.yml", [traefik.path, "--configfile", "traefik.yml"], edit),
    startCoreDns: () => start("Corefile", [coredns.path, "-conf", "Corefile"]),
    startPrometheus: () =>
      start(
        "prometheus.yml",
        [
          prometheus.path,
          "--config.file",
          "prometheus.yml",
          "--web.listen-address",
          `127.0.0.1:${prometheusPort}`,
        ],
        (text) => text.replaceAll(": 5s", ": 1s"),
      ),
  };
}

async function getText(url: string): Promise<string> {
  const response = await fetch(url);
  return `${response.status} ${(await response.text()).trim()}`;
}

const sorted = (values: Iterable<unknown>): string[] =>
  [...new Set([...values].map(String))].sort();

describe.skipIf(missing !== "")(
  `Traefik, CoreDNS and Prometheus${missing}`,
  { timeout: 300_000 },
  () => {
    test("a rolling deploy under load loses no request, and a killed instance leaves all three", async () => {
      const { block, shell, resolver, proxy, api, ...programs } = await setUp();
      expect(await shell(block("mkdir site") + block("conclave put")).status).toBe(0);
      await Promise.all([
        programs.startTraefik(),
        programs.startCoreDns(),
        programs.startPrometheus(),
      ]);
      const ports = await freePorts(5);
      /** Each instance serves its port as its page. The time limits leave room for a busy machine. */
      const launch = (at: number, ttl = "10m"): Started => {
        const port = String(ports[at]);
        const command = block("conclave register")
          .replaceAll("8081", port)
          .replace("--directory site", `--directory site${port}`)
          .replace("--check-http", `--ttl ${ttl} --drain 12s --check-timeout 1m --check-http`);
        return shell(
          `cp -r site site${port}; echo ${port} > site${port}/index.html; exec ${command}`,
        );
      };
      const portsAt = (...indexes: number[]) => sorted(indexes.map((at) => ports[at]));
      const routed = async (): Promise<string[]> => {
        const pages: string[] = [];
        for (let n = 0; n < 12; n += 1) pages.push((await getText(proxy)).replace("200 ", ""));
        return sorted(pages);
      };
      const resolved = async () =>
        sorted((await resolver.resolveSrv("web.svc.internal")).map(({ port }) => port));
      const scraped = async (): Promise<string[]> => {
        const { data } = JSON.parse(await (await fetch(`${api}/targets`)).text());
        const targets: { labels: Record<string, string> }[] = data.activeTargets;
        for (const { labels } of targets) expect(labels.meta_version).toBe("1");
        return sorted(targets.map(({ labels }) => labels.instance?.split(":")[1]));
      };
      const untilListed = async (...indexes: number[]): Promise<void> => {
        for (const list of [routed, resolved, scraped])
          await until(async () => expect(await list()).toEqual(portsAt(...indexes)));
      };

      const old = [launch(0), launch(1)];
      await until(async () => expect(await routed()).toEqual(portsAt(0, 1)));
      expect(await resolver.resolve4("web.svc.internal", { ttl: true })).toEqual([
        { address: "127.0.0.1", ttl: 5 },
      ]);

      let isDeploying = true;
      onTestFinished(() => {
        isDeploying = false;
      });
      const pages: string[] = [];
      const load = Array.from({ length: 3 }, async () => {
        while (isDeploying) {
          pages.push(await getText(proxy).catch((error: Error) => `${error} ${error.cause}`));
          await sleep(10);
        }
      });
      for (const [at, instance] of old.entries()) {
        await until(() => expect(pages).toContain(`200 ${ports[at]}`));
        launch(at + 2);
        await until(() => expect(pages).toContain(`200 ${ports[at + 2]}`));
        instance.child.kill("SIGTERM");
      }
      expect(await Promise.all(old.map(({ status }) => status))).toEqual([143, 143]);
      const count = pages.length;
      await until(() => expect(pages.length).toBeGreaterThan(count + 20));
      isDeploying = false;
      await Promise.all(load);
      expect(sorted(pages)).toEqual(portsAt(0, 1, 2, 3).map((port) => `200 ${port}`));

      const doomed = launch(4, "3s");
      await untilListed(2, 3, 4);
      await until(async () =>
        expect(await getText(`${api}/query?query=web_ready`)).toContain(`:${ports[2]}"`),
      );
      doomed.signalGroup("SIGKILL");
      await untilListed(2, 3);
    });

    test("an SDK client with a namespace publishes its weights, and no other registration breaks its route", async () => {
      const { newClient, resolver, proxy, startTraefik, startCoreDns } = await setUp();
      const prod = await newClient({ namespace: "prod/" });
      await prod.kv.put("traefik/http/routers/web/rule", "PathPrefix(`/`)");
      await prod.kv.put("traefik/http/routers/web/service", "web_v2");
      const publish = { name: "web_v2", traefik: true, coredns: { zone: "prod.svc.internal" } };
      for (const weight of [3, 1, 0]) {
        const addr = await serve((_, response) => response.end(String(weight)));
        await prod.services.register("web/v2", { addr, weight }, { publish });
      }
      await prod.services.register("traefik", { addr: "http://127.0.0.1:1" });
      await prod.services.register(
        "Web_v2",
        { addr: "127.0.0.1:1" },
        { publish: { traefik: true } },
      );
      await prod.services.register(
        "db",
        { addr: "[::1]:5432" },
        { publish: { coredns: publish.coredns } },
      );
      await Promise.all([
        startTraefik((text) => `${text}    rootKey: prod/traefik\n`),
        startCoreDns(),
      ]);
      await until(async () => {
        const pages: string[] = [];
        for (let n = 0; n < 4; n += 1) pages.push(await getText(proxy));
        expect(pages.sort()).toEqual(["200 1", "200 3", "200 3", "200 3"]);
        const records = await resolver.resolveSrv("web_v2.prod.svc.internal");
        expect(sorted(records.map(({ weight }) => weight))).toEqual(["25", "75"]);
        expect(await resolver.resolve6("db.prod.svc.internal")).toEqual(["::1"]);
      });
    });
  },
);
