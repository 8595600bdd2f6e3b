/** Requests for every HTTP route, each with one parameter, header or field at an edge. */

import { ACTION_KINDS, performAction } from "../../../packages/server/src/console/actions.ts";
import { CallFailed } from "../../../packages/server/src/gateway/errors.ts";
import { openApi } from "../../../packages/server/src/gateway/openapi.ts";
import { probePaths } from "../../../packages/server/src/http/health.ts";
import { Http1Request } from "../../../packages/server/src/http/http1-request.ts";
import { isFullSuite } from "../../support/full.ts";
import { VIEWS } from "../console/every-view.ts";
import type { EdgeClient, Fields, HttpRequest } from "./edge-client.ts";
import { EXISTING, HEAD_TEXTS, LEASE, LENGTHS, NUMBERS, shown, TEXTS } from "./edges.ts";

export type Titled = readonly [title: string, request: HttpRequest];

const get = (path: string, query: Fields = {}): HttpRequest => ({ method: "GET", path, query });

/** The routes that are not gRPC methods. `{key}` stands for a key. */
export function plainRoutes(): readonly HttpRequest[] {
  const described = Object.entries<object>(JSON.parse(openApi("")).paths).flatMap(
    ([path, operations]) =>
      Object.keys(operations)
        .filter((method) => method !== "post" && method !== "parameters")
        .map((method) => ({ method: method.toUpperCase(), path })),
  );
  const pages = ["/", "/ui/", "/ui/{key}", "/ui/api/events", "/openapi.json", "/version"];
  return [
    ...described,
    ...[...pages, "/health", ...probePaths.keys()].map((path) => get(path)),
    get("/discovery/prometheus", { service: EXISTING }),
    ...VIEWS.map((view) => get("/ui/api/live", { view })),
    { method: "DELETE", path: "/ui/api/session", headers: { cookie: "" } },
  ];
}

export const withKey = (route: HttpRequest, key = EXISTING): HttpRequest => ({
  ...route,
  path: route.path.replace("{key}", key),
});

/** Adds the first argument of these methods to `names`, until the result is disposed of. */
function recording(prototype: object, methods: readonly string[], names: Set<string>): Disposable {
  const originals = methods.map((method) => [method, Reflect.get(prototype, method)] as const);
  for (const [method, original] of originals) {
    Reflect.set(prototype, method, function (this: unknown, name: string) {
      names.add(name);
      return original.call(this, name);
    });
  }
  return {
    [Symbol.dispose]() {
      for (const [method, original] of originals) Reflect.set(prototype, method, original);
    },
  };
}

/** The parameters and headers that a member in this process reads for a request. */
export async function inputsOf(client: EdgeClient, route: HttpRequest) {
  const [parameters, headers] = [new Set<string>(), new Set(["host"])];
  using _query = recording(URLSearchParams.prototype, ["get", "getAll", "has"], parameters);
  using _headers = recording(Http1Request.prototype, ["get"], headers);
  await client.http(route.path, withKey(route));
  // Some are read only together with another. The loop also visits those.
  for (const name of parameters) {
    await client.http(route.path, { ...withKey(route), query: { [name]: "1", ...route.query } });
  }
  parameters.delete("view");
  // A client cannot choose it freely: it must be the length of the body.
  headers.delete("content-length");
  return { parameters: [...parameters], headers: [...headers] };
}

export function* requestsWith(
  route: HttpRequest,
  place: "query" | "headers",
  names: readonly string[],
): Generator<Titled> {
  for (const name of names) {
    for (const text of HEAD_TEXTS) {
      const title = `${route.method} ${route.path} ${route.query?.view ?? ""} ${name}=${shown(text)}`;
      yield [title, { ...withKey(route), [place]: { ...route[place], [name]: text } }];
    }
  }
}

/** The edges of the key in the path, and of the body. */
export function* keysAndBodies(route: HttpRequest): Generator<Titled> {
  for (const text of TEXTS) {
    const title = `${route.method} ${route.path} with ${shown(text)}`;
    if (route.path.includes("{key}")) yield [`${title} as key`, withKey(route, text)];
    if (route.method === "PUT") yield [`${title} as body`, { ...withKey(route), body: text }];
  }
}

/** Values that get an action past its other checks. Any other field is a revision or a count. */
const USUAL: Readonly<Record<string, unknown>> = {
  key: btoa(EXISTING),
  name: EXISTING,
  worker: EXISTING,
  in: "",
  value: { encoding: "base64", data: "" },
  letters: ["dead/000000000000001/a"],
  isDrained: true,
  status: "up",
  alarm: "NOSPACE",
  id: "99",
  to: "99",
  memberId: "99",
  lease: LEASE.toString(16),
};

/** An action with the fields that the console reads for its kind. */
async function usualAction(kind: string): Promise<object> {
  const action: Record<string, unknown> = { kind };
  const read = (_: object, name: string): unknown => (action[name] ??= USUAL[name] ?? 1);
  const refuse = () => Promise.reject(new CallFailed(7, "only the fields are of interest"));
  await performAction(new Proxy(action, { get: read }) as never, refuse).catch(() => {});
  return action;
}

const JSON_NUMBERS = NUMBERS.map(String);
/** A string in an action is a text, base64 or a hexadecimal ID. */
const JSON_STRINGS = [
  ...NUMBERS.map((number) => number.toString(16)),
  ...LENGTHS.flatMap((length) => ["a".repeat(length), btoa("a".repeat(length))]),
].map((text) => `"${text}"`);
const JSON_EDGES: readonly string[] = [...JSON_NUMBERS, ...JSON_STRINGS];

/** CI tries only the edges of the field's own type. */
function edgesFor(usual: unknown): readonly string[] {
  if (isFullSuite) return JSON_EDGES;
  return typeof usual === "string" ? JSON_STRINGS : JSON_NUMBERS;
}

/** The JSON of `value`, with each of its parts in turn replaced by each edge. */
function* variantsOf(value: unknown): Generator<string> {
  if (typeof value !== "object" || value === null) return;
  for (const [name, inner] of Object.entries(value)) {
    if (name === "kind") continue;
    const marked = Object.assign(structuredClone(value), { [name]: "EDGE" });
    for (const text of [...edgesFor(inner), ...variantsOf(inner)]) {
      yield JSON.stringify(marked).replace('"EDGE"', text);
    }
  }
}

/** The console's actions, and its sign-in. */
export async function consolePosts(): Promise<readonly Titled[]> {
  const posts = (path: string, bodies: Iterable<string>): Titled[] =>
    [...bodies].map((body) => [
      `${path} ${body.replace(/\w{100,}/g, (run) => `(${run.length})`)}`,
      { method: "POST", path, body },
    ]);
  const actions = await Promise.all(ACTION_KINDS.map(usualAction));
  return [
    ...actions.flatMap((action) => posts("/ui/api/act", variantsOf(action))),
    ...posts("/ui/api/act", JSON_EDGES),
    ...posts("/ui/api/session", variantsOf({ name: EXISTING, password: EXISTING })),
  ];
}
