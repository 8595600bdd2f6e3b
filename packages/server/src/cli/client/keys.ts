import { fstatSync } from "node:fs";
import { ConclaveError, type KeyValue } from "@conclave/client";
import { exitCodes } from "../../process/exit.ts";
import { UsageError } from "../usage.ts";
import type { Connected } from "./context.ts";
import { deletePrefix } from "./delete-prefix.ts";
import { printedKey, printedValue } from "./stored-text.ts";

/** `conclave put` */
export async function runPut({ client, args, print }: Connected<"put">): Promise<number> {
  const [key = "", value = await readValue()] = args.words;
  await client.kv.put(key, value);
  await print("OK");
  return exitCodes.succeeded;
}

/** `get` collects this many bytes or lines for one write, which costs far more than a key. */
const WRITE_BYTES = 64 * 1024;
const WRITE_LINES = 1_024;

/** `conclave get` */
export async function runGet({ client, args, print }: Connected<"get">): Promise<number> {
  const { items } = await client.kv.getAll(args.target);
  const lines: Uint8Array[] = [];
  let sizeBytes = 0;
  for (const pair of items) {
    lines.push(...(args.isValueOnly ? [printedValue(pair.value)] : linesOf(pair)));
    sizeBytes += pair.key.length + pair.value.length;
    if (sizeBytes < WRITE_BYTES && lines.length < WRITE_LINES && pair !== items.at(-1)) continue;
    await print(...lines.splice(0));
    sizeBytes = 0;
  }
  return exitCodes.succeeded;
}

/** `conclave del` */
export async function runDel({ client, args, print }: Connected<"del">): Promise<number> {
  const { target } = args;
  const deleted =
    "prefix" in target
      ? await deletePrefix(client.kv, target.prefix)
      : (await client.kv.deleteAll(target)).deleted;
  await print(String(deleted));
  return exitCodes.succeeded;
}

/** `conclave watch` */
export async function runWatch({ client, args, stop, print }: Connected<"watch">): Promise<number> {
  for await (const event of client.watch(args.target, { signal: stop })) {
    await print(event.type === "put" ? "PUT" : "DELETE", ...linesOf(event.kv));
  }
  return exitCodes.succeeded;
}

const linesOf = ({ key, value }: KeyValue) => [printedKey(key), printedValue(value)];

/** The largest `--max-request-bytes` that a member accepts. */
const VALUE_BYTES_MAX = 512 * 1024 ** 2;

/** Reads a value from standard input. @throws ConclaveError as soon as no member could store it */
async function readValue(): Promise<Buffer> {
  // Node would read a directory as empty input.
  if (fstatSync(0).isDirectory()) throw new UsageError("standard input is a directory");
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    sizeBytes += chunk.length;
    if (sizeBytes > VALUE_BYTES_MAX) {
      const message = `the value is too large: standard input has more than ${VALUE_BYTES_MAX / 1024 ** 2} MiB; a member accepts 1.5 MiB unless --max-request-bytes is set`;
      throw new ConclaveError("INVALID_ARGUMENT", "not-applied", message);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
