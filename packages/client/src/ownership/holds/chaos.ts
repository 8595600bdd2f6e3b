import type { Timer } from "@conclave/base";
import { must } from "../../support/arguments/arguments.ts";
import { ONCE, warn } from "../../support/errors/warn.ts";
import type { BegunHold, Runtime } from "../../support/runtime/runtime.ts";
import { isDevelopment } from "./blind-hold.ts";
import { Hold } from "./hold.ts";

/** A selected hold is revoked within this time, or at its release if that comes first, ms. */
const REVOKE_WITHIN_MS = 1_000;

/**
 * Returns a runtime that revokes a percentage of all holds, such as `lose-locks:1%`, to test that an application survives the loss. Their
 * keys are deleted on the server, so others can acquire the lock. It has no effect in production.
 * @throws TypeError for an invalid setting
 */
export function withChaos(runtime: Runtime, setting: string): Runtime {
  const [, percent] = /^lose-locks:(\d+(?:\.\d+)?)%$/.exec(setting) ?? [];
  must(percent !== undefined, "CONCLAVE_CHAOS", 'of the form "lose-locks:1%"', setting);
  const isOn = isDevelopment();
  const message = isOn
    ? `${percent}% of all locks and leaderships are revoked at random`
    : "disabled because NODE_ENV is production";
  warn("CONCLAVE_CHAOS", `CONCLAVE_CHAOS: ${message}`, ONCE);
  if (!isOn) return runtime;
  const chance = () => runtime.prng.nextUint32() / 2 ** 32;
  const onHold = (hold: BegunHold) => {
    if (hold instanceof Hold && chance() * 100 < Number(percent))
      revokeLater(hold, runtime, chance() * REVOKE_WITHIN_MS);
  };
  return { ...runtime, onHold };
}

/** A hold that is released early is revoked just before its release, so that short holds are lost as often as long ones. */
function revokeLater(hold: Hold, { clock }: Runtime, afterMs: number): void {
  let taking: Promise<void> | null = null;
  const take = async () => {
    if (!hold.isOver) taking ??= hold.deleteKeys();
    await taking;
  };
  const timer: Timer = clock.setTimer(afterMs, take);
  const release = hold.release.bind(hold);
  hold.release = async () => {
    timer.cancel();
    await take();
    return release();
  };
}
