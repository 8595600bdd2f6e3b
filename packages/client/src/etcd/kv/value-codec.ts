import { jsonText, must } from "../../support/arguments/arguments.ts";
import { losslessInJson } from "../../support/arguments/lossless-json.ts";
import { ConclaveError, messageOf } from "../../support/errors/errors.ts";
import type { KeyValue } from "./key-value.ts";
import { textOf, withoutBom } from "./keys.ts";

/** The result of validating a value with a Standard Schema. */
export type StandardResult<T> =
  | { readonly value: T; readonly issues?: undefined }
  | { readonly issues: readonly { readonly message: string }[] };

/**
 * A schema from any library that implements Standard Schema v1, such as zod, valibot or arktype. The interface is specified at
 * standardschema.dev, and is declared here to avoid a dependency.
 *
 * @example
 * ```ts
 * import type { StandardSchema } from "conclave/client";
 *
 * // A schema without a library: a string of at most eight characters.
 * const shortText: StandardSchema<string> = {
 *   "~standard": {
 *     version: 1,
 *     vendor: "example",
 *     validate: (value) =>
 *       typeof value === "string" && value.length <= 8
 *         ? { value }
 *         : { issues: [{ message: "must be a short string" }] },
 *   },
 * };
 * await client.kv.put(client.key("motd", shortText)(), "hello");
 * ```
 */
export interface StandardSchema<T> {
  /** The properties defined by the Standard Schema specification. */
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => StandardResult<T> | Promise<StandardResult<T>>;
    readonly types?: { readonly input: unknown; readonly output: T } | undefined;
  };
}

/** The input of a decoder: a key and its raw value. */
export interface Encoded {
  readonly keyText: string;
  readonly value: Uint8Array;
}

/**
 * Decodes stored values. Either a Standard Schema, which receives the value parsed as JSON (`{"$bigint":"42"}` becomes a bigint), or a
 * function that receives the key-value pair and throws if the value is invalid.
 */
export type ValueCodec<T> = StandardSchema<T> | ((pair: KeyValue) => T);

/**
 * Returns a function that decodes values with `codec`. That function throws ConclaveError INVALID_VALUE for an invalid value, and TypeError
 * for an asynchronous schema: a mirror must reflect a single revision, so events have to be applied synchronously.
 *
 * @throws TypeError if `codec` is neither a schema nor a function, for example an options object in the wrong position
 */
export function decoderOf<T, Pair extends Encoded = KeyValue>(
  codec: StandardSchema<T> | ((pair: Pair) => T),
): (pair: Pair) => T {
  if (typeof codec !== "function" && codec?.["~standard"] === undefined) {
    must(false, "codec", "a Standard Schema or a function", codec);
  }
  // A schema may be a function too (arktype's are).
  const decode = "~standard" in codec ? (pair: Pair) => validated(codec, pair) : codec;
  return (pair) => {
    try {
      return decode(pair);
    } catch (error) {
      if (error instanceof ConclaveError || error instanceof AsyncSchemaError) throw error;
      // The errors of JSON.parse and BigInt quote their input, which may be a password.
      if ((error as Error)?.name === "SyntaxError")
        throw invalidValueError(pair.keyText, "it cannot be parsed (SyntaxError)");
      throw invalidValueError(pair.keyText, messageOf(error), error);
    }
  };
}

export function invalidValueError(key: string, why: string, cause?: unknown): ConclaveError {
  const message = `the value of ${JSON.stringify(key)} is not valid: ${why}`;
  return new ConclaveError("INVALID_VALUE", "not-applied", message, { cause });
}

class AsyncSchemaError extends TypeError {}

function validated<T>(schema: StandardSchema<T>, pair: Encoded): T {
  const result = schema["~standard"].validate(valueOfJson(textOf(pair.value)));
  if ("then" in result) {
    result.catch(() => {}); // Avoids an unhandled rejection.
    throw new AsyncSchemaError("a schema that validates asynchronously cannot be used here");
  }
  if (result.issues === undefined) return result.value;
  const why = result.issues.map(({ message }) => message).join("; ");
  throw invalidValueError(pair.keyText, why, result.issues);
}

/**
 * Serializes a value as JSON. JSON numbers lose precision above 2^53, so a bigint is written as `{"$bigint":"42"}`, which is converted back
 * before schema validation (failure mode 27).
 * @throws TypeError if the value cannot be serialized
 */
export function jsonOf(value: unknown, name = "value"): string {
  return jsonText(value, name, (part, original) => {
    if (typeof part === "bigint") return { $bigint: String(part) };
    // A function may return the output of `execSync`, and `once` declares what that becomes.
    return Buffer.isBuffer(original) ? part : losslessInJson(part, original);
  });
}

function valueOfJson(text: string): unknown {
  return JSON.parse(withoutBom(text), (_, part) =>
    typeof part?.$bigint === "string" ? BigInt(part.$bigint) : part,
  );
}
