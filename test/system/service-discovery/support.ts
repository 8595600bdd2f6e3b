import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { type Client, type ConnectOptions, connect } from "@conclave/client";
import { startServer } from "@conclave/server";
import { onTestFinished } from "vitest";

/** Limits that a busy machine does not reach. */
export const PATIENT: ConnectOptions = { session: { ttl: "10m" }, timeout: "1m" };

/** A member in this process, and clients of it. All are closed after the test. */
export async function startRegistry() {
  const server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    logLevel: "error",
  });
  const url = server.clientUrls[0]!;
  const clients: Client[] = [];
  onTestFinished(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await server.close();
  });
  const newClient = async (options: ConnectOptions = {}): Promise<Client> => {
    const client = await connect(url, { ...PATIENT, ...options });
    clients.push(client);
    return client;
  };
  return { url, newClient, client: await newClient() };
}

/** Starts an HTTP server that is closed after the test. @returns its address */
export async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The status of a registration; undefined if there is none. */
export async function statusOf(client: Client, key: string): Promise<string | undefined> {
  const pair = await client.kv.get(key);
  return pair === null ? undefined : JSON.parse(pair.text).Metadata.status;
}

/** Does what the console's "Drain" and "Put back" buttons do. */
export async function setStatus(
  url: string,
  client: Client,
  key: string,
  status: "up" | "draining",
): Promise<void> {
  const { createRevision } = (await client.kv.get(key))!;
  const action = { kind: "set-status", key: btoa(key), createRevision, status };
  const response = await fetch(`${url}/ui/api/act`, {
    method: "POST",
    body: JSON.stringify(action),
  });
  if (!response.ok) throw new Error(await response.text());
}
