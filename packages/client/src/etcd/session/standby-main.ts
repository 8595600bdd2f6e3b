/** The standby thread's script. It is small, because most processes never need more of it. */
import { parentPort, workerData } from "node:worker_threads";
import { assert } from "@conclave/base";
import { runScript } from "../../host/run-script.ts";
import type { StandbyRequest, StandbyStart } from "./standby-protocol.ts";
import { StandbyWatch } from "./standby-watch.ts";

assert(parentPort !== null, "must run in a worker thread");
const start = workerData as StandbyStart;
const watch = new StandbyWatch(parentPort, start, (clock) => {
  runScript(start.renewalsScript, require);
  return new start.Renewals!(clock);
});
parentPort.on("message", (request: StandbyRequest) => watch.onRequest(request));
