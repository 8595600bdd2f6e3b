/** What a value has become after it was stored as JSON. Bigints are kept. */
export type StoredResult<Value> = unknown extends Value
  ? Value
  : // biome-ignore lint/suspicious/noConfusingVoidType: a function that returns nothing has this result.
    Value extends string | number | boolean | bigint | null | undefined | void
    ? Value
    : Value extends { toJSON(): infer Json }
      ? Json
      : Value extends ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | Error | ArrayBufferView
        ? never
        : Value extends readonly unknown[]
          ? { [At in keyof Value]: StoredResult<Value[At]> }
          : { [Name in keyof Value as DataName<Name, Value[Name]>]: StoredResult<Value[Name]> };

/** JSON omits methods. */
type DataName<Name, Field> = 0 extends 1 & Field
  ? Name
  : Field extends (...args: never[]) => unknown
    ? never
    : Name;
