/**
 * What the adapters use of a client besides its public API. An adapter and its client can belong to
 * different releases, so these members keep their names and their meaning, and an adapter has to
 * work without one that is added later. `mixed-versions.test.ts` runs the recorded adapters.
 */

import type { ClientContext } from "../../etcd/context.ts";
import type { Sessions } from "../../etcd/session/sessions.ts";
import type { Lifecycle } from "../../lifecycle/lifecycle.ts";
import type { TaskLifecycle } from "../../lifecycle/work-context.ts";
import type { KeysContext } from "../../recipes/locks/timed-keys.ts";

/** For an adapter that holds locks itself, so that a shutdown waits for them. */
export type HolderLifecycle = TaskLifecycle &
  Pick<Lifecycle, "openHolder" | "openCallback" | "trackCall">;

/** For an adapter that shuts the client down in the hooks of a framework. */
type HostLifecycle = Pick<
  Lifecycle,
  "openPart" | "sectionOf" | "startGracePeriod" | "drain" | "shutDownPart"
>;

export interface AdapterContext extends KeysContext, Pick<ClientContext, "readAll"> {
  readonly lifecycle: HolderLifecycle & HostLifecycle;
  readonly sessions: Pick<Sessions, "shared">;
  singleton<State>(type: new (context: AdapterContext) => State): State;
}

/** @param owner a client, or one of its locks */
export const contextOf = (owner: { readonly context: AdapterContext }): AdapterContext =>
  owner.context;

/** Null for a program's stand-in for a client. A proxy cannot read the client's private fields. */
export function maybeContextOf(client: {
  readonly context?: AdapterContext;
}): AdapterContext | null {
  try {
    return client.context ?? null;
  } catch {
    return null;
  }
}
