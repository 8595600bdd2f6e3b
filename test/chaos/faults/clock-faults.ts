import type { StartFault } from "./active-fault.ts";

const HOUR_SECONDS = 3_600;

/** Shifts a member's wall clock by up to an hour. */
export const clockStep: StartFault = async ({ plan, member }) => {
  const { clock } = member;
  if (clock === null) throw new Error("a clock step requires libfaketime");
  const seconds = Math.round((plan.strength * 2 - 1) * HOUR_SECONDS);
  clock.set(seconds);
  return { text: `clock of ${member.name} by ${seconds} s`, end: async () => clock.set(0) };
};
