/** Keys and values in the output. A pipe or a file gets their exact bytes, and a terminal text. */
import { isatty } from "node:tty";
import { escaped, escapedLines } from "@conclave/base";

const IS_TERMINAL = isatty(1);

export const printedKey = (key: string | Uint8Array): Uint8Array => printed(key, escaped);

export const printedValue = (value: string | Uint8Array): Uint8Array =>
  printed(value, escapedLines);

function printed(stored: string | Uint8Array, asText: (text: string) => string): Uint8Array {
  const bytes = typeof stored === "string" ? Buffer.from(stored) : stored;
  return IS_TERMINAL ? Buffer.from(asText(Buffer.from(bytes).toString())) : bytes;
}
