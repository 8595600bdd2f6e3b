/** Runs the work of an Observable that a decorated method returns under that method's hold. */
import { deferred } from "@conclave/base";
import {
  isColdObservable,
  isObservable,
  isPipeFromSubject,
  type Observable,
  type Observer,
} from "../../lifecycle/lazy-results.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { JointSignal, orAborted } from "../../support/async/abort.ts";
import { warn } from "../../support/errors/warn.ts";
import { contextOf } from "./adapter-context.ts";
import { enclosingRoute, isInEventStream, type RouteSubscription } from "./nestjs-routes.ts";

/** Runs `body` under the method's lock. `signal` also cancels the wait for it. */
export type RequestLock = <Result>(
  body: (lock: Lock) => Promise<Result>,
  signal?: AbortSignal,
) => Promise<Result>;

interface Subscriber {
  readonly observer: Observer;
  readonly unsubscribed: AbortSignal;
  readonly route: RouteSubscription | undefined;
}

/**
 * Awaits the result of a method. If that is an Observable, subscribes to it until it ends.
 * @param ending returns the signal whose abort unsubscribes. Reading a hold's signal has a cost
 * @returns the result, or the Observable's last value
 * @throws the error of the method or the Observable, or the reason of that signal
 */
export async function resultOf(returned: unknown, ending: () => AbortSignal): Promise<unknown> {
  const result = await returned;
  if (!isObservable(result)) return result;
  let last: unknown;
  await consume(result, [ending()], (value) => {
    last = value;
  });
  return last;
}

/**
 * Calls a method under its lock. If it returns an Observable, the lock is kept for a caller that
 * subscribes at once, as Nest does: the work usually depends on what the method has just read. Any
 * other subscription acquires the lock again.
 * @param declared the method as it was written
 */
export function callLocked(
  request: RequestLock,
  method: () => unknown,
  declared: { readonly name: string },
): Promise<unknown> {
  const isEventStream = isInEventStream();
  const observable = deferred<Observable>();
  const held: Promise<unknown> = request(async (lock) => {
    const source = await method();
    if (!isEventStream && isPipeFromSubject(source)) warnOfPipe(declared, lock, source);
    if (!isColdObservable(source)) return source;
    lock.assert();
    const first = deferred<Subscriber | null>();
    let isKept = true;
    const run = (subscriber: Subscriber): Promise<unknown> => {
      if (!isKept)
        return request((next) => forward(source, next, subscriber), subscriber.unsubscribed);
      isKept = false;
      first.resolve(subscriber);
      return held;
    };
    observable.resolve(observableOf(source, run));
    await waitAtMost(contextOf(lock).runtime.clock, 0, first.promise);
    isKept = false;
    first.resolve(null);
    const subscriber = await first.promise;
    // Subscribing here gives the work the async context of the lock.
    return subscriber && (await forward(source, lock, subscriber));
  });
  return Promise.race([observable.promise, held]);
}

/** Nothing shows whether such a pipe is work or an endless stream, so the program has to say. */
function warnOfPipe(declared: { readonly name: string }, lock: Lock, pipe: Observable): void {
  const effect = isColdObservable(pipe)
    ? "covers it, so other callers wait for as long as it has a subscriber"
    : "does not cover it, so its work runs after the release";
  const message =
    `the method ${declared.name}() with @Lock returned an Observable that starts from a Subject. ` +
    `The lock ${JSON.stringify(lock.name)} ${effect}. If it is work, make the method async and ` +
    "await lastValueFrom(observable) in it. If it is a stream, return it from a method without " +
    "@Lock, which first awaits the one with @Lock";
  warn("CONCLAVE_NEST", message, { owner: declared });
}

/** An Observable that calls `run` for each subscriber, and ends as the result of that call does. */
function observableOf(
  source: Observable,
  run: (subscriber: Subscriber) => Promise<unknown>,
): Observable {
  return source.lift({
    call(observer) {
      const route = enclosingRoute();
      if (route?.isEventStream) {
        // An event stream has no end, so it would keep every other caller waiting.
        const events = source.subscribe(observer);
        return () => events.unsubscribe();
      }
      const subscription = new AbortController();
      run({ observer, unsubscribed: subscription.signal, route }).then(
        () => observer.complete(),
        (error: unknown) => observer.error(error),
      );
      return () => subscription.abort();
    },
  });
}

async function forward(source: Observable, lock: Lock, subscriber: Subscriber): Promise<void> {
  const { observer, unsubscribed, route } = subscriber;
  route?.locks.add(lock);
  try {
    await consume(source, [lock.lost, unsubscribed], (value) => observer.next(value));
  } finally {
    route?.locks.delete(lock);
  }
}

/** Resolves when `source` completes. @throws its error, or the reason of the first signal to abort */
async function consume(
  source: Observable,
  signals: readonly AbortSignal[],
  next: Observer["next"],
): Promise<void> {
  using stop = new JointSignal(...signals);
  stop.signal.throwIfAborted();
  const ended = deferred<void>();
  const subscription = source.subscribe({ next, error: ended.reject, complete: ended.resolve });
  try {
    await orAborted(ended.promise, stop.signal);
  } finally {
    subscription.unsubscribe();
  }
}
