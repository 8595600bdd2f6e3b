import { enumSchemas, type FieldSchema, messageSchemas } from "@conclave/wire/json";
import { type Route, routes, shortName } from "./routes.ts";

type Json = string | number | boolean | readonly Json[] | { readonly [name: string]: Json };
type JsonObject = { readonly [name: string]: Json };

/** The OpenAPI document of the HTTP API. Paths and messages come from the protos. */
export function openApi(version: string): string {
  const described = [...routes].filter(([path]) => path.startsWith("/v3/"));
  const paths = described.map(([path, route]) => [path, { post: operationOf(path, route) }]);
  const messages = new Set<string>();
  for (const [, { request, response }] of described) {
    collect(shortName(request.fullName), messages);
    collect(shortName(response.fullName), messages);
  }
  return JSON.stringify({
    openapi: "3.0.3",
    info: { title: "Conclave", version, description: DESCRIPTION },
    // Credentials are optional while authentication is disabled.
    security: [{}, { password: [] }, { token: [] }],
    paths: { ...Object.fromEntries(paths), ...TEXT_PATHS },
    components: {
      securitySchemes: SECURITY_SCHEMES,
      schemas: {
        ...Object.fromEntries([...messages].sort().map((name) => [name, messageSchema(name)])),
        Error: ERROR,
      },
    },
  });
}

const DESCRIPTION =
  "etcd's v3 API in JSON, and keys as plain text. 64-bit integers are strings (requests may use numbers), bytes are base64, and fields with default values are omitted.";

const SECURITY_SCHEMES: JsonObject = {
  password: { type: "http", scheme: "basic" },
  token: { type: "http", scheme: "bearer", description: "A token from /v3/auth/authenticate." },
};

const ERROR: JsonObject = {
  type: "object",
  description: "The error message, under the field names of etcd 3.5 and of 3.6.",
  properties: {
    error: { type: "string" },
    code: { type: "integer", description: "gRPC's status code." },
    message: { type: "string" },
    details: { type: "array", items: { type: "object" } },
  },
};

function operationOf(path: string, { request, response, requests, answers }: Route): JsonObject {
  const answer = referenceTo(shortName(response.fullName));
  const schema = answers === "one" ? answer : { type: "object", properties: { result: answer } };
  const isOne = answers === "one";
  return {
    operationId: path.slice("/v3/".length).replaceAll(/\W/g, "_"),
    tags: [path.split("/")[2]!],
    requestBody: {
      ...(requests === "many" && { description: "Any number of JSON objects in sequence." }),
      content: { "application/json": { schema: referenceTo(shortName(request.fullName)) } },
    },
    responses: {
      "200": {
        description: isOne ? "The response." : "One line for each response, as it arrives.",
        content: { "application/json": { schema } },
      },
      default: {
        description: "An error.",
        content: { "application/json": { schema: referenceTo("Error") } },
      },
    },
  };
}

function referenceTo(name: string): JsonObject {
  return { $ref: `#/components/schemas/${name}` };
}

/** Adds a message and all messages that it refers to. */
function collect(name: string, found: Set<string>): void {
  if (found.has(name)) return;
  found.add(name);
  for (const { kind, type } of messageSchemas[name]!.fields) {
    if (kind === "message") collect(type!, found);
  }
}

function messageSchema(name: string): JsonObject {
  const { comment, fields } = messageSchemas[name]!;
  const properties = Object.fromEntries(fields.map((field) => [field.name, fieldSchema(field)]));
  return { type: "object", ...(comment && { description: comment }), properties };
}

function fieldSchema(field: FieldSchema): JsonObject {
  const value = valueSchema(field);
  const schema: JsonObject = field.repeated ? { type: "array", items: value } : value;
  if (field.comment === undefined) return schema;
  // OpenAPI 3.0 ignores the siblings of a $ref.
  const isReference = "$ref" in schema;
  return { ...(isReference ? { allOf: [schema] } : schema), description: field.comment };
}

function valueSchema({ kind, type = "" }: FieldSchema): JsonObject {
  switch (kind) {
    case "message":
      return referenceTo(type);
    case "enum":
      return { type: "string", enum: Object.keys(enumSchemas[type]!.values) };
    case "bytes":
      return { type: "string", format: "byte" };
    case "string":
      return { type: "string" };
    case "bool":
      return { type: "boolean" };
    case "uint32":
      return { type: "integer", format: "int64" };
    default:
      return { type: "string", format: kind };
  }
}

const parameter =
  (place: "query" | "header", type: "string" | "boolean") =>
  (name: string, description: string): JsonObject => ({
    name,
    in: place,
    description,
    schema: { type },
  });
const query = parameter("query", "string");
const flag = parameter("query", "boolean");
const header = parameter("header", "string");
const text = (description: string, mediaType = "text/plain"): JsonObject => ({
  "200": { description, content: { [mediaType]: { schema: { type: "string" } } } },
  default: { description: "An error.", content: { "text/plain": { schema: { type: "string" } } } },
});
const PREFIX = flag("prefix", "All keys with this prefix.");
const CONDITIONS = [
  header("If-Match", "Only if the key still has this revision."),
  header("If-None-Match", "`*`: only if the key does not exist."),
];

const TEXT_PATHS: JsonObject = {
  "/v3/text/keys/{key}": {
    parameters: [{ name: "key", in: "path", required: true, schema: { type: "string" } }],
    get: {
      operationId: "text_get",
      tags: ["text"],
      parameters: [
        PREFIX,
        query("wait", "Responds at the next change, or at the first one after this revision."),
      ],
      responses: text("The value; with `prefix` a line for each pair: key, tab, value."),
    },
    put: {
      operationId: "text_put",
      tags: ["text"],
      parameters: [
        query("lease", "The lease that the key is attached to, in decimal."),
        ...CONDITIONS,
      ],
      requestBody: { content: { "text/plain": { schema: { type: "string" } } } },
      responses: text("The revision."),
    },
    delete: {
      operationId: "text_delete",
      tags: ["text"],
      parameters: [
        PREFIX,
        flag("all", "Confirms that an empty prefix deletes every key."),
        ...CONDITIONS,
      ],
      responses: text("The number of deleted keys."),
    },
  },
  "/v3/text/watch": {
    get: {
      operationId: "text_watch",
      tags: ["text"],
      parameters: [
        query("prefix", "All keys with this prefix."),
        query("key", "One key."),
        query("after", "Starts after this revision."),
        header("Last-Event-ID", "Starts after this revision; overrides `after`."),
      ],
      responses: text(
        "Server-Sent Events `put`, `delete`, `compacted` and `ended`.",
        "text/event-stream",
      ),
    },
  },
};
