/** Marks and wraps methods, with standard and with experimental decorators, and finds the marked methods of an instance. */
import type { Client } from "../../client.ts";
import type { Work } from "../../lifecycle/section.ts";

/**
 * Builds the options of a decorator from providers, such as Nest's `ConfigService`. Pass it in place of the options.
 * @example
 * ```ts
 * import type { InjectedOptions } from "conclave/client/nestjs";
 *
 * class Config {
 *   readonly podName = "worker-0";
 * }
 * const options: InjectedOptions<{ name: string }> = {
 *   inject: [Config],
 *   useFactory: (config: Config) => ({ name: config.podName }),
 * };
 * console.log(options.inject?.length); // 1
 * ```
 */
export interface InjectedOptions<Options> {
  /** The tokens of the providers to pass to `useFactory`. They may belong to any module, and must not be request-scoped. */
  readonly inject?: readonly unknown[] | undefined;
  /** Returns the options. It is called once in each application. */
  readonly useFactory: (...given: never[]) => Options | Promise<Options>;
}

type Method = (this: object, ...args: unknown[]) => unknown;

/** A running application, as its decorated methods see it. */
export interface Application {
  readonly client: Client;
  /** Makes the work under a term or a shard, or else that of the current job, stop with the application. */
  adopt(hold?: Work): void;
  /** The options of a decorator. */
  resolve<Options extends object>(options: Options | InjectedOptions<Options>): Promise<Options>;
}

/** Starts the background work of a decorated method. `name` is unique to the decorator. */
type Start = (
  application: Application,
  call: (argument: unknown) => unknown,
  name: string,
) => Promise<Started>;

export interface Started {
  /** Rejects if the decorator's arguments are invalid. */
  readonly ready?: Promise<unknown>;
  stop(): Promise<void>;
}

/** A method decorator that works both as a standard decorator and with `experimentalDecorators`, which Nest requires. */
export type MarkMethod = {
  (target: object, key: string | symbol, descriptor: PropertyDescriptor): void;
  <Made extends (...args: never[]) => unknown>(
    method: Made,
    context: ClassMethodDecoratorContext,
  ): Made;
};

/** Decorators by method, which survives copying to another class, and by prototype and name, which survives wrapping. */
const startsByMethod = new WeakMap<object, readonly Start[]>();
const startsByPrototype = new WeakMap<object, { key: PropertyKey; start: Start }[]>();

/** Replaces a method, as a standard or an experimental decorator. */
export function methodDecorator(change: (method: Method) => Method): MarkMethod {
  const decorate = (target: unknown, _: unknown, descriptor?: PropertyDescriptor): unknown => {
    if (descriptor === undefined) return changed(target as Method);
    descriptor.value = changed(descriptor.value);
    return undefined;
  };
  const changed = (method: Method): Method => {
    const result = change(method);
    if (result === method) return method;
    Object.defineProperty(result, "name", { value: method.name });
    startsByMethod.set(result, startsByMethod.get(method) ?? []);
    // Copy the metadata (routes, guards and so on) that decorators below this one have set on the method.
    const { getOwnMetadataKeys, getOwnMetadata, defineMetadata } = Reflect as unknown as Metadata;
    for (const key of getOwnMetadataKeys?.(method) ?? []) {
      defineMetadata(key, getOwnMetadata(key, method), result);
    }
    return result;
  };
  return decorate as MarkMethod;
}

/** The methods added by `reflect-metadata`, a dependency of Nest. */
interface Metadata {
  getOwnMetadataKeys?(target: object): unknown[];
  getOwnMetadata(key: unknown, target: object): unknown;
  defineMetadata(key: unknown, value: unknown, target: object): void;
}

export function startsWithApplication(start: Start): MarkMethod {
  const register = (prototype: object, key: PropertyKey): void => {
    const known = startsByPrototype.get(prototype) ?? [];
    if (known.some((each) => each.key === key && each.start === start)) return;
    startsByPrototype.set(prototype, [...known, { key, start }]);
  };
  return ((
    target: object,
    key: string | ClassMethodDecoratorContext,
    descriptor?: PropertyDescriptor,
  ) => {
    const method: object = descriptor?.value ?? target;
    startsByMethod.set(method, [...(startsByMethod.get(method) ?? []), start]);
    if (typeof key !== "object") return register(target, key);
    // A standard decorator sees the class only through an instance. The base class that declares the method is the decorated one.
    key.addInitializer(function () {
      const owners = prototypesOf(this as object).filter((each) => Object.hasOwn(each, key.name));
      const isDecorated = (owner: object) =>
        startsByMethod.get(Reflect.get(owner, key.name))?.includes(start);
      const owner = owners.find(isDecorated) ?? owners.at(-1);
      if (owner !== undefined) register(owner, key.name);
    });
    return target;
  }) as MarkMethod;
}

export function isInjected<Options>(
  options: Options | InjectedOptions<Options>,
): options is InjectedOptions<Options> {
  return typeof (options as Partial<InjectedOptions<Options>>)?.useFactory === "function";
}

function prototypesOf(instance: object): object[] {
  const prototype: object | null = Object.getPrototypeOf(instance);
  return prototype === null || prototype === Object.prototype
    ? []
    : [prototype, ...prototypesOf(prototype)];
}

/** The decorators of each method, from top to bottom. An override hides those of its base. Getters are not read. */
export function startsOf(instance: object): [key: string, starts: Start[]][] {
  const methods = new Map<string, Start[]>();
  for (const prototype of prototypesOf(instance)) {
    const registered = startsByPrototype.get(prototype) ?? [];
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      if (typeof value !== "function" || methods.has(key)) continue;
      const byName = registered.filter((each) => each.key === key).map(({ start }) => start);
      methods.set(key, [...new Set([...byName, ...(startsByMethod.get(value) ?? [])])].reverse());
    }
  }
  return [...methods].filter(([, starts]) => starts.length > 0);
}
