/**
 * Options as a call accepts them: every optional property may also be `undefined`, which means its
 * default. The option types themselves exclude `undefined` under `exactOptionalPropertyTypes`, so
 * that `Required<Options>` and `{ ...defaults, ...options }` have a value for every property.
 *
 * @example
 * ```ts
 * import type { CallOptions, Loose } from "conclave/client";
 *
 * function greeting(signal?: AbortSignal) {
 *   const options: Loose<CallOptions> = { signal, timeout: "2s" };
 *   return client.kv.get("greeting", options);
 * }
 * await greeting();
 * ```
 */
export type Loose<Options> = {
  [Name in keyof Options]:
    | (Name extends NestedName ? LooseNested<Options[Name]> : Options[Name])
    | (Record<never, never> extends Pick<Options, Name> ? undefined : never);
};

/**
 * The options that contain options. They are selected by name, because a condition on the type
 * would keep the compiler from inferring the `T` of a `codec`.
 */
type NestedName =
  | "auth"
  | "coredns"
  | "disk"
  | "prefer"
  | "publish"
  | "raft"
  | "retry"
  | "session"
  | "sort"
  | "tls"
  | "traefik";

/** The `session` of a lock is an open session, and not its options. */
type LooseNested<Value> = Value extends { readonly close: unknown } ? Value : Loose<Value>;

/** A copy without the properties that are `undefined`, which would replace defaults in a spread. */
export function withoutUndefined<Options extends object>(
  options: Options,
): { [Name in keyof Options]: Exclude<Options[Name], undefined> } {
  const given = Object.entries({ ...options }).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given) as ReturnType<typeof withoutUndefined<Options>>;
}
