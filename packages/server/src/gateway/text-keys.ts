import { Status } from "@conclave/base";
import { type CompareInit, CompareResult, CompareTarget, type KeyValue, KV } from "@conclave/wire";
import type { GuardedRequest } from "../http/guarded-request.ts";
import { ask, openWatch, refusalOf, streamPairs } from "./direct-client.ts";
import {
  CallFailed,
  clientDisconnected,
  invalidArgument,
  nullIfCallFailed,
  TEXT_HEADERS,
} from "./errors.ts";
import { aheadText, newestRevision } from "./newest-revision.ts";
import { type BodyLimits, readWholeBody } from "./read-body.ts";
import {
  checkNames,
  isOn,
  prefixRange,
  respond,
  respondAsync,
  revisionOf,
  startAfter,
  type TextRequest,
} from "./text-request.ts";

interface KeyOptions {
  /** They apply to a value. */
  readonly limits: BodyLimits;
  /** See `GatewayOptions`. */
  readonly inheritedRevision: () => number;
}

/** `/v3/text/keys/<key>`: the body is the raw value, and the ETag is its revision. */
export function answerKey(
  text: TextRequest & { readonly request: GuardedRequest },
  key: Buffer,
  options: KeyOptions,
): void {
  const { request, query } = text;
  const { limits } = options;
  switch (request.method) {
    case "HEAD":
    case "GET":
      checkNames(query, ["prefix", "wait"]);
      respondAsync(text, () => (isOn(query, "prefix") ? list(text, key) : get(text, key, options)));
      return;
    case "PUT": {
      checkNames(query, ["lease"]);
      const onWhole = (value: Buffer) => respondAsync(text, () => put(text, key, value));
      const onTooLarge = () =>
        respond(text, 413, `value larger than max (${limits.bytesMax} bytes)\n`);
      readWholeBody(request, limits, onWhole, onTooLarge);
      return;
    }
    case "DELETE":
      checkNames(query, ["prefix", "all"]);
      respondAsync(text, () => remove(text, key));
      return;
    default:
      respond(text, 405, "Method Not Allowed\n", [["allow", "GET, HEAD, PUT, DELETE"]]);
  }
}

async function get(text: TextRequest, key: Buffer, options: KeyOptions): Promise<void> {
  const wait = text.query.get("wait");
  if (wait !== null) {
    respondWithPair(text, await nextChange(text, key, revisionOf(wait), options));
    return;
  }
  const { header, kvs } = await ask(text.request, text.open, KV.Range, { key });
  if (kvs[0] !== undefined) respondWithPair(text, kvs[0]);
  else respondNotFound(text, header!.revision);
}

function respondWithPair(text: TextRequest, { version, value, modRevision }: KeyValue): void {
  if (version > 0) respond(text, 200, Buffer.from(value), [etag(modRevision)]);
  else respondNotFound(text, modRevision);
}

/** @param revision from which a client may wait for the key without a gap */
function respondNotFound(text: TextRequest, revision: number): void {
  respond(text, 404, "The key does not exist.\n", [etag(revision)]);
}

/** Waits for a change after a revision, or for the next one if that is 0. A pair that was deleted has version 0. */
async function nextChange(
  text: TextRequest,
  key: Buffer,
  after: number,
  options: KeyOptions,
): Promise<KeyValue> {
  try {
    return await watchOnce(text, key, after);
  } catch (error) {
    if (error !== COMPACTED) throw error;
    // An unchanged key has lost no history, and reading it again would return the same ETag.
    const { header, kvs } = await ask(text.request, text.open, KV.Range, { key, keysOnly: true });
    if (kvs[0] === undefined || kvs[0].modRevision > after) throw error;
    // A restore may have taken the key back from the state that the caller saw.
    const { modRevision } = kvs[0];
    if (modRevision < after && modRevision <= options.inheritedRevision()) throw error;
    return await watchOnce(text, key, header!.revision);
  }
}

async function watchOnce(text: TextRequest, key: Buffer, after: number): Promise<KeyValue> {
  let end = () => {};
  try {
    return await new Promise((resolve, reject) => {
      const pairs: KeyValue[] = [];
      const watch = openWatch(text.open, {
        writable: true,
        onResponse(response) {
          for (const { kv } of response.events) pairs.push(kv!);
          if (response.fragment) return true;
          // A transaction can both put and delete the key, and the next wait starts after it.
          const change = pairs.findLast((kv) => kv.modRevision === pairs[0]!.modRevision);
          if (response.created && response.header!.revision < after) {
            checkReached(text, key, after).catch(reject);
          }
          if (change) resolve(change);
          else if (response.compactRevision > 0) reject(COMPACTED);
          else if (response.canceled) reject(refusalOf(response));
          return true;
        },
        onEnd: reject,
      });
      end = () => watch.cancel();
      text.request.onCancel = () => reject(clientDisconnected());
      watch.create({ key, startRevision: startAfter(after) });
    });
  } finally {
    end();
  }
}

/** @throws CallFailed if the cluster has not reached the revision */
async function checkReached(text: TextRequest, key: Buffer, revision: number): Promise<void> {
  const newest = await newestRevision(text.open, key);
  if (newest < revision) throw new CallFailed(Status.OUT_OF_RANGE, aheadText(newest));
}

const COMPACTED = new CallFailed(
  Status.OUT_OF_RANGE,
  "the history since that revision was compacted: read the key again",
);

const NO_WAIT = "wait requires a single key; to watch a prefix, use /v3/text/watch?prefix=…";

/** A line for each pair: the key, a tab, the value. */
async function list(text: TextRequest, prefix: Buffer): Promise<void> {
  const { request, open, cors, query } = text;
  if (query.has("wait")) throw invalidArgument(NO_WAIT);
  const { rangeEnd, key } = prefixRange(prefix);
  // A stream names its revision only at the end.
  const { header } = await ask(request, open, KV.Range, { key, rangeEnd, countOnly: true });
  const { revision } = header!;
  request.begin({ status: 200, headers: [...TEXT_HEADERS, ...cors, etag(revision)] });
  const outcome = await streamPairs(request, open, { key, rangeEnd, revision }, (kvs) => {
    const lines = kvs.map((kv) => `${inLine(kv.key)}\t${inLine(kv.value)}\n`);
    return request.write(Buffer.from(lines.join("")));
  }).catch(nullIfCallFailed);
  if (outcome === null) request.abort();
  else request.end();
}

const ESCAPES: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  "\t": "\\t",
  "\n": "\\n",
  "\r": "\\r",
};

/** Escapes tabs and line breaks as `mysql --batch` does. */
function inLine(bytes: Uint8Array): string {
  const text = Buffer.from(bytes).toString("utf8");
  return text.replace(/[\\\t\n\r]/g, (character) => ESCAPES[character]!);
}

async function put(text: TextRequest, key: Buffer, value: Buffer): Promise<void> {
  const lease = leaseOf(text.query.get("lease"));
  const txn = { compare: conditionOf(text, key), success: [{ requestPut: { key, value, lease } }] };
  const { header, succeeded } = await ask(text.request, text.open, KV.Txn, txn);
  if (succeeded) respond(text, 200, `${header!.revision}\n`, [etag(header!.revision)]);
  else respond(text, 412, PRECONDITION_FAILED);
}

const EMPTY_PREFIX = "an empty prefix deletes every key: to do that, add &all=true";

/** Responds with the number of deleted keys. */
async function remove(text: TextRequest, key: Buffer): Promise<void> {
  const isPrefix = isOn(text.query, "prefix");
  const isAll = isOn(text.query, "all");
  // An unset variable of a shell script leaves the key empty.
  if (isPrefix && key.length === 0 && !isAll) {
    throw invalidArgument(EMPTY_PREFIX);
  }
  const range = isPrefix ? prefixRange(key) : { key };
  const txn = { compare: conditionOf(text, key), success: [{ requestDeleteRange: range }] };
  const { responses, succeeded } = await ask(text.request, text.open, KV.Txn, txn);
  if (succeeded) respond(text, 200, `${responses[0]?.responseDeleteRange?.deleted ?? 0}\n`);
  else respond(text, 412, PRECONDITION_FAILED);
}

const PRECONDITION_FAILED = "The condition failed: the key has a different revision.\n";

/** `If-Match: "7"` requires that revision. `If-None-Match: *` requires that the key does not exist. */
function conditionOf({ request: { headers } }: TextRequest, key: Buffer): CompareInit[] {
  const compare = { key, target: CompareTarget.MOD, result: CompareResult.EQUAL };
  if (headers.get("if-none-match") === "*") return [{ ...compare, modRevision: 0 }];
  const match = headers.get("if-match");
  return match === undefined ? [] : [{ ...compare, modRevision: revisionOf(match) }];
}

function leaseOf(text: string | null): bigint {
  if (text === null) return 0n;
  if (/^-?\d{1,18}$|^\d{19}$/.test(text)) return BigInt.asIntN(64, BigInt(text));
  const problem = `lease must be a decimal number; received ${JSON.stringify(text)}`;
  throw invalidArgument(`${problem} (etcdctl prints lease IDs in hexadecimal)`);
}

function etag(revision: number): readonly [string, string] {
  return ["etag", `"${revision}"`];
}
