// @module-tag cli
// @module-tag needs/processes

import { connect } from "@conclave/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../../../../test/support/free-ports.ts";
import { startServer } from "../../lifecycle/server.ts";
import { runConclave } from "../../testing/run-conclave.ts";
import { IN_MEMORY, runningMember } from "../../testing/running-member.ts";

vi.setConfig({ testTimeout: 120_000 });

const options = (...urls: readonly string[]) => urls.map((url) => `--endpoints=${url}`);

test("an earlier --endpoints of another cluster is never used, even if the clusters have the same ID", async () => {
  const [production, staging] = [(await runningMember()).server, (await runningMember()).server];
  const both = options(production.clientUrls[0]!, staging.clientUrls[0]!);
  await using client = await connect(production.clientUrls);
  await using other = await connect(staging.clientUrls);
  expect((await other.admin.status()).clusterId).toBe((await client.admin.status()).clusterId);
  const errors = expect.stringContaining(`--endpoints ${production.clientUrls[0]} is not used`);
  for (let count = 0; count < 8; count += 1)
    expect(await runConclave("put", "k", "v", ...both)).toEqual({
      code: 0,
      output: "OK\n",
      errors,
    });
  await staging.close();
  expect(await runConclave("put", "k", "v", ...both)).toEqual({ code: 2, output: "", errors });
  expect(await client.kv.get("k")).toBeNull();
});

test("earlier --endpoints of the same cluster are used, also while the last one is down and without a quorum", async () => {
  const peerUrls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const initialCluster = peerUrls.map((url, at) => `m${at}=${url}`).join();
  const servers = await Promise.all(
    peerUrls.map((url, at) =>
      startServer({ ...IN_MEMORY, name: `m${at}`, listenPeerUrls: [url], initialCluster }),
    ),
  );
  onTestFinished(async () => void (await Promise.all(servers.map((each) => each.close()))));
  await Promise.all(servers.map(({ ready }) => ready));
  const urls = servers.map(({ clientUrls }) => clientUrls[0]!);
  urls[0] = urls[0]!.replace("http://127.0.0.1", "localhost");
  await runConclave("member", "list", "--endpoints", urls[0]);
  await servers[2]!.close();
  expect(await runConclave("get", "k", ...options(...urls))).toEqual({
    code: 0,
    output: "",
    errors: "",
  });
  await servers[1]!.close();
  const { code, output } = await runConclave("status", "-w", "json", ...options(...urls));
  expect(code).toBe(1);
  expect(JSON.parse(output)).toMatchObject(urls.map((endpoint) => ({ endpoint })));
});
