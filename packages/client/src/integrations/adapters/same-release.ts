import type { Client } from "../../client.ts";
import type { ClientContext } from "../../etcd/context.ts";
import { RELEASE } from "../../support/release.ts";

/** Null for a program's stand-in for a client. A proxy cannot read the client's private fields. */
export function maybeContextOf(client: Client): ClientContext | null {
  try {
    return client.context ?? null;
  } catch {
    return null;
  }
}

/**
 * An adapter uses the internals of its client, which change with every release.
 * @param adapter names it in the error
 * @throws TypeError for the client of another release
 */
export function checkSameRelease(client: Client, adapter: string): void {
  const context = maybeContextOf(client);
  if (context === null || context.release === RELEASE) return;
  const other = context.release ?? "an earlier release";
  throw new TypeError(
    `${adapter} is from conclave ${RELEASE}, but its client is from ${other}; import both from ` +
      "one installation of the package. `npm ls conclave` lists them",
  );
}
