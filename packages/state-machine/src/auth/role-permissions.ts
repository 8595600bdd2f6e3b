import { type ByteString, byteStringOf, bytesOf } from "@conclave/base";
import { type Permission, PermissionType, Role } from "@conclave/wire";
import { intervalOf, type KeyInterval, KeyRanges } from "./key-ranges.ts";
import { firstReached } from "./sorted-search.ts";

/** A permission. Strings take a fraction of the memory of buffers, and keep no log entry alive. */
interface Grant {
  readonly permType: PermissionType;
  readonly key: ByteString;
  readonly rangeEnd: ByteString;
  /** Its part of the role's record, once that was encoded. */
  field: ByteString | null;
}

/** If a revocation affects the ranges of more permissions, they are computed on demand. Count. */
const REBUILT_MAX = 64;

type RangeOfKeys = Pick<Permission, "key" | "rangeEnd">;

/** What a role may read and write. */
export interface RoleRanges {
  readonly readable: KeyRanges;
  readonly writable: KeyRanges;
}

/**
 * The permissions of one role. A role may have many thousands, and one log entry may change
 * thousands of them, so a change neither copies nor encodes the others.
 */
export class RolePermissions {
  /** In the order of the record. Of those with the same key, the latest comes last. */
  #grants: Grant[];
  /** A role that was restored from a backup may be in any order, until its first grant. */
  #isSorted: boolean;
  #ranges: RoleRanges | null = null;

  constructor(permissions: readonly Permission[] = []) {
    this.#grants = permissions.map(grantOf);
    this.#isSorted = this.#grants.every(({ key }, at, all) => at === 0 || all[at - 1]!.key <= key);
  }

  get count(): number {
    return this.#grants.length;
  }

  /** Computed on first use, and valid until the next change. All users of the role share them. */
  get ranges(): RoleRanges {
    this.#ranges ??= {
      readable: new KeyRanges(intervalsOf(this.#grants, PermissionType.READ)),
      writable: new KeyRanges(intervalsOf(this.#grants, PermissionType.WRITE)),
    };
    return this.#ranges;
  }

  list(): Permission[] {
    return this.#grants.map(permissionOf);
  }

  /** @returns whether it has replaced a permission for the same range */
  grant(permission: Permission): boolean {
    if (!this.#isSorted) this.#grants.sort(inOrderOfKeys);
    this.#isSorted = true;
    const isReplacing = this.maybeRevoke(permission);
    const grant = grantOf(permission);
    const at = firstReached(this.#grants, ({ key }) => key > grant.key);
    this.#grants.splice(at, 0, grant);
    for (const [ranges, type] of this.#computedRanges()) {
      for (const interval of intervalsOf([grant], type)) ranges.add(interval);
    }
    return isReplacing;
  }

  /** @returns whether the role had a permission for exactly this range */
  maybeRevoke(range: RangeOfKeys): boolean {
    const [key, rangeEnd] = [byteStringOf(range.key), byteStringOf(range.rangeEnd)];
    const grants = this.#grants;
    const countBefore = grants.length;
    const [first, end] = this.#placesOf(key, key);
    for (let at = end - 1; at >= first; at -= 1) {
      if (grants[at]!.rangeEnd === rangeEnd && grants[at]!.key === key) grants.splice(at, 1);
    }
    if (grants.length === countBefore) return false;
    this.#rebuildAround(key);
    return true;
  }

  /** Computes the ranges that contain `key` again, from the permissions that remain in them. */
  #rebuildAround(key: ByteString): void {
    for (const [ranges, type] of this.#computedRanges()) {
      const taken = ranges.takeAround(key);
      if (taken === null) continue;
      const [first, end] = this.#placesOf(...taken);
      if (end - first > REBUILT_MAX) {
        this.#ranges = null;
        return;
      }
      for (const interval of intervalsOf(this.#grants.slice(first, end), type))
        ranges.add(interval);
    }
  }

  /** The role's record: an authpb.Role. */
  encode(name: ByteString): Uint8Array {
    const fields = this.#grants.map((grant) => {
      grant.field ??= byteStringOf(Role.encode({ keyPermission: [permissionOf(grant)] }));
      return grant.field;
    });
    const head = byteStringOf(Role.encode({ name: bytesOf(name) }));
    return bytesOf((head + fields.join("")) as ByteString);
  }

  /** A span of indexes that includes all permissions whose key is in `[first, last]`. */
  #placesOf(first: ByteString, last: ByteString): [start: number, end: number] {
    if (!this.#isSorted) return [0, this.count];
    return [
      firstReached(this.#grants, ({ key }) => key >= first),
      firstReached(this.#grants, ({ key }) => key > last),
    ];
  }

  #computedRanges(): (readonly [KeyRanges, PermissionType])[] {
    if (this.#ranges === null) return [];
    return [
      [this.#ranges.readable, PermissionType.READ],
      [this.#ranges.writable, PermissionType.WRITE],
    ];
  }
}

function grantOf({ permType, key, rangeEnd }: Permission): Grant {
  return { permType, key: byteStringOf(key), rangeEnd: byteStringOf(rangeEnd), field: null };
}

function permissionOf({ permType, key, rangeEnd }: Grant): Permission {
  return { permType, key: bytesOf(key), rangeEnd: bytesOf(rangeEnd) };
}

function intervalsOf(grants: readonly Grant[], type: PermissionType): KeyInterval[] {
  return grants
    .filter(({ permType }) => permType === type || permType === PermissionType.READWRITE)
    .map(({ key, rangeEnd }) => intervalOf(key, rangeEnd));
}

function inOrderOfKeys({ key: a }: Grant, { key: b }: Grant): number {
  return Number(a > b) - Number(a < b);
}
