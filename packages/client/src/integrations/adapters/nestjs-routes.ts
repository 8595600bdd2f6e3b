/**
 * Tells the Observable of a `@Lock` method which route has subscribed to it, because the method may
 * be in a service. The handlers are wrapped: an interceptor would change when `@Sse` sends its status.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { deferred } from "@conclave/base";
import { IS_NODE } from "../../host/async-context.ts";
import { describeError } from "../../lifecycle/failure-log.ts";
import { isColdObservable, type Observable } from "../../lifecycle/lazy-results.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { warn } from "../../support/errors/warn.ts";
import { contextOf } from "./adapter-context.ts";
import { metadataOf, methodDecorator, prototypesOf } from "./nestjs-methods.ts";

/** How long work under a lock continues without its caller. It may rely on being unsubscribed. ms */
const ABANDONED_MS_MAX = 60_000;
/** POST, PUT, DELETE, PATCH and ALL in Nest's `RequestMethod`. A GET may be a long poll. */
const CHANGING_METHODS: ReadonlySet<unknown> = new Set([1, 2, 3, 4, 5]);

/** Nest's subscription to the result of a route. */
export interface RouteSubscription {
  readonly isEventStream: boolean;
  /** The locks that the Observables of `@Lock` methods hold for it. */
  readonly locks: Set<Lock>;
}

const current = new AsyncLocalStorage<RouteSubscription>();
const open = new Set<RouteSubscription>();
/** Set in the handler of an `@Sse` route, which may call a method before anything subscribes. */
const inStreamHandler = new AsyncLocalStorage<true>();
/** Those handlers whose Observable may still call one. Count. */
let streamHandlerCount = 0;
const wrappedPrototypes = new WeakSet<object>();
let isLockDeclared = false;

/** Until this is called, no route is wrapped. */
export function onLockDeclared(): void {
  isLockDeclared = true;
}

/** The open subscription that has started the current task. */
export function enclosingRoute(): RouteSubscription | undefined {
  const route = current.getStore();
  return route && open.has(route) ? route : undefined;
}

/** Whether an `@Sse` route has started the current task, by its handler or its subscription. */
export function isInEventStream(): boolean {
  return inStreamHandler.getStore() === true || enclosingRoute()?.isEventStream === true;
}

/** Requires: Nest has not registered the routes of this class yet. */
export function wrapRoutes(controller: unknown): void {
  if (!isLockDeclared || typeof controller !== "function" || !controller.prototype) return;
  for (const prototype of [controller.prototype, ...prototypesOf(controller.prototype)]) {
    if (wrappedPrototypes.has(prototype)) continue;
    wrappedPrototypes.add(prototype);
    for (const key of Object.getOwnPropertyNames(prototype)) maybeWrapRoute(prototype, key);
  }
}

function maybeWrapRoute(prototype: object, key: string): boolean {
  const descriptor = Object.getOwnPropertyDescriptor(prototype, key)!;
  const isEventStream = metadataOf(descriptor.value, "__sse__") !== undefined;
  if (!isEventStream && !CHANGING_METHODS.has(metadataOf(descriptor.value, "method"))) return false;
  const decorate = methodDecorator(
    (handler) =>
      function (...args) {
        const call = () => handler.apply(this, args);
        return isEventStream ? runStreamHandler(call) : runHandler(call);
      },
  );
  decorate(prototype, key, descriptor);
  return Reflect.defineProperty(prototype, key, descriptor);
}

function runHandler(call: () => unknown): unknown {
  const wrap = (result: unknown): unknown =>
    isColdObservable(result) ? withRouteContext(result, false, () => {}) : result;
  const result = call();
  return result instanceof Promise ? result.then(wrap) : wrap(result);
}

function runStreamHandler(call: () => unknown): unknown {
  let hasEnded = false;
  const end = (): void => {
    if (hasEnded) return;
    hasEnded = true;
    streamHandlerCount -= 1;
    if (IS_NODE && streamHandlerCount === 0) inStreamHandler.disable();
  };
  const wrap = (result: unknown): unknown => {
    if (isColdObservable(result)) return withRouteContext(result, true, end);
    end();
    return result;
  };
  const onError = (error: unknown): never => {
    end();
    throw error;
  };
  streamHandlerCount += 1;
  try {
    const result = inStreamHandler.run(true, call);
    return result instanceof Promise ? result.then(wrap, onError) : wrap(result);
  } catch (error) {
    return onError(error);
  }
}

function withRouteContext(
  source: Observable,
  isEventStream: boolean,
  onClosed: () => void,
): Observable {
  return source.lift({
    call(observer) {
      const route: RouteSubscription = { isEventStream, locks: new Set() };
      open.add(route);
      const ended = deferred<void>();
      // RxJS would unsubscribe `observer` itself from the source.
      const subscription = current.run(route, () =>
        source.subscribe({
          next: (value) => observer.next(value),
          error(error) {
            ended.resolve();
            observer.error(error);
          },
          complete() {
            ended.resolve();
            observer.complete();
          },
        }),
      );
      const close = (): void => {
        open.delete(route);
        // Before Node 24, async context slows down every `await`.
        if (IS_NODE && open.size === 0) current.disable();
        onClosed();
        subscription.unsubscribe();
      };
      return () => {
        const [lock] = route.locks;
        if (lock === undefined) return close();
        // Unsubscribing would release the lock but not stop a promise, so a retry could overlap it.
        waitAtMost(contextOf(lock).runtime.clock, ABANDONED_MS_MAX, ended.promise)
          .then(close)
          .catch((error) => warn("CONCLAVE_NEST", describeError(error)));
      };
    },
  });
}
