// @module-tag network
// @module-tag auth
// @module-tag needs/cores
// @module-tag ci
// @module-tag repeat/full

import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { isFullSuite } from "../../support/full.ts";
import { scaled } from "../../support/scale.ts";
import { missingOf, openssl } from "../../support/tools.ts";
import { Chance } from "./chance.ts";
import { Crowd } from "./crowd.ts";
import { startSharedMember } from "./shared-member.ts";
import { Tenant } from "./tenant.ts";

const TENANTS = 4;
const RUN_MS = scaled(isFullSuite ? 90_000 : 8_000);
/** A slow machine gets this much more time to complete each kind of call. */
const OVERTIME_MS = 120_000;

const missing = missingOf([openssl]);

test.skipIf(missing !== "").each(["simple", "jwt"] as const)(
  `no client receives another's bytes or a damaged response, with %s tokens${missing}`,
  { timeout: RUN_MS + 2 * OVERTIME_MS },
  async (tokens) => {
    const chance = new Chance(testSeed());
    const tenants = Array.from({ length: TENANTS }, (_, digit) => new Tenant(digit, chance));
    const crowd = new Crowd(await startSharedMember(tenants, tokens), tenants, chance);

    const endMs = performance.now() + RUN_MS;
    await crowd.run(
      () => performance.now() > endMs + (crowd.unchecked.length === 0 ? 0 : OVERTIME_MS),
    );

    expect([...crowd.faults]).toEqual([]);
    expect(crowd.unchecked).toEqual([]);
  },
);
