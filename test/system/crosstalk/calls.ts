/** What clients ask for, and how each response is checked. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { Status } from "@conclave/base";
import type { KeyValue, RangeResponse, WatchResponse } from "../../support/etcd-messages.ts";
import type { Caller } from "./caller.ts";
import type { Chance } from "./chance.ts";
import type { Pair, Tenant } from "./tenant.ts";

export interface CallContext {
  readonly caller: Caller;
  readonly tenant: Tenant;
  readonly stranger: Tenant;
  readonly chance: Chance;
  /** Reports that a stream has delivered something that was checked. */
  onChecked(): void;
}

export interface Call {
  readonly name: string;
  /** It runs until it is cancelled. */
  readonly isEndless?: true;
  make(context: CallContext): Promise<void>;
}

const SHA256_BYTES = 32;

/** Neighboring keys that never change, and their range. */
function someRange({ tenant, chance }: CallContext) {
  const [all, countMax] = chance.of(0.4) ? [tenant.large, 3] : [tenant.small, 200];
  const first = chance.below(all.length);
  const keys = all.slice(first, first + 1 + chance.below(countMax));
  return { keys, range: { key: keys[0]!, range_end: `${keys.at(-1)}\0` } };
}

const watchedRange = ({ watchedPrefix }: Tenant) => ({
  key: watchedPrefix,
  range_end: `${watchedPrefix}~`,
});
const inBase64 = ({ key, range_end }: { key: string; range_end: string }) => ({
  key: btoa(key),
  range_end: btoa(range_end),
});
const fromBase64 = ({ key, value }: Pair): Pair => ({ key: atob(key), value: atob(value) });

/** Checks the events of one watch. No key is deleted, so a skipped version is a lost event. */
function eventChecker({ tenant, onChecked }: CallContext): (pair: Pair, version: number) => void {
  const versions = new Map<string, number>();
  return (pair, version) => {
    tenant.checkPair(pair);
    const previous = versions.get(pair.key) ?? version - 1;
    assert.equal(version, previous + 1, `a watch of ${pair.key} skipped or repeated a version`);
    versions.set(pair.key, version);
    onChecked();
  };
}

/** Checks the `put` events of an event stream. */
function followEvents({ caller, tenant, onChecked }: CallContext, path: string): Promise<void> {
  let previous = "";
  return caller.lines(`${path}?prefix=${tenant.watchedPrefix}`, null, (line) => {
    if (previous === "event: put" && line.startsWith("data: ")) {
      tenant.checkPair(JSON.parse(line.slice("data: ".length)));
      onChecked();
    }
    if (!line.startsWith("id: ")) previous = line;
  });
}

export const LARGE_GET: Call = {
  name: "get of a large value",
  async make({ caller, tenant, chance }) {
    const key = chance.pick(tenant.large);
    const pairs: Pair[] = [];
    await caller.grpc<RangeResponse>("KV.Range", { key }, ({ kvs }) => pairs.push(...kvs));
    tenant.checkPairs(pairs, [key]);
  },
};

export const PUT: Call = {
  name: "put",
  async make({ caller, tenant, chance }) {
    const key = chance.pick(tenant.changing);
    const pairs: Pair[] = [];
    const request = { key, value: tenant.valueAt(key), prev_kv: true };
    await caller.grpc<{ prev_kv: KeyValue }>("KV.Put", request, (it) => pairs.push(it.prev_kv));
    tenant.checkPairs(pairs, [key]);
  },
};

export const GRPC_CALLS: readonly Call[] = [
  PUT,
  {
    name: "range",
    async make(context) {
      const { keys, range } = someRange(context);
      const pairs: Pair[] = [];
      await context.caller.grpc<RangeResponse>("KV.Range", range, ({ kvs }) => pairs.push(...kvs));
      context.tenant.checkPairs(pairs, keys);
    },
  },
  {
    name: "streamed range",
    async make(context) {
      const { keys, range } = someRange(context);
      const pairs: Pair[] = [];
      await context.caller.grpc<{ range_response: RangeResponse }>("KV.RangeStream", range, (it) =>
        pairs.push(...it.range_response.kvs),
      );
      context.tenant.checkPairs(pairs, keys);
    },
  },
  {
    name: "transaction",
    async make(context) {
      const reads = [someRange(context), someRange(context)];
      const success = reads.map(({ range }) => ({ request_range: range }));
      const pairs: Pair[] = [];
      type Response = { responses: { response_range: RangeResponse }[] };
      await context.caller.grpc<Response>("KV.Txn", { success }, ({ responses }) =>
        pairs.push(...responses.flatMap((it) => it.response_range.kvs)),
      );
      const keys = reads.flatMap((read) => read.keys);
      context.tenant.checkPairs(pairs, keys);
    },
  },
  {
    name: "forbidden get",
    make: ({ caller, stranger }) =>
      caller.grpc("KV.Range", { key: stranger.small[0] }, () => {}, Status.PERMISSION_DENIED),
  },
  {
    name: "watch",
    isEndless: true,
    make(context) {
      const check = eventChecker(context);
      const request = { create_request: watchedRange(context.tenant) };
      return context.caller.grpc<WatchResponse>("Watch.Watch", request, ({ events }) => {
        for (const { kv } of events) check(kv!, kv!.version);
      });
    },
  },
];

export const JSON_WATCH: Call = {
  name: "watch as JSON",
  isEndless: true,
  make(context) {
    const check = eventChecker(context);
    const request = { create_request: inBase64(watchedRange(context.tenant)) };
    return context.caller.lines("/v3/watch", request, (line) => {
      const { events = [] } = JSON.parse(line).result;
      for (const { kv } of events) check(fromBase64(kv), Number(kv.version));
    });
  },
};

export const HTTP_CALLS: readonly Call[] = [
  JSON_WATCH,
  {
    name: "range as JSON",
    async make(context) {
      const { keys, range } = someRange(context);
      const pairs: Pair[] = [];
      await context.caller.lines("/v3/kv/range", inBase64(range), (line) =>
        pairs.push(...JSON.parse(line).kvs.map(fromBase64)),
      );
      context.tenant.checkPairs(pairs, keys);
    },
  },
  {
    name: "list as text",
    async make({ caller, tenant }) {
      const pairs: Pair[] = [];
      await caller.lines(`/v3/text/keys/${tenant.prefix}small/?prefix=true`, null, (line) => {
        const [key = "", value = ""] = line.split("\t");
        pairs.push({ key, value });
      });
      tenant.checkPairs(pairs, tenant.small);
    },
  },
  { name: "watch as text", isEndless: true, make: (it) => followEvents(it, "/v3/text/watch") },
];

export const CONSOLE_CALLS: readonly Call[] = [
  { name: "console's events", isEndless: true, make: (it) => followEvents(it, "/ui/api/events") },
  {
    name: "console's view",
    isEndless: true,
    make({ caller, tenant, chance, onChecked }) {
      // All users ask for the same list, and the member caches the text of a view.
      const query = chance.pick([
        { view: "keys", flat: "true" },
        { view: "keys", flat: "true", prefix: tenant.prefix },
        { view: "key", key: btoa(chance.pick(tenant.changing)) },
      ]);
      const path = `/ui/api/live?${new URLSearchParams(Object.entries(query))}`;
      return caller.lines(path, null, (line) => {
        if (!line.startsWith('data: {"nowMs"')) return;
        assert.equal(JSON.parse(line.slice("data: ".length)).viewer.user, tenant.name);
        onChecked();
      });
    },
  },
];

/** For root. A backup has the data of all tenants, so only its checksum can show stray bytes. */
export const BACKUP: Call = {
  name: "backup",
  async make({ caller }) {
    const blobs: Buffer[] = [];
    await caller.grpc<{ blob: string }>("Maintenance.Snapshot", {}, ({ blob }) =>
      blobs.push(Buffer.from(blob, "latin1")),
    );
    const bytes = Buffer.concat(blobs);
    const digest = createHash("sha256").update(bytes.subarray(0, -SHA256_BYTES)).digest();
    assert.ok(digest.equals(bytes.subarray(-SHA256_BYTES)), "a backup is damaged");
  },
};
