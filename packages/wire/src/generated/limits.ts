// Generated from conclavepb/limits.proto by codegen/generate.ts: change that and run `npm run generate`.

import { type MessageCodec, messageCodec, type ServiceDescriptor } from "../codec/message-codec.ts";
import { type Reader } from "../codec/reader.ts";
import { sizeOfInt64Number, sizeOfString, type Writer } from "../codec/writer.ts";
import { type ResponseHeader, type ResponseHeaderInit, newResponseHeader, createResponseHeader, sizeResponseHeader, writeResponseHeader, readResponseHeader } from "./rpc.ts";

/** Limits, or the usage that counts against them. */
export interface UserResources {
  storedBytes: number;
  leases: number;
  watches: number;
  requestsPerSecond: number;
}

/** The input for encoding {@link UserResources}. */
export interface UserResourcesInit {
  readonly storedBytes?: number | undefined;
  readonly leases?: number | undefined;
  readonly watches?: number | undefined;
  readonly requestsPerSecond?: number | undefined;
}

export function newUserResources(): UserResources {
  return { storedBytes: 0, leases: 0, watches: 0, requestsPerSecond: 0 };
}

export function createUserResources(init: UserResourcesInit): UserResources {
  return {
    storedBytes: init.storedBytes ?? 0,
    leases: init.leases ?? 0,
    watches: init.watches ?? 0,
    requestsPerSecond: init.requestsPerSecond ?? 0,
  };
}

export function sizeUserResources(_writer: Writer, message: UserResourcesInit): number {
  let size = 0;
  const storedBytes = message.storedBytes;
  if (storedBytes !== undefined && storedBytes !== 0) {
    size += 1 + sizeOfInt64Number(storedBytes);
  }
  const leases = message.leases;
  if (leases !== undefined && leases !== 0) {
    size += 1 + sizeOfInt64Number(leases);
  }
  const watches = message.watches;
  if (watches !== undefined && watches !== 0) {
    size += 1 + sizeOfInt64Number(watches);
  }
  const requestsPerSecond = message.requestsPerSecond;
  if (requestsPerSecond !== undefined && requestsPerSecond !== 0) {
    size += 1 + sizeOfInt64Number(requestsPerSecond);
  }
  return size;
}

export function writeUserResources(writer: Writer, message: UserResourcesInit): void {
  const storedBytes = message.storedBytes;
  if (storedBytes !== undefined && storedBytes !== 0) {
    writer.byte(8);
    writer.int64Number(storedBytes);
  }
  const leases = message.leases;
  if (leases !== undefined && leases !== 0) {
    writer.byte(16);
    writer.int64Number(leases);
  }
  const watches = message.watches;
  if (watches !== undefined && watches !== 0) {
    writer.byte(24);
    writer.int64Number(watches);
  }
  const requestsPerSecond = message.requestsPerSecond;
  if (requestsPerSecond !== undefined && requestsPerSecond !== 0) {
    writer.byte(32);
    writer.int64Number(requestsPerSecond);
  }
}

const FIELDS_OF_USER_RESOURCES: ReadonlySet<number> = new Set([1, 2, 3, 4]);

export function readUserResources(reader: Reader, message: UserResources = newUserResources()): UserResources {
  while (reader.position < reader.end) {
    const tag = reader.tag();
    switch (tag) {
      case 8: {
        message.storedBytes = reader.int64Number();
        break;
      }
      case 16: {
        message.leases = reader.int64Number();
        break;
      }
      case 24: {
        message.watches = reader.int64Number();
        break;
      }
      case 32: {
        message.requestsPerSecond = reader.int64Number();
        break;
      }
      default:
        reader.skip(tag, FIELDS_OF_USER_RESOURCES);
    }
  }
  return message;
}

export const UserResources: MessageCodec<UserResources, UserResourcesInit> = /* @__PURE__ */ messageCodec({
  typeName: "conclavepb.UserResources",
  create: createUserResources,
  size: sizeUserResources,
  write: writeUserResources,
  read: readUserResources,
});

export interface SetLimitsRequest {
  user: string;
  /** 0 leaves a limit unchanged, and a negative number removes it. */
  limits: UserResources | null;
}

/** The input for encoding {@link SetLimitsRequest}. */
export interface SetLimitsRequestInit {
  readonly user?: string | undefined;
  readonly limits?: UserResourcesInit | null | undefined;
}

export function newSetLimitsRequest(): SetLimitsRequest {
  return { user: "", limits: null };
}

export function createSetLimitsRequest(init: SetLimitsRequestInit): SetLimitsRequest {
  return {
    user: init.user ?? "",
    limits: init.limits == null ? null : createUserResources(init.limits),
  };
}

export function sizeSetLimitsRequest(writer: Writer, message: SetLimitsRequestInit): number {
  let size = 0;
  const user = message.user;
  if (user !== undefined && user !== "") {
    size += 1 + sizeOfString(user);
  }
  const limits = message.limits;
  if (limits != null) {
    const slot = writer.openSize();
    size += 1 + writer.closeSize(slot, sizeUserResources(writer, limits));
  }
  return size;
}

export function writeSetLimitsRequest(writer: Writer, message: SetLimitsRequestInit): void {
  const user = message.user;
  if (user !== undefined && user !== "") {
    writer.byte(10);
    writer.string(user);
  }
  const limits = message.limits;
  if (limits != null) {
    writer.byte(18);
    writer.nextSize();
    writeUserResources(writer, limits);
  }
}

const FIELDS_OF_SET_LIMITS_REQUEST: ReadonlySet<number> = new Set([1, 2]);

export function readSetLimitsRequest(reader: Reader, message: SetLimitsRequest = newSetLimitsRequest()): SetLimitsRequest {
  while (reader.position < reader.end) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        message.user = reader.string();
        break;
      }
      case 18: {
        const outerEnd = reader.enter();
        message.limits = readUserResources(reader, message.limits ?? newUserResources());
        reader.leave(outerEnd);
        break;
      }
      default:
        reader.skip(tag, FIELDS_OF_SET_LIMITS_REQUEST);
    }
  }
  return message;
}

export const SetLimitsRequest: MessageCodec<SetLimitsRequest, SetLimitsRequestInit> = /* @__PURE__ */ messageCodec({
  typeName: "conclavepb.SetLimitsRequest",
  create: createSetLimitsRequest,
  size: sizeSetLimitsRequest,
  write: writeSetLimitsRequest,
  read: readSetLimitsRequest,
});

export interface SetLimitsResponse {
  header: ResponseHeader | null;
}

/** The input for encoding {@link SetLimitsResponse}. */
export interface SetLimitsResponseInit {
  readonly header?: ResponseHeaderInit | null | undefined;
}

export function newSetLimitsResponse(): SetLimitsResponse {
  return { header: null };
}

export function createSetLimitsResponse(init: SetLimitsResponseInit): SetLimitsResponse {
  return {
    header: init.header == null ? null : createResponseHeader(init.header),
  };
}

export function sizeSetLimitsResponse(writer: Writer, message: SetLimitsResponseInit): number {
  let size = 0;
  const header = message.header;
  if (header != null) {
    const slot = writer.openSize();
    size += 1 + writer.closeSize(slot, sizeResponseHeader(writer, header));
  }
  return size;
}

export function writeSetLimitsResponse(writer: Writer, message: SetLimitsResponseInit): void {
  const header = message.header;
  if (header != null) {
    writer.byte(10);
    writer.nextSize();
    writeResponseHeader(writer, header);
  }
}

const FIELDS_OF_SET_LIMITS_RESPONSE: ReadonlySet<number> = new Set([1]);

export function readSetLimitsResponse(reader: Reader, message: SetLimitsResponse = newSetLimitsResponse()): SetLimitsResponse {
  while (reader.position < reader.end) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outerEnd = reader.enter();
        message.header = readResponseHeader(reader, message.header ?? newResponseHeader());
        reader.leave(outerEnd);
        break;
      }
      default:
        reader.skip(tag, FIELDS_OF_SET_LIMITS_RESPONSE);
    }
  }
  return message;
}

export const SetLimitsResponse: MessageCodec<SetLimitsResponse, SetLimitsResponseInit> = /* @__PURE__ */ messageCodec({
  typeName: "conclavepb.SetLimitsResponse",
  create: createSetLimitsResponse,
  size: sizeSetLimitsResponse,
  write: writeSetLimitsResponse,
  read: readSetLimitsResponse,
});

export interface GetLimitsRequest {
  user: string;
}

/** The input for encoding {@link GetLimitsRequest}. */
export interface GetLimitsRequestInit {
  readonly user?: string | undefined;
}

export function newGetLimitsRequest(): GetLimitsRequest {
  return { user: "" };
}

export function createGetLimitsRequest(init: GetLimitsRequestInit): GetLimitsRequest {
  return {
    user: init.user ?? "",
  };
}

export function sizeGetLimitsRequest(_writer: Writer, message: GetLimitsRequestInit): number {
  let size = 0;
  const user = message.user;
  if (user !== undefined && user !== "") {
    size += 1 + sizeOfString(user);
  }
  return size;
}

export function writeGetLimitsRequest(writer: Writer, message: GetLimitsRequestInit): void {
  const user = message.user;
  if (user !== undefined && user !== "") {
    writer.byte(10);
    writer.string(user);
  }
}

const FIELDS_OF_GET_LIMITS_REQUEST: ReadonlySet<number> = new Set([1]);

export function readGetLimitsRequest(reader: Reader, message: GetLimitsRequest = newGetLimitsRequest()): GetLimitsRequest {
  while (reader.position < reader.end) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        message.user = reader.string();
        break;
      }
      default:
        reader.skip(tag, FIELDS_OF_GET_LIMITS_REQUEST);
    }
  }
  return message;
}

export const GetLimitsRequest: MessageCodec<GetLimitsRequest, GetLimitsRequestInit> = /* @__PURE__ */ messageCodec({
  typeName: "conclavepb.GetLimitsRequest",
  create: createGetLimitsRequest,
  size: sizeGetLimitsRequest,
  write: writeGetLimitsRequest,
  read: readGetLimitsRequest,
});

export interface GetLimitsResponse {
  header: ResponseHeader | null;
  /** 0: unlimited. Absent, like the usage, if the user has no limit at all. */
  limits: UserResources | null;
  /** Watches and requests are those of the member that responds. */
  usage: UserResources | null;
  /** Replaced and deleted values that are not compacted yet. */
  historyBytes: number;
}

/** The input for encoding {@link GetLimitsResponse}. */
export interface GetLimitsResponseInit {
  readonly header?: ResponseHeaderInit | null | undefined;
  readonly limits?: UserResourcesInit | null | undefined;
  readonly usage?: UserResourcesInit | null | undefined;
  readonly historyBytes?: number | undefined;
}

export function newGetLimitsResponse(): GetLimitsResponse {
  return { header: null, limits: null, usage: null, historyBytes: 0 };
}

export function createGetLimitsResponse(init: GetLimitsResponseInit): GetLimitsResponse {
  return {
    header: init.header == null ? null : createResponseHeader(init.header),
    limits: init.limits == null ? null : createUserResources(init.limits),
    usage: init.usage == null ? null : createUserResources(init.usage),
    historyBytes: init.historyBytes ?? 0,
  };
}

export function sizeGetLimitsResponse(writer: Writer, message: GetLimitsResponseInit): number {
  let size = 0;
  const header = message.header;
  if (header != null) {
    const slot = writer.openSize();
    size += 1 + writer.closeSize(slot, sizeResponseHeader(writer, header));
  }
  const limits = message.limits;
  if (limits != null) {
    const slot = writer.openSize();
    size += 1 + writer.closeSize(slot, sizeUserResources(writer, limits));
  }
  const usage = message.usage;
  if (usage != null) {
    const slot = writer.openSize();
    size += 1 + writer.closeSize(slot, sizeUserResources(writer, usage));
  }
  const historyBytes = message.historyBytes;
  if (historyBytes !== undefined && historyBytes !== 0) {
    size += 1 + sizeOfInt64Number(historyBytes);
  }
  return size;
}

export function writeGetLimitsResponse(writer: Writer, message: GetLimitsResponseInit): void {
  const header = message.header;
  if (header != null) {
    writer.byte(10);
    writer.nextSize();
    writeResponseHeader(writer, header);
  }
  const limits = message.limits;
  if (limits != null) {
    writer.byte(18);
    writer.nextSize();
    writeUserResources(writer, limits);
  }
  const usage = message.usage;
  if (usage != null) {
    writer.byte(26);
    writer.nextSize();
    writeUserResources(writer, usage);
  }
  const historyBytes = message.historyBytes;
  if (historyBytes !== undefined && historyBytes !== 0) {
    writer.byte(32);
    writer.int64Number(historyBytes);
  }
}

const FIELDS_OF_GET_LIMITS_RESPONSE: ReadonlySet<number> = new Set([1, 2, 3, 4]);

export function readGetLimitsResponse(reader: Reader, message: GetLimitsResponse = newGetLimitsResponse()): GetLimitsResponse {
  while (reader.position < reader.end) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outerEnd = reader.enter();
        message.header = readResponseHeader(reader, message.header ?? newResponseHeader());
        reader.leave(outerEnd);
        break;
      }
      case 18: {
        const outerEnd = reader.enter();
        message.limits = readUserResources(reader, message.limits ?? newUserResources());
        reader.leave(outerEnd);
        break;
      }
      case 26: {
        const outerEnd = reader.enter();
        message.usage = readUserResources(reader, message.usage ?? newUserResources());
        reader.leave(outerEnd);
        break;
      }
      case 32: {
        message.historyBytes = reader.int64Number();
        break;
      }
      default:
        reader.skip(tag, FIELDS_OF_GET_LIMITS_RESPONSE);
    }
  }
  return message;
}

export const GetLimitsResponse: MessageCodec<GetLimitsResponse, GetLimitsResponseInit> = /* @__PURE__ */ messageCodec({
  typeName: "conclavepb.GetLimitsResponse",
  create: createGetLimitsResponse,
  size: sizeGetLimitsResponse,
  write: writeGetLimitsResponse,
  read: readGetLimitsResponse,
});

export const Limits = {
  /** Requires the role root. */
  SetLimits: {
    path: "/conclavepb.Limits/SetLimits",
    request: SetLimitsRequest,
    response: SetLimitsResponse,
    requestStream: false,
    responseStream: false,
  },
  /** Requires the role root, except for the caller's own limits. */
  GetLimits: {
    path: "/conclavepb.Limits/GetLimits",
    request: GetLimitsRequest,
    response: GetLimitsResponse,
    requestStream: false,
    responseStream: false,
  },
} as const satisfies ServiceDescriptor;
