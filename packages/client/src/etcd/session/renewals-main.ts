/** The script with the standby thread's network code, which it loads when it first needs it. */
import { workerData } from "node:worker_threads";
import type { StandbyStart } from "./standby-protocol.ts";
import { StandbyRenewals } from "./standby-renewals.ts";

(workerData as StandbyStart).Renewals = StandbyRenewals;
