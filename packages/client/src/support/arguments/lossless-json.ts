import { types } from "node:util";
import { shown } from "./arguments.ts";

/**
 * Passes on a part of a value that is being serialized.
 * @throws TypeError if JSON would turn it into `null`, or into an object without its contents
 */
export function losslessInJson(part: unknown): unknown {
  const isLost =
    typeof part === "object"
      ? types.isMap(part) || types.isSet(part) || part instanceof Error || ArrayBuffer.isView(part)
      : typeof part === "number" && !Number.isFinite(part);
  if (isLost) throw new TypeError(`it cannot represent ${shown(part)}`);
  return part;
}
