/** Prints, as JSON, what each scenario observes with Node's own Web Locks. */
import type { WebLockManager } from "@conclave/client/web-locks";
import { WEB_LOCKS_SCENARIOS } from "./web-locks-scenarios.ts";

const { locks } = Reflect.get(globalThis, "navigator") as unknown as { locks: WebLockManager };
const observed: Record<string, unknown> = {};
for (const [title, scenario] of Object.entries(WEB_LOCKS_SCENARIOS)) {
  observed[title] = await scenario(locks);
}
console.log(JSON.stringify(observed));
