// @module-tag discovery
// @module-tag needs/node
// @module-tag needs/servers

/** `service.fetch` sends a POST again only if it cannot have arrived, on every runtime. */
import { execFile } from "node:child_process";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { buildSync } from "esbuild";
import { expect, onTestFinished, test, vi } from "vitest";
import { sendOnce } from "../../../packages/client/src/fleets/discovery/send-once.ts";
import { freePorts } from "../../support/free-ports.ts";
import { bun, deno, missingOf, type Tool } from "../../support/tools.ts";

const node: Tool = { name: "Node", path: process.execPath, present: true };

/** `/303?URL` redirects, `/reset` closes the connection, and any other path describes its request. */
async function serve(posts: string[]): Promise<string> {
  const server = createServer(async (request, response) => {
    const { method, url = "", headers } = request;
    const body = await text(request);
    const [path = "", location] = url.slice(1).split("?");
    if (method === "POST") posts.push(path);
    if (path === "reset") request.socket.destroy();
    else if (location !== undefined)
      response.writeHead(Number(path), { location: unescape(location) }).end();
    else response.end([method, body, headers["content-length"], headers.authorization].join());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a replacement of the global `fetch` may return a partial response", async () => {
  const response = { ok: true, status: 200 };
  vi.stubGlobal("fetch", async () => response);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(await sendOnce("http://127.0.0.1/", { method: "POST" })).toEqual({ response });
});

for (const tool of [node, bun, deno]) {
  test.skipIf(!tool.present)(
    `on ${tool.name}, a POST arrives once, and counts as not sent only if its connection was refused${missingOf([tool])}`,
    { timeout: 60_000 },
    async () => {
      const posts: string[] = [];
      const [own, other] = [await serve(posts), await serve(posts)];
      const closed = `http://127.0.0.1:${(await freePorts(1))[0]}`;
      const expected = new Map<string, object>([
        [closed, { mayHaveArrived: false }],
        [`${own}/order`, { text: "POST,order,5,secret", redirected: false }],
        [`${own}/reset`, { mayHaveArrived: true }], // On the connection of the previous request.
        [`${own}/303?${closed}`, { mayHaveArrived: true }],
        [`${own}/307?${closed}`, { mayHaveArrived: true }],
        [`${own}/302?/order`, { text: "GET,,,secret", redirected: true }],
        [`${own}/308?${other}/moved`, { text: "POST,order,5,", redirected: true }],
        [`${own}/307?/caf%C3%A9`, { text: "POST,order,5,secret", redirected: true }], // Unescaped UTF-8.
      ]);
      const entryPoints = [join(import.meta.dirname, "fetch-program.ts")];
      const [program] = buildSync({
        entryPoints,
        bundle: true,
        platform: "node",
        format: "esm",
        write: false,
      }).outputFiles;
      const start = { [deno.name]: ["run", "--allow-net"], [bun.name]: ["run"] }[tool.name];
      const args = [...(start ?? ["--input-type=module"]), "-", ...expected.keys()];
      const running = promisify(execFile)(tool.path, args);
      running.child.stdin!.end(program!.text);
      const lines = (await running).stdout.trim().split("\n");
      expect(lines.map((line) => JSON.parse(line))).toEqual([...expected.values()]);
      expect(posts).toEqual([
        "order",
        "reset",
        "303",
        "307",
        "302",
        "308",
        "moved",
        "307",
        "caf%C3%A9",
      ]);
    },
  );
}
