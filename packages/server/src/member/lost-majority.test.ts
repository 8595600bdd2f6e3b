// @module-tag membership
// @module-tag needs/node
// @module-tag slow

import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import { startServer } from "../lifecycle/server.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { IN_MEMORY } from "../testing/running-member.ts";

test("a member that is left without a majority logs that writes have stopped", async () => {
  const urls = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const initialCluster = urls.map((url, at) => `m${at}=${url}`).join();
  const lines: string[] = [];
  const write = (message: string) => void lines.push(message);
  const logger: Logger = { ...silentLogger, error: write, with: () => logger };
  const [survivor, other] = await Promise.all(
    urls.map((url, at) => {
      const own = { name: `m${at}`, listenPeerUrls: [url], initialAdvertisePeerUrls: [url] };
      return startServer({ ...IN_MEMORY, ...own, initialCluster }, at === 0 ? { logger } : {});
    }),
  );
  onTestFinished(() => survivor!.close());
  await Promise.all([survivor!.ready, other!.ready]);
  await other!.close();
  const stopped = () =>
    lines.filter((line) => line.startsWith("writes through this member have stopped"));
  await expect.poll(stopped, { timeout: 30_000 }).toHaveLength(1);
}, 60_000);
