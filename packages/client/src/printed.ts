import { isUtf8 } from "node:buffer";
import type { InspectOptions } from "node:util";
import { isUint8Array } from "node:util/types";
import { textOf } from "./kv/keys.ts";

type Inspect = (shown: unknown, options: InspectOptions) => string;

const INSPECT = Symbol.for("nodejs.util.inspect.custom");

/**
 * Has an object, or all that have this prototype, printed as people want to see it, by `JSON.stringify` and `console.log`.
 * Declared types know nothing of it: programs make objects of these types for their tests.
 * JSON has no bigints: there they are their digits.
 * @param json what JSON is to hold. Default: all fields, bytes as text
 * @param seen what `console.log` is to show, by the names that a program knows. Default: the same, or all fields, bytes as bytes
 */
export function printed<T extends object>(it: T, json?: (it: T) => object, seen = json): T {
  const jsonOf = json ?? ((all: T) => fieldsOf(all, shownBytes));
  const seenOf = seen ?? ((all: T) => fieldsOf(all, seenBytes));
  return Object.defineProperties(it, {
    toJSON: hidden(function (this: T): unknown {
      const exact = (_: string, value: unknown) =>
        typeof value === "bigint" ? String(value) : value;
      return JSON.parse(JSON.stringify(jsonOf(this), exact));
    }),
    [INSPECT]: hidden(function (
      this: T,
      depth: number,
      options: InspectOptions,
      inspect: Inspect,
    ): string {
      const { name } = this.constructor;
      const kind = name === "Object" || name === "Array" ? "" : `${name} `;
      return depth < 0 ? `[${kind.trim() || "Object"}]` : kind + inspect(seenOf(this), options);
    }),
  });
}

const hidden = (value: unknown): PropertyDescriptor => ({
  value,
  writable: true,
  configurable: true,
});

/** Text, or what is none as it is. */
export const shownBytes = (bytes: Uint8Array): string | Buffer =>
  isUtf8(bytes) ? textOf(bytes) : Buffer.from(bytes);

/** The same, so that nobody takes it for a text. */
function seenBytes(bytes: Uint8Array): object {
  const shown = shownBytes(bytes);
  if (typeof shown !== "string") return shown;
  const seen = (_: number, options: InspectOptions, inspect: Inspect) =>
    `<bytes of ${inspect(shown, options)}>`;
  return { [INSPECT]: seen };
}

function fieldsOf(it: object, show: (bytes: Uint8Array) => unknown): object {
  const shown = (value: unknown): unknown => {
    if (isUint8Array(value)) return show(value);
    return Array.isArray(value) ? value.map(shown) : value;
  };
  if (Array.isArray(it)) return it.map(shown);
  return Object.fromEntries(Object.entries(it).map(([name, value]) => [name, shown(value)]));
}
