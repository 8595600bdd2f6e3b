import { type ByteString, keyAfter } from "@conclave/base";
import {
  type DeleteRangeRequest,
  type Permission,
  PermissionType,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from "@conclave/wire";
import { type KeySet, unionOf } from "./range-union.ts";
import { RolePermissions } from "./role-permissions.ts";

/** Keys from `key` to `rangeEnd`, in etcd's notation. */
interface RequestedRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

interface WatchedRange {
  readonly key: ByteString;
  readonly isSingle: boolean;
  readonly end: ByteString | null;
}

/** The keys attached to a lease. If set, `first` and `last` are inclusive bounds of all of them. */
export interface KeysOnLease extends Iterable<ByteString> {
  readonly first?: ByteString | undefined;
  readonly last?: ByteString | undefined;
}

export type KeysOfLease = (lease: bigint) => KeysOnLease;

/** The root role's key permission, as etcd reports it. */
export const ROOT_PERMISSION: Permission = {
  permType: PermissionType.READWRITE,
  key: new Uint8Array(0),
  rangeEnd: new Uint8Array(1),
};

const ROOT_ROLES = [new RolePermissions([ROOT_PERMISSION])];

/** The combined permissions of a user's roles. This class alone defines which permissions each request requires. */
export class Rights {
  /** Root may do everything, including managing users and the cluster. */
  readonly isRoot: boolean;
  readonly #read: KeySet;
  readonly writable: KeySet;

  /** The result is valid until one of the roles changes. */
  constructor(isRoot: boolean, roles: readonly RolePermissions[]) {
    const ranges = (isRoot ? ROOT_ROLES : roles).map((role) => role.ranges);
    this.isRoot = isRoot;
    this.#read = unionOf(ranges.map(({ readable }) => readable));
    this.writable = unionOf(ranges.map(({ writable }) => writable));
  }

  get readable(): KeySet {
    return this.#read;
  }

  mayRead({ key, rangeEnd }: RequestedRange): boolean {
    return this.#read.covers(key, rangeEnd);
  }

  /** A null `end` means no upper bound. */
  mayWatch({ key, isSingle, end }: WatchedRange): boolean {
    return isSingle ? this.#read.coversKey(key) : this.#read.coversBetween(key, end);
  }

  mayReadAll(keys: KeysOnLease): boolean {
    return coversAll(this.#read, keys);
  }

  /** Revoking or renewing a lease affects all its keys, so it requires write permission for each. */
  mayWriteAll(keys: KeysOnLease): boolean {
    return coversAll(this.writable, keys);
  }

  /** `prevKv` also requires read permission, and a lease requires write permission for the keys already attached to it. */
  mayPut(request: PutRequest, keysOfLease: KeysOfLease): boolean {
    const { key, lease, prevKv } = request;
    if (prevKv && !this.#read.covers(key, NOTHING)) return false;
    if (!this.writable.covers(key, NOTHING)) return false;
    return lease === 0n || this.mayWriteAll(keysOfLease(lease));
  }

  mayDelete({ key, rangeEnd, prevKv }: DeleteRangeRequest): boolean {
    return this.writable.covers(key, rangeEnd) && (!prevKv || this.#read.covers(key, rangeEnd));
  }

  /** Checks both branches, because the choice of branch could reveal keys that the user may not read. */
  mayRunTxn(request: TxnRequest, keysOfLease: KeysOfLease): boolean {
    const { compare, success, failure } = request;
    const mayRun = (operation: RequestOp): boolean => this.#mayRun(operation, keysOfLease);
    return (
      compare.every((each) => this.mayRead(each)) && success.every(mayRun) && failure.every(mayRun)
    );
  }

  #mayRun(operation: RequestOp, keysOfLease: KeysOfLease): boolean {
    const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
    if (requestRange !== null) return this.mayRead(requestRange);
    if (requestPut !== null) return this.mayPut(requestPut, keysOfLease);
    if (requestDeleteRange !== null) return this.mayDelete(requestDeleteRange);
    return requestTxn === null || this.mayRunTxn(requestTxn, keysOfLease);
  }
}

const NOTHING = new Uint8Array(0);

/** A lease may have very many keys. They usually lie in one range, and then only the bounds are checked. */
function coversAll(ranges: KeySet, keys: KeysOnLease): boolean {
  const { first, last } = keys;
  if (first !== undefined && last !== undefined && ranges.coversBetween(first, keyAfter(last))) {
    return true;
  }
  for (const key of keys) if (!ranges.coversKey(key)) return false;
  return true;
}
