// @module-tag membership
// @module-tag needs/node

import { expect, test } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { initialIds, resolveServerConfig } from "../config/resolve.ts";
import { decideStart, type StartFacts, type StartSettings } from "./decide-start.ts";

const urlOf = (name: string): string => `http://${name}:2380`;
const listOf = (names: string): string => [...names].map((name) => `${name}=${urlOf(name)}`).join();

function settingsOf(changes: ServerOptions = {}): StartSettings {
  const initialAdvertisePeerUrls = [urlOf(changes.name ?? "a")];
  const options = {
    name: "a",
    initialCluster: listOf("abc"),
    initialAdvertisePeerUrls,
    ...changes,
  };
  return { ...resolveServerConfig(options), isClusterNamed: options.initialCluster !== undefined };
}

const { initialMembers } = settingsOf();
const { clusterId, memberId, memberIds } = initialIds(settingsOf());
const members = [..."abc"].map((name, at) => ({
  id: memberIds[at]!,
  name,
  peerUrls: [urlOf(name)],
}));
const founder = { clusterId, memberId, name: "a", members };
const running = { clusterId, founders: members, members };

const EMPTY = {
  kind: "no-data",
  initialMembers,
  backups: null,
  running: null,
} as const;
const BACKED_UP = { ...EMPTY, backups: { text: "/backups has backups", hasRun: false } };
const DATA = { kind: "data", stored: founder } as const;
const RESTORED = { kind: "data", stored: { ...founder, clusterId: 7n, memberId: 8n } } as const;
const EXISTING = { initialClusterState: "existing" } as const;
const IGNORED = /^resume: settings were ignored: they describe a different cluster/;

test.each<[situation: string, StartFacts, ServerOptions, outcome: RegExp]>([
  ["no data", EMPTY, {}, /^found$/],
  ["no data, in an existing cluster", EMPTY, EXISTING, /^join$/],
  ["backups, but no peer", BACKED_UP, {}, /^refuse: .*no other member answers.*\/backups has/],
  ["backups of peers that expect it", { ...BACKED_UP, running }, {}, /^found$/],
  ["backups of its own", { ...EMPTY, backups: { text: "", hasRun: true }, running }, {}, /^join$/],
  ["restored peers", { ...BACKED_UP, running: { ...running, clusterId: 7n } }, {}, /^join$/],
  [
    "peers that removed it",
    { ...BACKED_UP, running: { ...running, members: members.slice(1) } },
    {},
    /^join$/,
  ],
  [
    "an unfinished recovery",
    { kind: "unfinished-recovery", path: "/data" },
    {},
    /^refuse: the recovery of \/data was not finished/,
  ],
  ["data and its first settings", DATA, {}, /^resume$/],
  ["data and no initial cluster", DATA, { name: "x", initialCluster: undefined }, /^resume$/],
  ["data and a joiner's flags", DATA, { ...EXISTING, initialCluster: listOf("ax") }, /^resume$/],
  ["restored data", RESTORED, {}, /^resume$/],
  ["data and another token", DATA, { initialClusterToken: "x" }, /^resume: .*keeps its token/],
  ["data and a longer list", DATA, { initialCluster: listOf("abcd") }, IGNORED],
  ["data and a list without it", DATA, { initialCluster: listOf("bc") }, IGNORED],
  ["data and only its new address", DATA, { initialCluster: "a=http://x:1" }, IGNORED],
  ["another member's data", DATA, { name: "b" }, /^verify$/],
  ["another cluster's data", DATA, { initialCluster: "a=http://x:1,y=http://y:1" }, /^verify$/],
])("a member starts with %s", (_situation, facts, options, outcome) => {
  const settings = settingsOf(options);
  const decision = decideStart(settings, facts);
  const reason = decision.action === "refuse" ? decision.error : decision.warning;
  expect(reason ? `${decision.action}: ${reason.message}` : decision.action).toMatch(outcome);
  if (decision.action === "found") expect(decision.profile).toEqual(founder);
  if (decision.action === "resume") expect(facts).toHaveProperty("stored", decision.profile);
  if (decision.action === "verify")
    expect(decision.profile.memberId).toBe(initialIds(settings).memberId);
});

test("a founder takes its peers from DNS if the settings list none", () => {
  const settings = settingsOf({ initialCluster: undefined });
  expect(decideStart(settings, EMPTY)).toEqual({ action: "found", profile: founder });
});

test("a member with data is refused if neither the data nor the list has its name", () => {
  expect(() => decideStart(settingsOf({ name: "x" }), DATA)).toThrow(
    "does not contain this member",
  );
});
