/** The recorded SDKs. Tests compare the current one with that of the last release. */
import type { Client } from "@conclave/client";
import type { Redlock } from "@conclave/client/redlock";
import { loadSdk } from "../../compat/golden/released-sdk.ts";
import { LAST_RELEASE, releaseIndex } from "../../support/releases.ts";

export function releasedClient(version: string = LAST_RELEASE.version): typeof Client {
  return Reflect.get(loadSdk(releaseIndex.pathOf(version, "sdk.cjs.gz")), "Client");
}

export function releasedRedlock(version: string = LAST_RELEASE.version): typeof Redlock {
  return Reflect.get(loadSdk(releaseIndex.pathOf(version, "redlock.cjs.gz")), "Redlock");
}
