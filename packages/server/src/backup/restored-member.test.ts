// @module-tag membership
// @module-tag needs/node

import { mkdir, mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { resolveServerConfig } from "../config/resolve.ts";
import { MEMBER } from "../storage/data-directory.ts";
import { readPendingCheck } from "../storage/peers-to-check.ts";
import { markRestored, nameRestored } from "./restored-member.ts";

test.each([
  { discoverySrv: "example.com", check: { peers: [], found: null } },
  { discoverySrv: undefined, check: null },
])(
  "a restored member with the domain $discoverySrv plans the check $check for a second cluster",
  async ({ discoverySrv, check }) => {
    await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-restored-"));
    const { path } = directory;
    await mkdir(join(path, MEMBER));
    await markRestored(join(path, MEMBER), false);
    await nameRestored(path, resolveServerConfig({ discoverySrv }), { discoverySrv });
    expect(await readPendingCheck(path)).toEqual(check);
  },
);
