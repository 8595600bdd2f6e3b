import { CuttingProxy } from "../../support/cutting-proxy.ts";
import type { LoadSettings } from "../servers/load-process.ts";
import { watchLoad } from "./window.ts";

/** TCP payload bytes per operation. */
export interface WireBytes {
  readonly toServer: number;
  readonly fromServer: number;
}

/** Counts the bytes between a load and a server with a transparent proxy. */
export async function wireBytes(
  workload: string,
  endpoint: string,
  settings: LoadSettings,
): Promise<WireBytes> {
  await using relay = await CuttingProxy.start(endpoint);
  const { report, seen } = await watchLoad(workload, relay.endpoint, settings, {
    begin: () => relay.count(),
    end: () => ({ ...relay.passed }),
  });
  return {
    toServer: seen.up / report.operations,
    fromServer: seen.down / report.operations,
  };
}
