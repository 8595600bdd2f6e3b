/** Seeded programs of sequential, parallel and nested sections. */
import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { HOLDERS, type Holder } from "./deploy-hosts.ts";

export type Step =
  /** Work, in tenths of `grace`. */
  | number
  /** Throws if the holder's `signal` has aborted. */
  | "check"
  /** Steps under a lock of their own, as tasks under `Promise.all`, or in order. */
  | readonly ["request" | "acquire" | "all" | "each", ...Step[]];

export interface Form {
  readonly holder: Holder;
  /** With a hook, the application calls `close` before it closes its database. */
  readonly framework: "none" | "nest" | "nest with hook";
}

export interface Program extends Form {
  readonly body: Step;
}

export const FORMS: readonly Form[] = [
  ...(Object.keys(HOLDERS) as Holder[]).map((holder): Form => ({ holder, framework: "none" })),
  ...(["schedule", "leader", "shard", "queue", "acquire"] as const).map(
    (holder): Form => ({ holder, framework: "nest" }),
  ),
  { holder: "schedule", framework: "nest with hook" },
  { holder: "lock", framework: "nest with hook" },
];

const TENTHS = [1, 1, 2, 2, 3, 4, 6, 7, 9, 12, 14];
const DEPTH_MAX = 3;
/** One of this many programs is a pool of workers. */
const POOL_EVERY = 7;

export function programOf(seed: number): Program {
  const prng = seededPrng(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[nextBelow(prng, items.length)]!;
  const several = (make: () => Step): Step[] => Array.from({ length: pick([2, 2, 3, 4]) }, make);
  const locked = (...steps: Step[]): Step => [pick(["request", "acquire"] as const), ...steps];
  const form = FORMS[seed % FORMS.length]!;
  const checks = nextChance(prng, 0.4);

  const payment = (isTask: boolean): Step => {
    const record = nextChance(prng, 0.35) ? [locked(pick([1, 1, 3]))] : [];
    const bare: Step = ["each", pick(TENTHS), ...record];
    // A task can outlive its callback. Without a lock of its own, it would then be in no section.
    const step = isTask || nextChance(prng, 0.8) ? locked(bare) : bare;
    return checks ? ["each", "check", step] : step;
  };
  const stepsAt = (depth: number, isTask: boolean): Step[] =>
    several(() => {
      if (depth < DEPTH_MAX && nextChance(prng, 0.5 / depth)) {
        if (nextChance(prng, 0.6)) return locked(...stepsAt(depth + 1, false));
        return ["all", ...stepsAt(depth + 1, true)];
      }
      return nextChance(prng, 0.1) ? pick(TENTHS) : payment(isTask);
    });
  const mixed = (): Step => ["each", ...stepsAt(1, false)];
  const tasks = (): Step => ["all", ...several(() => ["each", ...stepsAt(2, true)])];
  const batch = (): Step => locked(...stepsAt(DEPTH_MAX, false));
  const batches = (): Step => ["each", pick([1, 4, 7]), ...several(batch)];
  // Other programs seldom have a task that stops just before the record of another.
  if (seed % POOL_EVERY === 0) {
    const item = (): Step => ["each", "check", locked(pick([2, 3, 4]), locked(1))];
    const worker = (): Step => ["each", pick([6, 7, 9]), ...several(item)];
    return { ...form, body: ["all", ...several(worker)] };
  }
  const body = pick([mixed, tasks, batches])();
  return { ...form, body };
}

/** In tenths of `grace`. */
export function durationOf(step: Step): number {
  if (typeof step !== "object") return step === "check" ? 0 : step;
  const [kind, ...steps] = step;
  const durations = steps.map(durationOf);
  return kind === "all" ? Math.max(...durations) : durations.reduce((sum, each) => sum + each, 0);
}

export function textOf(step: Step): string {
  if (typeof step !== "object") return `${step}`;
  const [kind, ...steps] = step;
  return `${kind}(${steps.map(textOf).join(" ")})`;
}
