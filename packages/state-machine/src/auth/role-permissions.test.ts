// @module-tag auth
// @module-tag needs/node

import assert from "node:assert/strict";
import { type ByteString, byteStringOf, nextBelow, type Prng, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { type Permission, PermissionType, Role } from "@conclave/wire";
import { expect, test } from "vitest";
import { bytes } from "../testing/member.ts";
import { intervalOf, KeyRanges } from "./key-ranges.ts";
import { COPIED_RANGES_MAX } from "./range-union.ts";
import { Rights } from "./rights.ts";
import { RolePermissions } from "./role-permissions.ts";

const keyAt = (at: number): Uint8Array => bytes(String(at).padStart(4, "0"));

function drawPermission(prng: Prng, keyCount: number): Permission {
  const at = nextBelow(prng, keyCount);
  const ends = [bytes(""), keyAt(at + 1), keyAt(at + 2), keyAt(at + 3)];
  const rangeEnd = nextBelow(prng, 4 * keyCount) === 0 ? bytes("\0") : ends[nextBelow(prng, 4)]!;
  return { permType: nextBelow(prng, 4), key: keyAt(at), rangeEnd };
}

function writableOf(permissions: readonly Permission[]): KeyRanges {
  const { WRITE, READWRITE } = PermissionType;
  return new KeyRanges(
    permissions
      .filter(({ permType }) => permType === WRITE || permType === READWRITE)
      .map(({ key, rangeEnd }) => intervalOf(byteStringOf(key), byteStringOf(rangeEnd))),
  );
}

// The model is how earlier releases compute the record, with which every member must agree.
test.each([10, 150])("a role of %d keys has the record and ranges of a plain list", (keyCount) => {
  const prng = seededPrng(testSeed(7));
  for (let round = 0; round < 10; round += 1) {
    // As from a backup: in any order, and with duplicates.
    let model = Array.from({ length: 2 * round }, () => drawPermission(prng, keyCount));
    const role = new RolePermissions(model);
    for (let step = 0; step < 200; step += 1) {
      const isGrant = nextBelow(prng, 3) > 0;
      const known = isGrant ? undefined : model[nextBelow(prng, model.length + 1)];
      const changed = known ?? drawPermission(prng, keyCount);
      const others = model.filter(
        ({ key, rangeEnd }) =>
          Buffer.compare(key, changed.key) !== 0 ||
          Buffer.compare(rangeEnd, changed.rangeEnd) !== 0,
      );
      if (isGrant) role.grant(changed);
      else assert.equal(role.maybeRevoke(changed), others.length < model.length);
      model = isGrant ? [...others, changed].sort((a, b) => Buffer.compare(a.key, b.key)) : others;
      const record = Role.encode({ name: bytes("r"), keyPermission: model });
      assert.equal(byteStringOf(role.encode("r" as ByteString)), byteStringOf(record));
      assert.deepEqual(role.ranges.writable.intervals(), writableOf(model).intervals());
    }
  }
});

test("large roles permit together what one role with all their permissions would", () => {
  const prng = seededPrng(testSeed(7));
  const lists = [5, 300, 300, 300].map((length) =>
    Array.from({ length }, () => drawPermission(prng, 800)).filter(
      ({ rangeEnd }) => rangeEnd[0] !== 0,
    ),
  );
  const roles = lists.map((list) => new RolePermissions(list));
  expect(roles[1]!.ranges.writable.count).toBeGreaterThan(COPIED_RANGES_MAX);
  const { writable } = new Rights(false, roles);
  const expected = writableOf(lists.flat());
  expect(writable.intervals()).toEqual(expected.intervals());
  for (let at = 0; at < 800; at += 1) {
    const near = Array.from({ length: 16 }, (_, step) => keyAt(Math.max(0, at + step - 8)));
    for (const end of [bytes(""), bytes("\0"), ...near]) {
      assert.equal(writable.covers(keyAt(at), end), expected.covers(keyAt(at), end));
    }
  }
});

test("the users of a role share its ranges", () => {
  const prng = seededPrng(testSeed(7));
  const role = new RolePermissions([drawPermission(prng, 10)]);
  expect(new Rights(false, [role]).writable).toBe(new Rights(false, [role]).writable);
});
