// Reads the .proto files into a plain model that all emitters share.
import { join } from "node:path";
import protobuf from "protobufjs";

/** Message types that may be passed to an encoder as already encoded bytes. */
const ENCODABLE_IN_ADVANCE = new Set([
  ".mvccpb.KeyValue",
  ".mvccpb.Event",
  ".etcdserverpb.ResponseOp",
  ".etcdserverpb.RangeResponse",
]);

/**
 * Fields that are only compared with our own counters, which are safe integers. A value outside that range decodes to the nearest safe
 * integer, which gives the same result in every comparison. Clients send such values to mean "no bound": etcd's Go client compares
 * mod_revision with the largest int64 in a transaction without reads (concurrency/stm.go), and watches from near it (grpcproxy).
 */
const BOUNDS = new Set([
  ".etcdserverpb.RangeRequest.limit",
  ".etcdserverpb.RangeRequest.revision",
  ".etcdserverpb.RangeRequest.min_mod_revision",
  ".etcdserverpb.RangeRequest.max_mod_revision",
  ".etcdserverpb.RangeRequest.min_create_revision",
  ".etcdserverpb.RangeRequest.max_create_revision",
  ".etcdserverpb.Compare.version",
  ".etcdserverpb.Compare.create_revision",
  ".etcdserverpb.Compare.mod_revision",
  ".etcdserverpb.CompactionRequest.revision",
  ".etcdserverpb.HashKVRequest.revision",
  ".etcdserverpb.WatchCreateRequest.start_revision",
  ".etcdserverpb.LeaseGrantRequest.TTL",
  // These are arbitrary 64-bit ids chosen by the client. watchIdOf reads the exact value.
  ".etcdserverpb.WatchCreateRequest.watch_id",
  ".etcdserverpb.WatchCancelRequest.watch_id",
]);

const { camelCase } = protobuf.util;

const SCALARS = new Set(["bytes", "string", "bool", "uint32", "int64", "uint64"]);

export type ScalarKind =
  | "enum"
  | "bytes"
  | "string"
  | "bool"
  | "uint32"
  | "int64Bound"
  | `${"int64" | "uint64"}${"Number" | "Bigint"}`;

interface Declaration {
  readonly name: string;
  readonly comment: string | null;
}

export interface Field extends Declaration {
  readonly protoName: string;
  readonly number: number;
  readonly kind: ScalarKind | "message";
  /** The TypeScript name of a message or enum. */
  readonly type: string | null;
  readonly repeated: boolean;
  /** A oneof has at most one member set. */
  readonly oneof: string | null;
  readonly encodable: boolean;
}

export interface Message extends Declaration {
  readonly fullName: string;
  readonly fields: readonly Field[];
  readonly oneofs: readonly { name: string; members: readonly string[] }[];
}

export interface Enum extends Declaration {
  readonly fullName: string;
  readonly values: readonly [string, number][];
}

interface Method extends Declaration {
  readonly path: string;
  readonly request: string;
  readonly response: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}

export interface Service extends Declaration {
  readonly fullName: string;
  readonly methods: readonly Method[];
}

export interface ProtoFile {
  readonly proto: string;
  readonly module: string;
  readonly messages: readonly Message[];
  readonly enums: readonly Enum[];
  readonly services: readonly Service[];
}

/** Loads all protos, keeping their field names unchanged. */
export function loadProtos(protoDirectory: string, protos: readonly string[]) {
  const root = new protobuf.Root();
  root.resolvePath = (origin, target) => (origin === "" ? target : join(protoDirectory, target));
  const paths = protos.map((proto) => join(protoDirectory, proto));
  root.loadSync(paths, { alternateCommentMode: true, keepCase: true });
  root.resolveAll();
  return root;
}

/** @returns one for each proto, in the order given. */
export function modelOf(
  root: protobuf.Root,
  protoDirectory: string,
  protos: readonly string[],
): ProtoFile[] {
  return protos.map((proto) => {
    const path = join(protoDirectory, proto);
    const messages: Message[] = [];
    const enums: Enum[] = [];
    const services: Service[] = [];
    forEachReflection(root, (object) => {
      if (object.filename !== path) return;
      if (object instanceof protobuf.Type) messages.push(messageOf(object));
      else if (object instanceof protobuf.Enum) enums.push(enumOf(object));
      else if (object instanceof protobuf.Service) services.push(serviceOf(object));
    });
    return { proto, module: moduleOf(proto), messages, enums, services };
  });
}

/** `grpc/health/v1/health.proto` becomes `health`, in a flat directory. */
function moduleOf(proto: string) {
  return proto.split("/").at(-1)!.replace(".proto", "");
}

function forEachReflection(
  object: protobuf.ReflectionObject,
  visit: (object: protobuf.ReflectionObject) => void,
) {
  visit(object);
  if (!(object instanceof protobuf.Namespace)) return;
  for (const nested of object.nestedArray) forEachReflection(nested, visit);
}

function messageOf(type: protobuf.Type): Message {
  if (type.parent instanceof protobuf.Type) {
    throw new Error(`${type.fullName}: nested messages are not supported`);
  }
  return {
    name: type.name,
    fullName: type.fullName.slice(1),
    comment: type.comment,
    fields: type.fieldsArray.map(fieldOf),
    oneofs: type.oneofsArray.map((oneof) => ({
      name: oneof.name,
      members: oneof.fieldsArray.map((field) => camelCase(field.name)),
    })),
  };
}

function fieldOf(field: protobuf.Field): Field {
  if (field.map) throw new Error(`${field.fullName}: map fields are not supported`);
  const resolved = field.resolvedType;
  return {
    name: camelCase(field.name),
    protoName: field.name,
    number: field.id,
    kind: kindOf(field),
    type: resolved === null ? null : nameOf(resolved),
    repeated: field.repeated,
    oneof: field.partOf?.name ?? null,
    encodable: resolved !== null && ENCODABLE_IN_ADVANCE.has(resolved.fullName),
    comment: field.comment,
  };
}

function kindOf(field: protobuf.Field): Field["kind"] {
  if (field.resolvedType instanceof protobuf.Type) return "message";
  if (field.resolvedType instanceof protobuf.Enum) return "enum";
  if (!SCALARS.has(field.type))
    throw new Error(`${field.fullName}: type ${field.type} is not supported`);
  if (field.type !== "int64" && field.type !== "uint64") return field.type as ScalarKind;
  const isCount = field.options?.jstype === "JS_NUMBER";
  if (!BOUNDS.has(field.fullName)) return `${field.type}${isCount ? "Number" : "Bigint"}`;
  if (!isCount || field.type !== "int64") throw new Error(`${field.fullName} cannot be a bound`);
  return "int64Bound";
}

function enumOf(type: protobuf.Enum): Enum {
  return {
    name: nameOf(type),
    fullName: type.fullName.slice(1),
    comment: type.comment,
    values: Object.entries(type.values),
  };
}

function serviceOf(service: protobuf.Service): Service {
  const fullName = service.fullName.slice(1);
  return {
    name: service.name,
    fullName,
    comment: service.comment,
    methods: service.methodsArray.map((method) => ({
      name: method.name,
      path: `/${fullName}/${method.name}`,
      request: nameOf(method.resolvedRequestType!),
      response: nameOf(method.resolvedResponseType!),
      requestStream: method.requestStream === true,
      responseStream: method.responseStream === true,
      comment: method.comment,
    })),
  };
}

/** A nested enum keeps its name, except that `Type` is prefixed with the name of its message. */
function nameOf(type: protobuf.ReflectionObject) {
  return type.name === "Type" ? `${type.parent?.name}Type` : type.name;
}
