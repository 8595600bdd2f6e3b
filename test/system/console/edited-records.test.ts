// @module-tag console
// @module-tag needs/processes
// @module-tag ci

import { nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { connect } from "@conclave/client";
import type { WebRequest } from "@conclave/rpc";
import { expect, test } from "vitest";
import { Console } from "../../../packages/server/src/console/console.ts";
import { PermanentFeed } from "../../../packages/server/src/console/feed/permanent-feed.ts";
import { Samples } from "../../../packages/server/src/console/feed/samples.ts";
import { TermRecorder } from "../../../packages/server/src/console/feed/term-recorder.ts";
import { OwnershipSurvey } from "../../../packages/server/src/surveys/ownership-survey.ts";
import { takeReportingFailures } from "../../../packages/server/src/testing/reporting-failures.ts";
import { viewedMachine } from "../../../packages/server/src/testing/viewed-machine.ts";
import { Member } from "../../../packages/state-machine/src/testing/member.ts";
import { RECIPES } from "../../compat/golden/sdk-keys.ts";
import { scaled } from "../../support/scale.ts";
import { LISTS, linksIn, type Parameters, VIEWS } from "./every-view.ts";
import { editedByHand, type Pair } from "./hand-edits.ts";
import { startMember } from "./shop.ts";

async function pairsOf(recipe: string): Promise<readonly Pair[]> {
  const { url } = await startMember();
  // The clients close before the edits, which block the event loop for longer than a session lasts.
  await using clients = new AsyncDisposableStack();
  const open = async () => {
    const client = await connect(url);
    clients.defer(() => client.close({ grace: 0 }));
    return client;
  };
  const client = await open();
  await RECIPES[recipe]!(client, open);
  const { items } = await client.kv.getAll({ prefix: "" });
  return items.map(({ key, value, leaseId }) => ({
    key: Buffer.from(key),
    value: Buffer.from(value),
    leaseId,
  }));
}

/** Opens every page in virtual time, which allows many more edits than real streams would. */
async function countUpdatesOf(pairs: readonly Pair[]): Promise<number> {
  const store = new Member();
  const { view: member, clock } = viewedMachine(store.machine);
  const pages = new Console({
    member,
    protectedMode: { refuses: () => false, reportRefusal: () => "" },
    callApi: () => expect.unreachable(),
    config: { listenClientUrls: [], listenClientHttpUrls: [], quotaBackendBytes: Infinity },
    version: "",
    hostNames: [],
    samples: new PermanentFeed(member, (report) => new Samples(member, report, () => 0)),
    terms: new PermanentFeed(member, (report) => new TermRecorder(member, report)),
  });
  for (const { key, value, leaseId: lease } of pairs) {
    if (lease !== 0n) store.grant(lease);
    store.put("", "", { key, value, lease });
  }
  const readAll = (parameters: Parameters): unknown[] => {
    const views: unknown[] = [];
    const write = (event: Buffer) =>
      views.push(JSON.parse(event.toString().split("\ndata: ")[1] ?? "{}").view) > 0;
    const requests = VIEWS.map((view) => {
      const path = `/ui/api/live?${new URLSearchParams({ ...parameters, view })}`;
      const request = { method: "GET", path, headers: new Map(), begin() {}, write, end() {} };
      return request as unknown as WebRequest;
    });
    for (const request of requests) void pages.answer(request, null, member.beginReport("console"));
    clock.advance(1_000);
    for (const request of requests) request.onCancel?.();
    return views;
  };
  const lists = LISTS.flatMap(readAll);
  const details = linksIn(lists).flatMap(readAll);
  await new OwnershipSurvey(member).refresh();
  return lists.length + details.length;
}

test.each(Object.keys(RECIPES))(
  "no view fails for edited records of %s",
  async (recipe) => {
    const prng = seededPrng(testSeed());
    const pairs = await pairsOf(recipe);
    for (let round = 0; round < scaled(pairs.length); round += 1) {
      const edited = pairs.map((pair) =>
        nextBelow(prng, 3) === 0 ? editedByHand(prng, pair) : pair,
      );
      expect(await countUpdatesOf(edited)).toBeGreaterThan(VIEWS.length);
    }
    const origins = takeReportingFailures().map((error) =>
      (error as Error).stack!.split("\n", 4).join(),
    );
    expect([...new Set(origins)]).toEqual([]);
  },
  600_000,
);
