import { nextChance } from "@conclave/base";
import type { WatchEvent } from "@conclave/client";
import { ConclaveError } from "../../../packages/client/src/support/errors/errors.ts";
import type { Watched, WatchedResponse } from "../history.ts";
import { type Application, runApplication } from "./application.ts";
import type { WorkClient } from "./client.ts";
import { pairOf } from "./stream-watches.ts";

/** Watches that share the streams of one process. Count. */
const WATCHES = 3;
/** How long a watch lasts at most. Milliseconds. */
const WATCH_MS_MAX = 600;
/** How far in the past a watch starts at most. Revisions. */
const HISTORY_MAX = 40;

/**
 * W11: a watch of the SDK skips no event, and neither does its cursor. Watches begin all the time,
 * so that they meet the responses to earlier progress requests.
 */
export function workOnSdkWatches(client: WorkClient): Promise<void> {
  const repeat = async (app: Application): Promise<void> => {
    // `stopping` aborts a turn after the client has closed, and `watch` then throws.
    while (!app.isStopping && !app.isClosing) {
      await watchOnce(client, app);
      await app.think();
    }
  };
  return runApplication(client, "watcher", (app) =>
    Promise.all(Array.from({ length: WATCHES }, () => repeat(app))),
  );
}

/** Requires: the client is root, so that its applications have no namespace. */
async function watchOnce(client: WorkClient, app: Application): Promise<void> {
  const from = Math.max(1, client.history.newest.revision - client.below(HISTORY_MAX));
  const watched: Watched = {
    ...{ client: app.processName, key: "k/", rangeEnd: "k0", from },
    ...{ wantsPuts: true, wantsDeletes: true, wantsBefore: false, takesFragments: true },
    responses: [responseOf("created", 0)],
  };
  client.history.watches.push(watched);
  // A small buffer takes the watch off its stream, and creates it again from its cursor.
  const bufferedEventsMax = nextChance(client.prng, 0.3) ? 4 : undefined;
  const watch = app.sdk.watch("k/", { from, bufferedEventsMax });
  void app.think(WATCH_MS_MAX).then(() => watch.return());
  try {
    for await (const event of watch) watched.responses.push(responseOfEvent(event));
  } catch (error) {
    if (!(error instanceof ConclaveError)) throw error;
  }
  const last = watched.responses.at(-1)!;
  if (!last.isFragment) watched.responses.push(responseOf("progress", watch.cursor! - 1));
}

function responseOf(kind: WatchedResponse["kind"], revision: number): WatchedResponse {
  return { kind, revision, isFragment: false, compactRevision: 0, compactedThen: 0, events: [] };
}

function responseOfEvent({ type, kv, keyText: key, revision, next }: WatchEvent): WatchedResponse {
  const events = [{ revision, key, pair: type === "put" ? pairOf(kv) : null, before: null }];
  return { ...responseOf("events", revision), isFragment: next === revision, events };
}
