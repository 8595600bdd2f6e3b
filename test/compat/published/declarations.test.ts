// @module-tag compatibility
// @module-tag packaging
// @module-tag needs/cores
// @module-tag ci
// @module-tag repeat/full

import { expect, test } from "vitest";
import { root } from "../../../scripts/commands.mjs";
import { buildReleasedTypes, isInHistory, releaseFolder } from "../../support/built-release.ts";
import { isFullSuite } from "../../support/full.ts";
import { releaseIndex } from "../../support/releases.mjs";
import {
  COMPILED_WITHIN_MS,
  type Departure,
  departuresOf,
} from "../golden/declarations/departures.ts";

const CANDIDATE = "1.0.0-rc.1";

/** The two rows for 1.0.0 under "Exceptions to compatibility", in docs/operate/from-0x.md. */
function isException({ version, kind, name, isExact, message }: Departure): boolean {
  if (version !== CANDIDATE) return false;
  if (kind === "parameters") return isExact;
  const member = { "redlock.Redlock": "clients", "redlock.RedlockV4": "servers" }[name];
  return kind === "subclass" && message.includes(`Type '"${member}"' does not`);
}

const describe = ({ version, kind, name, message }: Departure): string =>
  `${version}, ${kind} of ${name}: ${message}`;

test(
  "programs written for a release compile with the current declarations",
  async () => {
    const versions = releaseIndex.releases.map(({ version }) => version);
    // Before the candidate, only calls had to keep compiling.
    const calledOnly = versions.slice(0, versions.indexOf(CANDIDATE));
    const departures = await departuresOf(root, {
      used: versions.slice(calledOnly.length),
      calledOnly,
    });
    const remedy =
      "Existing programs no longer compile. Keep the released API unchanged, and add an alternative to it.";
    expect(departures.filter((each) => !isException(each)).map(describe), remedy).toEqual([]);
    expect(departures.filter(isException).map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(["parameters", "subclass"]),
    );
  },
  COMPILED_WITHIN_MS,
);

const { commit } = releaseIndex.get("1.0.0");

test.runIf(isFullSuite && isInHistory(commit))(
  "the generated programs find every way in which 1.0.0 departed from its candidate",
  async () => {
    await buildReleasedTypes(commit);
    const used = [CANDIDATE, "1.0.0"];
    const departures = await departuresOf(releaseFolder(commit), { used, calledOnly: [] });
    expect(departures.filter(({ version }) => version === "1.0.0").map(describe)).toEqual([]);
    expect(departures.map(({ kind, name }) => `${kind} ${name}`)).toEqual(
      expect.arrayContaining([
        "export server",
        "export testing",
        "stand-in client.createClient",
        "stand-in shutdown.closeOnSignals",
        "parameters client.Locks.acquire",
        "subclass redlock.Redlock",
      ]),
    );
  },
  5 * COMPILED_WITHIN_MS,
);
