import { LoadProcess, type LoadReport, type LoadSettings } from "../servers/load-process.ts";

/** Observes a load from the end of its warm-up until it finishes. */
export interface Watch<Observed> {
  begin(): unknown;
  end(): Observed | Promise<Observed>;
}

/** Runs a load against a server, and observes its measured phase. */
export async function watchLoad<Observed>(
  workload: string,
  endpoint: string,
  settings: LoadSettings,
  watch: Watch<Observed>,
): Promise<{ readonly report: LoadReport; readonly seen: Observed }> {
  await using load = new LoadProcess(workload, [endpoint], settings);
  await load.next("measuring");
  await watch.begin();
  await load.next("over");
  const seen = await watch.end();
  return { report: await load.next<LoadReport>("measured"), seen };
}
