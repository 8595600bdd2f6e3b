import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkSurplus, must } from "@conclave/client/simulation";
import { type RunningServer, type ServerOptions, startServer } from "@conclave/server";

/** A real single-member server that runs in this process, on a free port. */
export interface TestServer extends AsyncDisposable {
  /** The URL for any etcd client, such as `"http://127.0.0.1:40123"`. */
  readonly endpoint: string;
  /** Stops the server and removes its data directory. A second call waits for the first. @throws if the directory cannot be removed */
  close(): Promise<void>;
}

/**
 * Options of {@link startTestServer}.
 *
 * @example
 * ```ts
 * import { startTestServer } from "conclave/testing";
 *
 * const server = await startTestServer({ data: "disk" }); // syncs to disk, as in production
 * console.log(`etcdctl --endpoints ${server.endpoint} put greeting hello`);
 * await server.close();
 * ```
 */
export interface TestServerOptions
  extends Omit<ServerOptions, "listenClientUrls" | "listenPeerUrls" | "dataDirectory"> {
  /** Whether data is stored in memory, or in a new directory under the system's temporary directory. Default `"memory"`. */
  readonly data?: "memory" | "disk" | undefined;
}

/**
 * Starts a real server, with real time and sockets. Use it to test code that has its own client, such as etcd3 or a Go or Python client.
 * The fences of each server start again, so reset those that an earlier test has stored in a database.
 *
 * @throws ConfigError for an invalid option
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 * import { startTestServer } from "conclave/testing";
 *
 * await using server = await startTestServer();
 * await using own = createClient(server.endpoint);
 * await own.kv.put("greeting", "hello");
 * ```
 */
export async function startTestServer(options: TestServerOptions = {}): Promise<TestServer> {
  checkSurplus(arguments, 1);
  must(typeof options === "object", "options", "an object", options);
  const { data = "memory", ...rest } = options;
  must(data === "memory" || data === "disk", "data", '"memory" or "disk"', data);
  for (const name of ["dataDirectory", "listenClientUrls", "listenPeerUrls"] as const) {
    if ((rest as ServerOptions)[name] === undefined) continue;
    throw new TypeError(`a test server chooses its own ${name}; to set it, use startServer()`);
  }
  const path = data === "disk" ? await mkdtemp(join(tmpdir(), "conclave-test-")) : null;
  const remove = async () => {
    if (path !== null) await rm(path, { recursive: true, force: true });
  };
  let server: RunningServer;
  try {
    server = await startServer({
      ...rest,
      dataDirectory: path ?? { inMemory: true },
      listenClientUrls: ["http://127.0.0.1:0"],
      listenPeerUrls: ["http://127.0.0.1:0"],
    });
  } catch (error) {
    await remove();
    throw error;
  }
  let closing: Promise<void> | null = null;
  const close = () => {
    closing ??= server.close().then(remove);
    return closing;
  };
  const [endpoint = ""] = server.clientUrls;
  return { endpoint, close, [Symbol.asyncDispose]: close };
}
