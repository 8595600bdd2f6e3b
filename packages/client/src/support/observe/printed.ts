import { isUtf8 } from "node:buffer";
import type { InspectOptions } from "node:util";
import { isUint8Array } from "node:util/types";

type Inspect = (shown: unknown, options: InspectOptions) => string;

const INSPECT = Symbol.for("nodejs.util.inspect.custom");

/**
 * Customizes how `JSON.stringify` and `console.log` print an object, or all objects with this prototype. The methods are not part of the
 * declared types, because programs create objects of these types in their tests. In JSON, bigints become decimal strings.
 * @param json the form for JSON. Default: all fields, with bytes as strings
 * @param seen the form for `console.log`, with the real property names. Default: `json`, or else all fields, with bytes marked as such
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

/** Decodes valid UTF-8 to a string, and returns anything else as a Buffer. */
export function shownBytes(bytes: Uint8Array): string | Buffer {
  const copy = Buffer.from(bytes);
  return isUtf8(copy) ? copy.toString() : copy;
}

/** Like {@link shownBytes}, but marked so that it is not mistaken for a string. */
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
