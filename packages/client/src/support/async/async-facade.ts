import { nearestOf } from "@conclave/base";
import { requireAwait } from "../arguments/arguments.ts";
import type { CallTracker } from "./call-tracker.ts";

/** The methods of `Api` that return promises. */
export type Asked<Api> = {
  readonly [Name in keyof Api]: Api[Name] extends (...args: never[]) => Promise<unknown>
    ? Api[Name]
    : never;
};

/**
 * Exposes an object whose methods are all asynchronous, such as a limiter or a barrier. The methods are bound, and every
 * error is a rejection: that includes what `create` throws for a bad argument, and the call of a method that does not exist.
 * A test can replace a method, as on any other object.
 */
export function asyncFacade<Api extends object>(calls: CallTracker, create: () => Api): Asked<Api> {
  let api: Api | null = null;
  const call = async (name: string, args: unknown[]): Promise<unknown> => {
    api ??= create();
    const method: unknown = Reflect.get(api, name);
    if (typeof method !== "function") {
      const nearest = nearestOf(name, Object.getOwnPropertyNames(Object.getPrototypeOf(api)));
      const remedy = nearest === undefined ? "" : `; did you mean ${nearest}()?`;
      throw new TypeError(`${name}() is not a method${remedy}`);
    }
    return await Reflect.apply(method, api, args);
  };
  const bound =
    (name: string) =>
    (...args: unknown[]) =>
      requireAwait(calls.trackCall(call(name, args)));
  const facade = {} as Asked<Api>;
  /** Mocking libraries look for a property before they replace it. */
  const defineIfMethod = (name: string | symbol): void => {
    if (typeof name === "symbol" || name in facade) return;
    try {
      api ??= create();
    } catch {
      return; // The methods report the invalid argument.
    }
    if (typeof Reflect.get(api, name) !== "function") return;
    Reflect.defineProperty(facade, name, {
      value: bound(name),
      writable: true,
      configurable: true,
    });
  };
  return new Proxy(facade, {
    get(_, name) {
      if (name in facade) return Reflect.get(facade, name);
      // `await` looks for `then`, and printing looks for symbols and `toJSON`.
      if (typeof name === "symbol" || name === "then" || name === "toJSON") return undefined;
      defineIfMethod(name);
      return Reflect.get(facade, name) ?? bound(name);
    },
    has(_, name) {
      defineIfMethod(name);
      return name in facade;
    },
    getOwnPropertyDescriptor(_, name) {
      defineIfMethod(name);
      return Reflect.getOwnPropertyDescriptor(facade, name);
    },
  });
}
