import type { Mutant } from "./mutant.ts";

const FOLDER = "packages/rpc/src/client/routing";
const STEP_TESTS = `${FOLDER}/step.test.ts`;
const FAILOVER_TESTS = "packages/rpc/src/client/failover.test.ts";

/** A client stays with a bad member, or leaves a good one. */
export const ROUTING_MUTANTS: readonly Mutant[] = [
  {
    id: "unrepeatable-call-rerouted",
    bug: "only repeatable calls are rerouted",
    title: "A write that must not be repeated is ended when its member hangs",
    simulator: "cluster",
    edits: [
      {
        file: `${FOLDER}/rerouting.ts`,
        find: "isRepeatable(call) && applies(call)",
        replace: "applies(call)",
      },
    ],
    heldBy: STEP_TESTS,
  },
  {
    id: "round-won-by-earlier-probe",
    bug: "only something that began later overtakes a call",
    title: "The probes of one tick count as several lost rounds",
    simulator: "cluster",
    edits: [
      {
        file: `${FOLDER}/hung-member.ts`,
        find: "inquiry === null || probe.sentAtMs <= inquiry.roundBeganMs",
        replace: "inquiry === null",
      },
    ],
    heldBy: FAILOVER_TESTS,
  },
  {
    id: "proxy-not-recognized",
    bug: "a PING proves only the next hop",
    title: "Calls stay on a hung member behind an HTTP/2 proxy",
    simulator: "cluster",
    edits: [
      {
        file: `${FOLDER}/proxy.ts`,
        find: "if (state.memberId !== 0n) path.proxy ??= { ...NO_REROUTES };",
        replace: "",
      },
    ],
    heldBy: STEP_TESTS,
  },
  {
    id: "postponed-dial-not-hastened",
    bug: "a dial is postponed only while another path is ready",
    title: "A client of a large fleet stays without a connection after it has lost its last one",
    simulator: "cluster",
    edits: [
      {
        file: `${FOLDER}/step.ts`,
        find: "if (!paths.some(isReady)) hastenDials(s, paths);",
        replace: "",
      },
    ],
    heldBy: FAILOVER_TESTS,
  },
  {
    id: "congestion-ignored",
    bug: "busy members get fewer probes",
    title: "A cluster that is slow as a whole gets more probes than a fast one",
    simulator: "cluster",
    edits: [
      {
        file: `${FOLDER}/pacing.ts`,
        find: "Math.max(askedMs, congestedMs)",
        replace: "askedMs",
      },
    ],
    heldBy: FAILOVER_TESTS,
  },
  {
    id: "unresponsive-path-picked",
    bug: "calls use the best state available",
    title: "New calls are sent to a member that is known to hang",
    simulator: "cluster",
    edits: [{ file: `${FOLDER}/pick.ts`, find: "unresponsive: 6", replace: "unresponsive: 0" }],
    heldBy: FAILOVER_TESTS,
  },
];
