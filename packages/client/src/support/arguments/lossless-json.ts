import { types } from "node:util";
import { shown } from "./arguments.ts";

/**
 * Passes on a part of a value that is being serialized.
 * @param original the part before its `toJSON`
 * @throws TypeError if JSON would turn it into `null`, or into an object that is not like it
 */
export function losslessInJson(part: unknown, original: unknown): unknown {
  if (isLost(part) || ArrayBuffer.isView(original) || (types.isDate(original) && part === null))
    throw new TypeError(`it cannot represent ${shown(original)}`);
  return part;
}

function isLost(part: unknown): boolean {
  if (typeof part === "number") return !Number.isFinite(part);
  if (typeof part !== "object" || part === null || Array.isArray(part)) return false;
  if (types.isMap(part) || types.isSet(part) || part instanceof Error) return true;
  // Built-in classes, such as RegExp and Response, keep their contents out of sight.
  const isBuiltIn = Object.prototype.toString.call(part) !== "[object Object]";
  return isBuiltIn && !types.isBoxedPrimitive(part) && Object.keys(part).length === 0;
}
