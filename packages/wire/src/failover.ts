/** Conclave's addition to etcd's API for fast failover: see docs/guides/fast-failover.md. */
import { Status } from "@conclave/base";
import type { MethodDescriptor } from "./codec/message-codec.ts";
import type { EtcdError } from "./etcd-error.ts";
import { KeyValue, type KeyValueInit } from "./generated/kv.ts";
import {
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  type LeaseRevokeResponseInit,
} from "./generated/rpc.ts";

/**
 * Binds a lease to the connection for as long as the stream is open. One request: `lease`; `key`, to bind only this key of the
 * lease; and in `value` the route of the connection as the client sees it. One response confirms the binding.
 */
export const FailoverBind: MethodDescriptor<
  KeyValue,
  LeaseRevokeResponse,
  KeyValueInit,
  LeaseRevokeResponseInit
> = {
  path: "/conclave.Failover/Bind",
  requestStream: true,
  responseStream: true,
  request: KeyValue,
  response: LeaseRevokeResponse,
};

export const notDirect: EtcdError = {
  code: Status.FAILED_PRECONDITION,
  message: "conclave: the connection passes through a proxy or an address translation",
};

/** Request metadata of a binding: the pid of the client's process and its `performance.timeOrigin`, separated by a space. */
export const PROCESS_ID_HEADER = "conclave-process-id";

export const sameProcess: EtcdError = {
  code: Status.UNIMPLEMENTED,
  message: "conclave: a member cannot report the exit of its own process",
};

export const tooManyBindings: EtcdError = {
  code: Status.RESOURCE_EXHAUSTED,
  message: "conclave: the member has reached its limit of fast failover bindings",
};

/** Field 1000, a varint, set to 1. etcd skips it. No encoding of an id ends with these bytes. */
const EXITED = [0xc0, 0x3e, 0x01];

/** Encodes a LeaseRevokeRequest with a flag that says that the lease's process has exited. */
export function encodeRevokeAfterExit(leaseId: bigint): Uint8Array {
  return Uint8Array.of(...LeaseRevokeRequest.encode({ ID: leaseId }), ...EXITED);
}

export function isRevokeAfterExit(request: Uint8Array): boolean {
  return EXITED.every((byte, at) => request[request.length - EXITED.length + at] === byte);
}
