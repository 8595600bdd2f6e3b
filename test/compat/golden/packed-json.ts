/** The JSON files of recorded data are compressed, because every release adds them for good. */
import { readFileSync, writeFileSync } from "node:fs";
import { gunzipSync, gzipSync } from "node:zlib";

export function writePackedJson(file: string, value: unknown): void {
  writeFileSync(file, gzipSync(`${JSON.stringify(value, null, 1)}\n`, { level: 9 }));
}

export function readPackedJson<Content>(file: string): Content {
  return JSON.parse(gunzipSync(readFileSync(file)).toString());
}
