import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Client, ConnectOptions } from "@conclave/client";
import { onDemand } from "@conclave/rpc";
import type { Findings } from "./status-advice.ts";

const TIMEOUT_MS = 3_000;
const METRICS_BYTES_MAX = 16 * 1024 ** 2;

export const NO_FINDINGS: Findings = { metrics: "", members: [], isOpen: false };

/** A failed request leaves its finding empty, and does not affect the health. */
export async function findingsOf(
  client: Client,
  endpoint: string,
  { tls }: ConnectOptions,
  hasLeader: boolean,
): Promise<Findings> {
  const limits = { timeout: TIMEOUT_MS };
  const [metrics, members, auth] = await Promise.all([
    readMetrics(endpoint, tls).catch(() => ""),
    hasLeader ? client.admin.members(limits).catch(() => []) : [],
    hasLeader ? client.users.authState(limits).catch(() => null) : null,
  ]);
  return { metrics, members, isOpen: auth?.isEnabled === false && tls?.cert === undefined };
}

async function readMetrics(endpoint: string, tls: ConnectOptions["tls"]): Promise<string> {
  const scheme = endpoint.includes("://") ? "" : tls === undefined ? "http://" : "https://";
  const url = new URL("/metrics", scheme + endpoint);
  const options = { ...(tls as object), agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const request = (url.protocol === "https:" ? onDemand.https : onDemand.http).get(url, options);
  request.on("error", () => {}); // After the response has started, reading it fails too.
  const [response] = (await once(request, "response")) as [IncomingMessage];
  let text = "";
  for await (const chunk of response) {
    text += chunk;
    if (text.length > METRICS_BYTES_MAX) return "";
  }
  return text;
}
