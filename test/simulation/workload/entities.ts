import { type Entities, LockLostError, type Ownership } from "@conclave/client";
import { ConclaveError } from "../../../packages/client/src/support/errors/errors.ts";
import { countChecked } from "../checks/coverage.ts";
import { check } from "../checks/violation.ts";
import { type Application, ENTITY_PREFIX, runApplication } from "./application.ts";
import type { WorkClient } from "./client.ts";
import { afterFaults, drawTimeout, resultOf } from "./steps.ts";

const IDS = ["a", "b", "c", "d"] as const;
const SHARD_COUNT = 3;
const WORKERS = ["x", "y"] as const;
const CALLERS = 2;
/** Uses, pauses and disposals are about as long as `idle`, so that they meet in any order. ms */
const STEP_MS_MAX = 200;

interface Counter extends AsyncDisposable {
  count: number;
  isClosing: boolean;
}

/** The highest count of each id that a disposal is known to have stored. */
type Saved = Map<string, number>;

/**
 * The labels are rows of ../checks/README.md.
 * E1: an id is open once. Each copy is also recorded as a hold, so K6 compares those of different
 * processes. E2: an entity stays open while it is used, and its last write reaches the next copy.
 */
export async function workOnEntities(client: WorkClient): Promise<void> {
  const saved: Saved = new Map();
  const work = async (app: Application): Promise<void> => {
    let counters: Entities<Counter> | null = null;
    while (counters === null && !app.isStopping) counters = await join(client, app, saved);
    const call = async (joined: Entities<Counter>): Promise<void> => {
      while (!app.isStopping) {
        await use(client, app, joined, IDS[client.below(IDS.length)]!);
        await app.think(STEP_MS_MAX);
      }
    };
    if (counters !== null) await Promise.all(Array.from({ length: CALLERS }, () => call(counters)));
  };
  await Promise.all(WORKERS.map((name) => runApplication(client, name, work)));
  // V1: no shard stays with a process that has ended.
  await afterFaults(client, "last", async (app) => {
    const counters = await join(client, app, saved);
    if (counters === null) return false;
    for (const id of IDS) while (!(await use(client, app, counters, id))) await app.think(100);
    return true;
  });
}

async function join(
  client: WorkClient,
  app: Application,
  saved: Saved,
): Promise<Entities<Counter> | null> {
  const fail = (error: unknown) => client.cluster.fail(error);
  const openIds = new Set<string>();
  const joining = app.sdk.shards("counters", { count: SHARD_COUNT }).entities({
    idle: client.below(STEP_MS_MAX),
    settle: 0,
    signal: app.stopping,
    open: (id, owner) => open({ app, saved, openIds }, id, owner),
    onError: (error) => error instanceof ConclaveError || fail(error),
  });
  const result = await resultOf(app, "join", joining);
  if (result.outcome !== "applied") return await app.think(100).then(() => null);
  result.value.stopped.catch(fail);
  return result.value;
}

/** @returns whether the entity was local */
async function use(
  client: WorkClient,
  app: Application,
  counters: Entities<Counter>,
  id: string,
): Promise<boolean> {
  const result = await resultOf(app, `find ${id}`, counters.find(id, drawTimeout(client)));
  if (result.outcome !== "applied") return false;
  using place = result.value;
  if (!place.local) return false;
  await app.think(STEP_MS_MAX);
  check(!place.local.isClosing, () => `E2: ${app.processName} closed ${id} while it was in use`);
  place.local.count += 1;
  return true;
}

interface Host {
  readonly app: Application;
  readonly saved: Saved;
  /** From the call of `open` to the end of the disposal, even after a loss. */
  readonly openIds: Set<string>;
}

async function open({ app, saved, openIds }: Host, id: string, owner: Ownership): Promise<Counter> {
  check(!openIds.has(id), () => `E1: ${app.processName} has opened ${id} twice`);
  countChecked("entities");
  openIds.add(id);
  const { fence, signal, lost } = owner;
  const unprotected = new AbortController();
  const key = ENTITY_PREFIX + id;
  app.recordHold({ names: [key], fence, signal, lost: unprotected.signal });
  // Only a loss excuses an overlap. A release must come after the disposal.
  lost.addEventListener("abort", () => lost.reason instanceof LockLostError && unprotected.abort());
  const onClosed = (): void => {
    openIds.delete(id);
    unprotected.abort();
  };
  const expected = saved.get(id) ?? 0;
  const stored = await app.sdk.kv.get(key, { signal }).catch((error: unknown) => {
    onClosed();
    throw error;
  });
  const count = Number(stored?.text ?? 0);
  check(count >= expected, () => `E2: ${id} opens with ${count} after ${expected} was saved`);
  const counter: Counter = {
    count,
    isClosing: false,
    async [Symbol.asyncDispose]() {
      counter.isClosing = true;
      await app.think(STEP_MS_MAX);
      const result = await resultOf(app, `save ${id}`, owner.kv.put(key, `${counter.count}`));
      if (result.outcome === "applied") saved.set(id, Math.max(counter.count, saved.get(id) ?? 0));
      onClosed();
    },
  };
  return counter;
}
