// @module-tag discovery
// @module-tag needs/processes

/** Runs the documented configuration of HAProxy, Traefik, CoreDNS and Prometheus on a host of its own, while members hang and die. */
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client, Registration } from "@conclave/client";
import { expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { separateHosts } from "../../support/hosts/network.ts";
import { SdkProcess } from "../../support/hosts/sdk-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import {
  builtClient,
  conclaveServer,
  coredns,
  haproxy,
  missingOf,
  prometheus,
  traefik,
} from "../../support/tools.ts";

const missing = missingOf([
  conclaveServer,
  builtClient,
  separateHosts,
  haproxy,
  traefik,
  coredns,
  prometheus,
]);

/** The code block of a page that starts with `# <file>`. */
function documented(page: string, file: string): string {
  const text = readFileSync(new URL(`../../../docs/${page}.md`, import.meta.url), "utf8");
  return [...text.matchAll(/```\w+\n(.*?)```/gs)].find(([, block]) =>
    block!.startsWith(`# ${file}\n`),
  )![1]!;
}

/** Starts the four programs on the host `edge`. All their connections go to the first of `members` that is healthy. */
async function startEdge({ network, directory }: ProcessCluster, members: readonly string[]) {
  const edge = await SdkProcess.start(network, "edge");
  const start = async (
    page: string,
    file: string,
    command: readonly string[],
    edit = (text: string) => text,
  ) => {
    await writeFile(join(directory, file), edit(documented(page, file)));
    network.spawn("edge", [...command, join(directory, file)]);
  };
  await start("reference/discovery", "haproxy.cfg", [haproxy.path, "-f"], (text) =>
    `${text}    balance first\n`.replace(/10\.0\.0\.(\d)/g, (_, at) =>
      network.addressOf(members[at - 1]!),
    ),
  );
  await start("reference/discovery", "Corefile", [coredns.path, "-conf"]);
  const guide = "guides/traefik-coredns-prometheus";
  await start(guide, "traefik.yml", [traefik.path, "--configfile"]);
  const storage = `--storage.tsdb.path=${join(directory, "prometheus")}`;
  await start(guide, "prometheus.yml", [
    prometheus.path,
    storage,
    "--web.listen-address=127.0.0.1:9090",
    "--config.file",
  ]);
  /** Each returns the ports of the instances that one program uses. */
  return {
    routed: () =>
      edge.run(async () => {
        const pages = new Set<string>();
        for (let n = 0; n < 4; n += 1)
          pages.add(await (await fetch("http://127.0.0.1:8000/")).text());
        return [...pages].sort().join();
      }),
    resolved: () =>
      edge.run(async () => {
        const resolver = new (process.getBuiltinModule("node:dns/promises").Resolver)({
          timeout: 1_000,
          tries: 1,
        });
        resolver.setServers(["127.0.0.1:1053"]);
        return (await resolver.resolveSrv("web.svc.internal"))
          .map(({ port }) => port)
          .sort()
          .join();
      }),
    scraped: () =>
      edge.run(async () => {
        const text = await (await fetch("http://127.0.0.1:9090/api/v1/targets")).text();
        const targets: { labels: { instance: string } }[] = JSON.parse(text).data.activeTargets;
        return targets
          .map(({ labels }) => labels.instance.split(":")[1])
          .sort()
          .join();
      }),
  };
}

test.skipIf(missing !== "")(
  `routes and DNS follow a deploy while the leader hangs, and stay when all members are down${missing}`,
  async ({ annotate }) => {
    await using cluster = await ProcessCluster.start({ members: 3, hasHosts: true });
    const { network } = cluster;
    const leader = await cluster.leader();
    const app = await SdkProcess.start<{ client: Client; instance?: Registration }>(network, "app");
    await app.run(async ({ sdk, state }, urls) => {
      state.client = await sdk.connect(urls, { timeout: "30s", session: { ttl: "1m" } });
      await state.client.kv.put("traefik/http/routers/web/rule", "PathPrefix(`/`)");
      await state.client.kv.put("traefik/http/routers/web/service", "web");
    }, cluster.urls);
    /** Replaces the instance by one that responds with its port. */
    const deploy = (port: number) =>
      app.run(
        async ({ state }, host, port) => {
          process
            .getBuiltinModule("node:http")
            .createServer((_, response) => response.end(String(port)))
            .listen(port);
          const publish = { traefik: true, coredns: { zone: "svc.internal" } };
          const old = state.instance;
          state.instance = await state.client.services.register(
            "web",
            { addr: `${host}:${port}` },
            { publish, drain: 0 },
          );
          await old?.close();
        },
        network.addressOf("app"),
        port,
      );
    await deploy(8081);
    const views = await startEdge(
      cluster,
      [leader, ...cluster.othersThan(leader)].map(({ name }) => name),
    );
    /** @returns for each program, the time until it uses only this port */
    const follow = async (port: string): Promise<Record<string, number>> => {
      const startMs = performance.now();
      const times = Object.entries(views).map(async ([name, view]) => {
        await eventually(
          async () => expect([name, await view()]).toEqual([name, port]),
          60_000,
          200,
        );
        return [name, Math.round(performance.now() - startMs)];
      });
      return Object.fromEntries(await Promise.all(times));
    };
    await follow("8081");

    const answers: string[] = [];
    let isAsking = true;
    const asking = (async () => {
      for (; isAsking; await sleep(200)) answers.push(await views.resolved().catch(String));
    })();
    try {
      await leader.signal("SIGSTOP");
      await deploy(8082);
      const times = await follow("8082");
      await annotate(`ms until the deploy was followed: ${JSON.stringify(times)}`);

      await Promise.all(cluster.members.map((member) => member.kill()));
      const before = answers.length;
      await sleep(12_000); // The records' TTL, and then the time after which CoreDNS gives up a read.
      expect([await views.routed(), await views.scraped()]).toEqual(["8082", "8082"]);
      expect([...new Set(answers.slice(before))]).toEqual(["8082"]);
    } finally {
      isAsking = false;
      await asking;
    }
    expect(answers.filter((answer) => !/^[\d,]+$/.test(answer))).toEqual([]);
  },
  180_000,
);
