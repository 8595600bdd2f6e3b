/** The script that renews leases: in a client's worker, or in the standby thread during a block. */
import { workerData } from "node:worker_threads";
import type { WorkerStart } from "./shared-cells.ts";
import type { StandbyStart } from "./standby-protocol.ts";
import { StandbyRenewals } from "./standby-renewals.ts";
import { runWorker } from "./worker-renewals.ts";

const start = workerData as WorkerStart | StandbyStart;
if (start.kind === "standby") start.Renewals = StandbyRenewals;
else runWorker(start);
