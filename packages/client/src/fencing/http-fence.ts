import type { FenceGate } from "./fence-gate.ts";
import { type FenceToken, fenceText, StaleFenceError } from "./fence-token.ts";
import { must, mustHaveOnly } from "./must.ts";

/** The name of the HTTP header, and of the gRPC metadata key, that carries a fence. */
export const FENCE_HEADER = "fence-token";

/**
 * Returns the headers for a request that is protected by a lock: `fetch(url, { headers: fenceHeaders(lock.fence) })`.
 *
 * @example
 * ```ts
 * import { FENCE_HEADER, fenceHeaders } from "conclave/client/fencing";
 *
 * await client.locks.request("order/42", async (lock) => {
 *   const request = { method: "PUT", headers: fenceHeaders(lock.fence), signal: lock.signal };
 *   console.log(new Request("http://orders.internal/42", request).headers.get(FENCE_HEADER));
 * });
 * ```
 */
export function fenceHeaders(token: FenceToken): Readonly<Record<string, string>> {
  return { [FENCE_HEADER]: fenceText(token) };
}

/** Configures how a service checks the fences of incoming requests. */
export interface FenceCheck<Request> {
  /** The gate that accepts or rejects fences. */
  readonly gate: FenceGate;
  /** Returns the name of the resource that the request modifies. */
  readonly resource: (request: Request) => string;
  /** Rejects requests that have no fence. Default `true`. */
  readonly required?: boolean | undefined;
}

/** The response to send for a rejected request. */
export interface FenceRefusal {
  /** The HTTP status: 412 for a stale fence, 428 (RFC 6585) for a missing one, and 400 for a malformed one. */
  readonly status: 400 | 412 | 428;
  /** The message for the response body. */
  readonly message: string;
}

/**
 * Checks the fence of a request. Resolves to the response to send if the request is rejected, or to `null` if it may proceed.
 * The check is not atomic with the handler: a request that has passed it can still write after a
 * successor's. To stop that, the handler must pass the fence to its store.
 * @throws any error of the gate's store
 * @example
 * ```ts
 * import { type FenceCheck, fenceGate, fenceRefusal, memoryFenceStore } from "conclave/client/fencing";
 *
 * const check: FenceCheck<Request> = {
 *   gate: fenceGate(memoryFenceStore()),
 *   resource: ({ url }) => url,
 *   required: false, // read requests carry no fence
 * };
 * async function serve(request: Request): Promise<Response> {
 *   const refusal = await fenceRefusal(check, request, request.headers.get("fence-token"));
 *   if (refusal !== null) return new Response(refusal.message, { status: refusal.status });
 *   return new Response("paid");
 * }
 * const late = new Request("http://orders.internal/42", { headers: { "fence-token": "42" } });
 * console.log((await serve(late)).status); // 200, until a higher fence arrives
 * ```
 */
export async function fenceRefusal<Request>(
  check: FenceCheck<Request>,
  request: Request,
  header: string | readonly string[] | null | undefined,
): Promise<FenceRefusal | null> {
  if (header === null || header === undefined || header.length === 0) {
    const isRefused = check.required ?? true;
    return isRefused ? { status: 428, message: `${FENCE_HEADER} is required` } : null;
  }
  if (typeof header !== "string")
    return { status: 400, message: `${FENCE_HEADER} was sent more than once` };
  try {
    fenceText(header);
  } catch {
    return { status: 400, message: `${FENCE_HEADER} must be 1 to 16 digits` };
  }
  try {
    await check.gate.admit(check.resource(request), header);
    return null;
  } catch (error) {
    if (error instanceof StaleFenceError) return { status: 412, message: error.message };
    throw error;
  }
}

/** Validates the configuration at setup rather than on the first request. @throws TypeError */
export function assertValidCheck<Request>(check: FenceCheck<Request>): void {
  const isValid = typeof check?.gate?.admit === "function" && typeof check.resource === "function";
  must(isValid, "check", "an object with gate and resource", check);
  mustHaveOnly(check, ["gate", "resource", "required"]);
}

/** The subset of Node.js, Express and Fastify requests that is used here. */
type HeadersOfNode = {
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
};

/** The subset of Express's response that is used here. */
type ExpressResponse = {
  status(code: number): { json(body: unknown): unknown };
};

/**
 * Returns Express middleware that responds with 412 to requests with a stale fence.
 * The check is not atomic with the handler: a request that has passed it can still write after a
 * successor's. To stop that, the handler must pass the fence to its store.
 *
 * @example
 * ```ts
 * import type { IncomingMessage } from "node:http";
 * import { expressFence, fenceGate, memoryFenceStore } from "conclave/client/fencing";
 *
 * const gate = fenceGate(memoryFenceStore());
 * const fenced = expressFence({ gate, resource: ({ url }: IncomingMessage) => url ?? "" });
 * // app.put("/orders/:id", fenced, writeOrder);
 * ```
 */
export function expressFence<Request extends HeadersOfNode>(check: FenceCheck<Request>) {
  assertValidCheck(check);
  return (request: Request, response: ExpressResponse, next: (error?: unknown) => void): void => {
    fenceRefusal(check, request, request.headers[FENCE_HEADER]).then((refusal) => {
      if (refusal === null) next();
      else response.status(refusal.status).json({ error: refusal.message });
    }, next);
  };
}

/** The subset of Fastify's reply that is used here. */
type FastifyReply = {
  code(status: number): { send(body: unknown): unknown };
};

/**
 * Returns a Fastify `preHandler` hook that responds with 412 to requests with a stale fence.
 * The check is not atomic with the handler: a request that has passed it can still write after a
 * successor's. To stop that, the handler must pass the fence to its store.
 *
 * @example
 * ```ts
 * import type { IncomingMessage } from "node:http";
 * import { fastifyFence, fenceGate, memoryFenceStore } from "conclave/client/fencing";
 *
 * const gate = fenceGate(memoryFenceStore());
 * const preHandler = fastifyFence({ gate, resource: ({ url }: IncomingMessage) => url ?? "" });
 * // app.put("/orders/:id", { preHandler }, writeOrder);
 * ```
 */
export function fastifyFence<Request extends HeadersOfNode>(check: FenceCheck<Request>) {
  assertValidCheck(check);
  return async (request: Request, reply: FastifyReply): Promise<unknown> => {
    const refusal = await fenceRefusal(check, request, request.headers[FENCE_HEADER]);
    if (refusal === null) return undefined;
    reply.code(refusal.status).send({ error: refusal.message });
    return reply;
  };
}

/** The subset of Hono's context that is used here. */
type HonoContext = {
  readonly req: { header(name: string): string | undefined };
};

/**
 * Returns middleware for Hono, and similar frameworks based on the web `Response`, that responds with 412 to requests with a stale fence.
 * The check is not atomic with the handler: a request that has passed it can still write after a
 * successor's. To stop that, the handler must pass the fence to its store.
 *
 * @example
 * ```ts
 * import { fenceGate, honoFence, memoryFenceStore } from "conclave/client/fencing";
 *
 * interface OrderContext {
 *   readonly req: { header(name: string): string | undefined; param(name: "id"): string };
 * }
 *
 * const gate = fenceGate(memoryFenceStore());
 * const fenced = honoFence({ gate, resource: ({ req }: OrderContext) => req.param("id") });
 * // app.put("/orders/:id", fenced, writeOrder);
 * ```
 */
export function honoFence<Context extends HonoContext>(check: FenceCheck<Context>) {
  assertValidCheck(check);
  return async (context: Context, next: () => Promise<void>): Promise<Response | undefined> => {
    const refusal = await fenceRefusal(check, context, context.req.header(FENCE_HEADER));
    if (refusal !== null) {
      return Response.json({ error: refusal.message }, { status: refusal.status });
    }
    await next();
    return undefined;
  };
}
