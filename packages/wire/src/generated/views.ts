// Generated from etcdserverpb/rpc.proto by codegen/generate.ts: change that and run `npm run generate`.

import { bytesBetween, Reader, withItem } from "../codec/reader.ts";
import type { Compare, CompareResult, CompareTarget, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, SortOrder, SortTarget, TxnRequest } from "./rpc.ts";

const FIELDS_OF_RANGE_REQUEST: ReadonlySet<number> = new Set([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13]);

/** A {@link RangeRequest} that is valid as long as its `source` stays unchanged. */
export class RangeRequestView implements RangeRequest {
  readonly source: Uint8Array;
  keyStart = 0;
  keyEnd = 0;
  rangeEndStart = 0;
  rangeEndEnd = 0;
  limit: number = 0;
  revision: number = 0;
  sortOrder: SortOrder = 0;
  sortTarget: SortTarget = 0;
  serializable: boolean = false;
  keysOnly: boolean = false;
  countOnly: boolean = false;
  minModRevision: number = 0;
  maxModRevision: number = 0;
  minCreateRevision: number = 0;
  maxCreateRevision: number = 0;

  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads `source[start, end)`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): RangeRequestView {
    return new RangeRequestView(source).read(Reader.between(source, start, end));
  }

  get key(): Uint8Array {
    return bytesBetween(this.source, this.keyStart, this.keyEnd);
  }

  get rangeEnd(): Uint8Array {
    return bytesBetween(this.source, this.rangeEndStart, this.rangeEndEnd);
  }

  /** Reads fields up to the reader's end. Requires: the reader reads `source`. */
  read(reader: Reader): this {
    while (reader.position < reader.end) {
      const tag = reader.tag();
      switch (tag) {
        case 10: {
          this.keyStart = reader.passBytes();
          this.keyEnd = reader.position;
          break;
        }
        case 18: {
          this.rangeEndStart = reader.passBytes();
          this.rangeEndEnd = reader.position;
          break;
        }
        case 24: {
          this.limit = reader.int64Bound();
          break;
        }
        case 32: {
          this.revision = reader.int64Bound();
          break;
        }
        case 40: {
          this.sortOrder = reader.int32();
          break;
        }
        case 48: {
          this.sortTarget = reader.int32();
          break;
        }
        case 56: {
          this.serializable = reader.bool();
          break;
        }
        case 64: {
          this.keysOnly = reader.bool();
          break;
        }
        case 72: {
          this.countOnly = reader.bool();
          break;
        }
        case 80: {
          this.minModRevision = reader.int64Bound();
          break;
        }
        case 88: {
          this.maxModRevision = reader.int64Bound();
          break;
        }
        case 96: {
          this.minCreateRevision = reader.int64Bound();
          break;
        }
        case 104: {
          this.maxCreateRevision = reader.int64Bound();
          break;
        }
        default:
          reader.skip(tag, FIELDS_OF_RANGE_REQUEST);
      }
    }
    return this;
  }
}

const FIELDS_OF_PUT_REQUEST: ReadonlySet<number> = new Set([1, 2, 3, 4, 5, 6]);

/** A {@link PutRequest} that is valid as long as its `source` stays unchanged. */
export class PutRequestView implements PutRequest {
  readonly source: Uint8Array;
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  lease: bigint = 0n;
  prevKv: boolean = false;
  ignoreValue: boolean = false;
  ignoreLease: boolean = false;

  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads `source[start, end)`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): PutRequestView {
    return new PutRequestView(source).read(Reader.between(source, start, end));
  }

  get key(): Uint8Array {
    return bytesBetween(this.source, this.keyStart, this.keyEnd);
  }

  get value(): Uint8Array {
    return bytesBetween(this.source, this.valueStart, this.valueEnd);
  }

  /** Reads fields up to the reader's end. Requires: the reader reads `source`. */
  read(reader: Reader): this {
    while (reader.position < reader.end) {
      const tag = reader.tag();
      switch (tag) {
        case 10: {
          this.keyStart = reader.passBytes();
          this.keyEnd = reader.position;
          break;
        }
        case 18: {
          this.valueStart = reader.passBytes();
          this.valueEnd = reader.position;
          break;
        }
        case 24: {
          this.lease = reader.int64Bigint();
          break;
        }
        case 32: {
          this.prevKv = reader.bool();
          break;
        }
        case 40: {
          this.ignoreValue = reader.bool();
          break;
        }
        case 48: {
          this.ignoreLease = reader.bool();
          break;
        }
        default:
          reader.skip(tag, FIELDS_OF_PUT_REQUEST);
      }
    }
    return this;
  }
}

const FIELDS_OF_DELETE_RANGE_REQUEST: ReadonlySet<number> = new Set([1, 2, 3]);

/** A {@link DeleteRangeRequest} that is valid as long as its `source` stays unchanged. */
export class DeleteRangeRequestView implements DeleteRangeRequest {
  readonly source: Uint8Array;
  keyStart = 0;
  keyEnd = 0;
  rangeEndStart = 0;
  rangeEndEnd = 0;
  prevKv: boolean = false;

  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads `source[start, end)`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): DeleteRangeRequestView {
    return new DeleteRangeRequestView(source).read(Reader.between(source, start, end));
  }

  get key(): Uint8Array {
    return bytesBetween(this.source, this.keyStart, this.keyEnd);
  }

  get rangeEnd(): Uint8Array {
    return bytesBetween(this.source, this.rangeEndStart, this.rangeEndEnd);
  }

  /** Reads fields up to the reader's end. Requires: the reader reads `source`. */
  read(reader: Reader): this {
    while (reader.position < reader.end) {
      const tag = reader.tag();
      switch (tag) {
        case 10: {
          this.keyStart = reader.passBytes();
          this.keyEnd = reader.position;
          break;
        }
        case 18: {
          this.rangeEndStart = reader.passBytes();
          this.rangeEndEnd = reader.position;
          break;
        }
        case 24: {
          this.prevKv = reader.bool();
          break;
        }
        default:
          reader.skip(tag, FIELDS_OF_DELETE_RANGE_REQUEST);
      }
    }
    return this;
  }
}

const FIELDS_OF_REQUEST_OP: ReadonlySet<number> = new Set([1, 2, 3, 4]);

/** A {@link RequestOp} that is valid as long as its `source` stays unchanged. */
export class RequestOpView implements RequestOp {
  readonly source: Uint8Array;
  requestRange: RangeRequestView | null = null;
  requestPut: PutRequestView | null = null;
  requestDeleteRange: DeleteRangeRequestView | null = null;
  requestTxn: TxnRequestView | null = null;

  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads `source[start, end)`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): RequestOpView {
    return new RequestOpView(source).read(Reader.between(source, start, end));
  }

  /** Reads fields up to the reader's end. Requires: the reader reads `source`. */
  read(reader: Reader): this {
    while (reader.position < reader.end) {
      const tag = reader.tag();
      switch (tag) {
        case 10: {
          const outerEnd = reader.enter();
          this.requestRange = (this.requestRange ?? new RangeRequestView(this.source)).read(reader);
          reader.leave(outerEnd);
          this.requestPut = null;
          this.requestDeleteRange = null;
          this.requestTxn = null;
          break;
        }
        case 18: {
          const outerEnd = reader.enter();
          this.requestPut = (this.requestPut ?? new PutRequestView(this.source)).read(reader);
          reader.leave(outerEnd);
          this.requestRange = null;
          this.requestDeleteRange = null;
          this.requestTxn = null;
          break;
        }
        case 26: {
          const outerEnd = reader.enter();
          this.requestDeleteRange = (this.requestDeleteRange ?? new DeleteRangeRequestView(this.source)).read(reader);
          reader.leave(outerEnd);
          this.requestRange = null;
          this.requestPut = null;
          this.requestTxn = null;
          break;
        }
        case 34: {
          const outerEnd = reader.enter();
          this.requestTxn = (this.requestTxn ?? new TxnRequestView(this.source)).read(reader);
          reader.leave(outerEnd);
          this.requestRange = null;
          this.requestPut = null;
          this.requestDeleteRange = null;
          break;
        }
        default:
          reader.skip(tag, FIELDS_OF_REQUEST_OP);
      }
    }
    return this;
  }
}

const FIELDS_OF_COMPARE: ReadonlySet<number> = new Set([1, 2, 3, 4, 5, 6, 7, 8, 64]);

/** A {@link Compare} that is valid as long as its `source` stays unchanged. */
export class CompareView implements Compare {
  readonly source: Uint8Array;
  result: CompareResult = 0;
  target: CompareTarget = 0;
  keyStart = 0;
  keyEnd = 0;
  version: number | null = null;
  createRevision: number | null = null;
  modRevision: number | null = null;
  valueStart = 0;
  valueEnd = 0;
  lease: bigint | null = null;
  rangeEndStart = 0;
  rangeEndEnd = 0;

  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads `source[start, end)`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): CompareView {
    return new CompareView(source).read(Reader.between(source, start, end));
  }

  get key(): Uint8Array {
    return bytesBetween(this.source, this.keyStart, this.keyEnd);
  }

  get value(): Uint8Array | null {
    return this.valueEnd === 0 ? null : bytesBetween(this.source, this.valueStart, this.valueEnd);
  }

  get rangeEnd(): Uint8Array {
    return bytesBetween(this.source, this.rangeEndStart, this.rangeEndEnd);
  }

  /** Reads fields up to the reader's end. Requires: the reader reads `source`. */
  read(reader: Reader): this {
    while (reader.position < reader.end) {
      const tag = reader.tag();
      switch (tag) {
        case 8: {
          this.result = reader.int32();
          break;
        }
        case 16: {
          this.target = reader.int32();
          break;
        }
        case 26: {
          this.keyStart = reader.passBytes();
          this.keyEnd = reader.position;
          break;
        }
        case 32: {
          this.version = reader.int64Bound();
          this.createRevision = null;
          this.modRevision = null;
          this.valueStart = 0;
          this.valueEnd = 0;
          this.lease = null;
          break;
        }
        case 40: {
          this.createRevision = reader.int64Bound();
          this.version = null;
          this.modRevision = null;
          this.valueStart = 0;
          this.valueEnd = 0;
          this.lease = null;
          break;
        }
        case 48: {
          this.modRevision = reader.int64Bound();
          this.version = null;
          this.createRevision = null;
          this.valueStart = 0;
          this.valueEnd = 0;
          this.lease = null;
          break;
        }
        case 58: {
          this.valueStart = reader.passBytes();
          this.valueEnd = reader.position;
          this.version = null;
          this.createRevision = null;
          this.modRevision = null;
          this.lease = null;
          break;
        }
        case 64: {
          this.lease = reader.int64Bigint();
          this.version = null;
          this.createRevision = null;
          this.modRevision = null;
          this.valueStart = 0;
          this.valueEnd = 0;
          break;
        }
        case 514: {
          this.rangeEndStart = reader.passBytes();
          this.rangeEndEnd = reader.position;
          break;
        }
        default:
          reader.skip(tag, FIELDS_OF_COMPARE);
      }
    }
    return this;
  }
}

const FIELDS_OF_TXN_REQUEST: ReadonlySet<number> = new Set([1, 2, 3]);

/** A {@link TxnRequest} that is valid as long as its `source` stays unchanged. */
export class TxnRequestView implements TxnRequest {
  readonly source: Uint8Array;
  compare: CompareView[] = [];
  success: RequestOpView[] = [];
  failure: RequestOpView[] = [];

  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads `source[start, end)`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): TxnRequestView {
    return new TxnRequestView(source).read(Reader.between(source, start, end));
  }

  /** Reads fields up to the reader's end. Requires: the reader reads `source`. */
  read(reader: Reader): this {
    while (reader.position < reader.end) {
      const tag = reader.tag();
      switch (tag) {
        case 10: {
          const outerEnd = reader.enter();
          this.compare = withItem(this.compare, new CompareView(this.source).read(reader));
          reader.leave(outerEnd);
          break;
        }
        case 18: {
          const outerEnd = reader.enter();
          this.success = withItem(this.success, new RequestOpView(this.source).read(reader));
          reader.leave(outerEnd);
          break;
        }
        case 26: {
          const outerEnd = reader.enter();
          this.failure = withItem(this.failure, new RequestOpView(this.source).read(reader));
          reader.leave(outerEnd);
          break;
        }
        default:
          reader.skip(tag, FIELDS_OF_TXN_REQUEST);
      }
    }
    return this;
  }
}
