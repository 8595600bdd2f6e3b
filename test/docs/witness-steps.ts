/** Steps that run witness-program.ts beside the commands of a page. */
import { join } from "node:path";
import type { Step } from "./shell-steps.ts";

/** Starts the witness, and waits until it holds its lock and has written. */
export async function startWitness(settingsFile: string): Promise<Step> {
  const program = join(import.meta.dirname, "witness-program.ts");
  const typed = `coproc WITNESS { exec '${process.execPath}' '${program}' ${settingsFile} 2> witness.log; }
    witness() { echo $1 >&\${WITNESS[1]} && read -r <&\${WITNESS[0]} && echo "$REPLY" || cat witness.log; }
    witness check`;
  return { page: "the start of the witness", typed, shown: "lost nothing" };
}

/** Expects these losses since the previous check. A final "…" allows the loss of recent writes. */
export function witnessLost(losses: string, command: "check" | "reconnect" = "check"): Step {
  return { page: "the witness", typed: `witness ${command}`, shown: `lost ${losses}` };
}
